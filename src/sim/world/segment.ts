/**
 * The network on which clients reach the service addresses, which is independent of the cluster's links. It has a
 * gateway, and clients that send to whichever node announced an address last.
 */
import type { NodeName, ResourceId } from "../../core/model/names.js";
import type { NetworkProbe, NetworkProbeResult } from "../../core/protocol/host-io.js";
import type { Machine } from "./machine.js";

export class Segment {
  /** The nodes that are cut off from the segment, although they have a carrier. */
  readonly detached = new Set<NodeName>();
  readonly withoutGateway = new Set<NodeName>();
  readonly #announcedBy = new Map<ResourceId, NodeName>();

  constructor(private readonly machines: ReadonlyMap<NodeName, Machine<unknown>>) {}

  reachesGateway(node: NodeName): boolean {
    return !this.detached.has(node) && !this.withoutGateway.has(node);
  }

  /** The nodes that answer ARP requests for the address. */
  responders(resource: ResourceId): readonly NodeName[] {
    const holders = [...this.machines.values()].filter(({ resources }) => resources.answers(resource));
    return holders.map(({ name }) => name).filter((node) => !this.detached.has(node));
  }

  announce(node: NodeName, resource: ResourceId): void {
    if (this.responders(resource).includes(node)) this.#announcedBy.set(resource, node);
  }

  /** The node that clients reach at the address, if any. */
  server(resource: ResourceId): NodeName | undefined {
    return this.responders(resource).find((node) => node === this.#announcedBy.get(resource));
  }

  probe(node: NodeName, { kind, resource }: NetworkProbe): NetworkProbeResult {
    if (kind === "gateway") return { responded: this.reachesGateway(node) };
    const isHeard = (other: NodeName) => other !== node && !this.detached.has(node) && !this.detached.has(other);
    return {
      responded: this.responders(resource).some(isHeard),
      peerResponded: [...this.machines.values()].some(({ name, responds }) => responds && isHeard(name)),
    };
  }
}
