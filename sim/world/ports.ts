/** The ports behind the service addresses, as the address probe finds them. */
import type { Inspection, InspectionRequest, PortAttempt, PortRequest } from "../../src/core/address-probe/tasks.js";
import type { NodeName } from "../../src/core/model/names.js";
import { publicText } from "../../src/core/model/public-text.js";
import type { HostTask } from "../../src/core/protocol/host-tasks.js";

export class Ports {
  /** The ports on which every server listens. While this is undefined, machines cannot be inspected. */
  listening: readonly number[] | undefined;
  /** The nodes whose firewall drops the packets to these ports. */
  readonly firewalled = new Set<NodeName>();
  /** The addresses that a host outside the cluster has too. */
  readonly stolen = new Set<string>();
  /** By service, the node that has last inspected it. */
  readonly #holders = new Map<string, NodeName>();

  constructor(private readonly detached: ReadonlySet<NodeName>) {}

  inspect(node: NodeName, requests: readonly InspectionRequest[]): Inspection[] {
    const { listening } = this;
    if (!listening) return [];
    return requests.map(({ service, addresses, exclusive, servers, ports, discovers }) => {
      this.#holders.set(service, node);
      const found = listening.filter((port) => ports.includes(port) || (discovers && servers.length > 0));
      return {
        service,
        listeners: addresses.flatMap((address) => found.map((port) => ({ address, port, isStalled: false }))),
        duplicates: exclusive
          .filter((address) => this.stolen.has(address))
          .map((address) => ({ address, hardwareAddress: "02:00:00:00:00:99" })),
        limits: [],
        replies: [],
      };
    });
  }

  /** Returns the result of a host task of the address probe, or undefined for any other. */
  runTask(node: NodeName, { task, subject }: HostTask): unknown {
    if (task === "try-ports") return this.attempt(node, JSON.parse(subject));
    return task === "inspect-service" ? this.inspect(node, [JSON.parse(subject)])[0] : undefined;
  }

  attempt(from: NodeName, requests: readonly PortRequest[]): PortAttempt[] {
    return requests.map(({ check: _, ...port }) => {
      const holder = this.#holders.get(port.service) ?? "";
      const isCutOff = this.firewalled.has(holder) || this.detached.has(holder) || this.detached.has(from);
      if (isCutOff) return { ...port, outcome: "failed", reason: publicText`no answer` };
      return this.listening?.includes(port.port)
        ? { ...port, outcome: "passed", reason: publicText`accepted` }
        : { ...port, outcome: "failed", reason: publicText`connection refused` };
    });
  }
}
