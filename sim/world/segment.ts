/**
 * The network on which clients reach the service addresses, which is independent of the cluster's links. It has a
 * gateway, and clients that send to whichever node announced an address last. The address of an
 * `ocf:quorate:provider-vip` follows the provider instead.
 */
import type { Configuration } from "../../src/core/cib/configuration.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import type { CarrierFindings, NetworkProbe, NetworkProbeResult } from "../../src/core/protocol/host-io.js";
import { providerAddressesOf } from "../checks/documented-rules.js";
import type { Random } from "../random.js";
import { serversOf } from "./health-checks.js";
import type { Machine } from "./machine.js";
import { Ports } from "./ports.js";
import type { Destination, Provider } from "./provider.js";

export class Segment {
  /** The nodes that are cut off from the segment, although they have a carrier. */
  readonly detached = new Set<NodeName>();
  /** How often each node's interface has lost or gained its carrier. */
  readonly carrierChanges = new Map<NodeName, number>();
  readonly #withoutCarrier = new Set<NodeName>();
  readonly withoutGateway = new Set<NodeName>();
  /** The share of each node's packets that the segment loses in each direction, from 0 to 1. It affects only probes. */
  readonly loss = new Map<NodeName, number>();
  readonly ports = new Ports(
    this.detached,
    (node) => this.machines.get(node)?.resources.files,
    (address) => this.#receiver(address),
  );
  hasGateway = true;
  readonly #announcedBy = new Map<ResourceId, NodeName>();

  constructor(
    private readonly machines: ReadonlyMap<NodeName, Machine<unknown>>,
    private readonly provider: Provider,
    private readonly configuration: () => Configuration,
  ) {}

  /** Returns the resource of each address that the provider moves. */
  get providerAddresses(): ReadonlyMap<string, ResourceId> {
    return providerAddressesOf(this.configuration());
  }

  /** Returns the resource's addresses if the provider moves them, and otherwise none. */
  deliveredAddresses(resource: ResourceId): string[] {
    return [...this.providerAddresses].flatMap(([address, owner]) => (owner === resource ? address : []));
  }

  /** Interrupts the node's carrier for a moment. The switch then blocks its port until it is attached again. */
  replug(node: NodeName): void {
    this.carrierChanges.set(node, (this.carrierChanges.get(node) ?? 0) + 2);
    this.detached.add(node);
  }

  /** Pulls the node's cable, or plugs it in. The simulated agents do not notice that. */
  setCarrier(node: NodeName, hasCarrier: boolean): void {
    this.carrierChanges.set(node, (this.carrierChanges.get(node) ?? 0) + 1);
    for (const nodes of [this.#withoutCarrier, this.detached])
      if (hasCarrier) nodes.delete(node);
      else nodes.add(node);
  }

  reachesGateway(node: NodeName): boolean {
    return !this.detached.has(node) && !this.withoutGateway.has(node);
  }

  /** Returns the nodes that answer a packet for the address, such as an ARP request. */
  responders(resource: ResourceId): readonly NodeName[] {
    const holders = [...this.machines.values()].filter(({ resources }) => resources.answers(resource));
    return holders.map(({ name }) => name).filter((node) => !this.detached.has(node));
  }

  announce(node: NodeName, resource: ResourceId): void {
    if (this.responders(resource).includes(node)) this.#announcedBy.set(resource, node);
  }

  /** Returns the node that clients reach at the address, if any. */
  server(resource: ResourceId): NodeName | undefined {
    const followsProvider = this.deliveredAddresses(resource).length > 0;
    return this.responders(resource).find((node) =>
      followsProvider ? this.isDeliveredTo(node, resource) : node === this.#announcedBy.get(resource),
    );
  }

  /** Returns whether the provider's packets for the resource reach the node. True if no provider moves the resource. */
  isDeliveredTo(node: NodeName, resource: ResourceId): boolean {
    const reaches = (address: string) => this.provider.deliversTo(node, address) && this.reachesGateway(node);
    return this.deliveredAddresses(resource).every(reaches);
  }

  /** Returns whether the provider delivers one of the resource's addresses to a server outside the cluster. */
  isDeliveredOutside(resource: ResourceId): boolean {
    return this.deliveredAddresses(resource).some((address) => this.provider.destination(address).kind === "outside");
  }

  /** Returns the server that answers a packet through the provider. Undefined if the provider does not move the address. */
  #receiver(address: string): Destination | undefined {
    const resource = this.providerAddresses.get(address);
    if (resource === undefined) return undefined;
    const destination = this.provider.destination(address);
    if (destination.kind !== "node") return destination;
    const answers = this.reachesGateway(destination.node) && this.responders(resource).includes(destination.node);
    return answers ? destination : { kind: "nobody" };
  }

  /** Whatever fails on a node without a carrier counts as depending on that carrier. */
  #carrierFindings(node: NodeName, { checks, proxies }: Extract<NetworkProbe, { kind: "carrier" }>): CarrierFindings {
    const isSound = (id: ResourceId) => this.machines.get(node)?.resources.checks.isSound(id) ?? true;
    return {
      checks: checks.map((resource) => ({ resource, hasPassed: isSound(resource), needsLostLink: true, usualMs: 0 })),
      backends: proxies.map(({ resource }) => serversOf(resource)).filter((id) => !isSound(id)),
    };
  }

  probe(node: NodeName, probe: NetworkProbe, random: Random): NetworkProbeResult {
    const { kind, resource } = probe;
    const passes = (each: NodeName) =>
      !this.detached.has(each) && !random.chance(1 - (1 - (this.loss.get(each) ?? 0)) ** 2);
    const carrierChanges = this.carrierChanges.get(node) ?? 0;
    if (kind === "gateway")
      return {
        carrierChanges,
        ...(this.#withoutCarrier.has(node) && { isLinkDown: true }),
        ...(this.hasGateway && { responded: this.reachesGateway(node) && passes(node) }),
      };
    const isHeard = (other: NodeName) => other !== node && passes(node) && passes(other);
    if (kind === "carrier") {
      if (this.#withoutCarrier.has(node)) return {};
      return { responded: this.responders(resource).some(isHeard), findings: this.#carrierFindings(node, probe) };
    }
    if (kind === "delivery") {
      if (this.machines.get(node)?.resources.active.has(resource)) return { carrierChanges };
      const receivers = this.deliveredAddresses(resource).flatMap((address) => this.#receiver(address) ?? []);
      const responds = (each: Destination) =>
        each.kind === "node" ? isHeard(each.node) : each.kind === "outside" && passes(node);
      return { carrierChanges, responded: this.reachesGateway(node) && receivers.some(responds) };
    }
    return {
      responded: this.responders(resource).some(isHeard),
      peerResponded: [...this.machines.values()].some(({ name, responds }) => responds && isHeard(name)),
    };
  }
}
