/** The ports behind the service addresses, as the address probe finds them. */

import { isHaproxy } from "../../src/core/cib/health/server-states.js";
import type { Inspection, InspectionRequest, PortAttempt, PortRequest } from "../../src/core/health/probe/tasks.js";
import type {
  FirewallResult,
  FirewallTest,
  NodeSurvey,
  NodeSurveyRequest,
  ServiceGroup,
} from "../../src/core/health/survey/node-survey.js";
import { EMPTY_SURVEY, type Offer } from "../../src/core/health/survey/survey.js";
import type { NodeName } from "../../src/core/model/names.js";
import { publicText } from "../../src/core/model/public-text.js";
import { pick } from "../../src/core/model/records.js";
import type { HostTask } from "../../src/core/protocol/host-tasks.js";
import type { Files } from "./files.js";
import type { Destination } from "./provider.js";

/** The core never parses a node's own address, so the node's name can stand for it. */
const OWN_ADDRESS_PREFIX = "address-of-";

/** The ports that one kind of damage affects on each node. */
class DamagedPorts {
  readonly #ports = new Map<NodeName, readonly number[] | "all">();

  /** Damages these ports of the node instead of any earlier ones. */
  add(node: NodeName, ports: readonly number[] | "all" = "all"): void {
    this.#ports.set(node, ports);
  }

  delete(node: NodeName): void {
    this.#ports.delete(node);
  }

  has(node: NodeName, port: number): boolean {
    const ports = this.#ports.get(node) ?? [];
    return ports === "all" || ports.includes(port);
  }
}

/** The kinds of damage, as scenarios name them. */
export const DAMAGES = ["blocked", "filtered", "deaf"] as const;
export type Damage = (typeof DAMAGES)[number];

export class Ports {
  /** The ports on which every server listens. While this is undefined, machines cannot be inspected. */
  listening: readonly number[] | undefined;
  /** The node's firewall drops the packets to the port. */
  readonly firewalled = new DamagedPorts();
  /** The node drops only the packets to the virtual addresses, which no other node can find out in advance. */
  readonly filtered = new DamagedPorts();
  /** Nothing listens on the port. */
  readonly deaf = new DamagedPorts();
  /** The nodes that still accept some clients, although the other nodes cannot reach them. */
  readonly busy = new Set<NodeName>();
  /** The addresses that a host outside the cluster has too. */
  readonly stolen = new Set<string>();
  /** By service, the node that has last inspected it. */
  readonly #holders = new Map<string, NodeName>();

  constructor(
    private readonly detached: ReadonlySet<NodeName>,
    private readonly filesOn: (node: NodeName) => Files | undefined,
    /** Returns the server that answers at an address through the provider. Undefined for any other address. */
    private readonly receiverOf: (address: string) => Destination | undefined,
  ) {}

  damage(node: NodeName, kind: Damage, ports?: readonly number[]): void {
    ({ blocked: this.firewalled, filtered: this.filtered, deaf: this.deaf })[kind].add(node, ports);
  }

  repair(node: NodeName): void {
    for (const each of [this.firewalled, this.filtered, this.deaf, this.busy]) each.delete(node);
  }

  inspect(node: NodeName, requests: readonly InspectionRequest[]): Inspection[] {
    if (!this.listening) return [];
    const listening = this.#portsOn(node);
    return requests.map(({ service, addresses, exclusive, servers, ports, discovers, testsNetwork }) => {
      this.#holders.set(service, node);
      const found = listening.filter((port) => ports.includes(port) || (discovers && servers.length > 0));
      return {
        service,
        listeners: addresses.flatMap((address) => found.map((port) => ({ address, port, isStalled: false }))),
        duplicates: exclusive
          .filter((address) => this.stolen.has(address))
          .map((address) => ({ address, hardwareAddress: "02:00:00:00:00:99" })),
        connected: testsNetwork && !this.detached.has(node) ? addresses : [],
        limits: [],
        replies: [],
      };
    });
  }

  /** Returns the result of a host task of the address probe or the survey, or undefined for any other. */
  runTask(node: NodeName, { task, subject }: HostTask): unknown {
    if (task === "try-ports") return this.attempt(node, JSON.parse(subject));
    if (task === "survey-servers") return this.filesOn(node)?.survey(JSON.parse(subject), this.listening);
    return task === "inspect-service" ? this.inspect(node, [JSON.parse(subject)])[0] : undefined;
  }

  attempt(from: NodeName, requests: readonly PortRequest[]): PortAttempt[] {
    return requests.map(({ check: _, ...request }) => {
      const port = { ...request, isIsolated: this.detached.has(from) };
      const receiver = this.receiverOf(port.address);
      if (receiver?.kind === "outside" && !port.isIsolated)
        return { ...port, outcome: "passed", reason: publicText`accepted` };
      const holder = receiver?.kind === "node" ? receiver.node : (this.#holders.get(port.service) ?? "");
      if (
        this.#goesElsewhere(port.address, holder) ||
        this.#isCutOff(from, holder, port.port) ||
        this.filtered.has(holder, port.port)
      )
        return { ...port, outcome: "failed", reason: publicText`no answer` };
      return this.#portsOn(holder).includes(port.port)
        ? { ...port, outcome: "passed", reason: publicText`accepted` }
        : { ...port, outcome: "failed", reason: publicText`connection refused` };
    });
  }

  survey(node: NodeName, { groups, addresses, watched }: NodeSurveyRequest): NodeSurvey | undefined {
    if (!this.listening) return undefined;
    const ownPorts = this.#portsOn(node);
    const offerOf = ({ servers, addresses }: ServiceGroup): Offer => ({
      ...pick(EMPTY_SURVEY, "udpListeners", "hosts", "replies", "backends", "certificates"),
      reporting: servers.filter(isHaproxy).map(({ resource }) => resource),
      listeners: addresses.flatMap(({ address, ports = ownPorts, foreignPorts = [] }) =>
        ownPorts
          .filter((port) => (servers.length > 0 ? ports : foreignPorts).includes(port))
          .map((port) => ({ address, port })),
      ),
    });
    const ownAddress = OWN_ADDRESS_PREFIX + node;
    const answering = watched.filter(({ address }) => this.busy.has(node) && !this.#goesElsewhere(address, node));
    return {
      groups: groups.map((group) => ({ services: group.services, offer: offerOf(group) })),
      interfaces: [{ addresses: addresses.map(({ address }) => address), ownAddress, ownPorts, hasDefaultRoute: true }],
      idle: watched.filter((port) => !answering.includes(port)),
      answering,
    };
  }

  testFirewalls(from: NodeName, tests: readonly FirewallTest[]): FirewallResult[] {
    return tests.map(({ address, ports }) => {
      const node = address.slice(OWN_ADDRESS_PREFIX.length);
      const admitted = ports.filter((port) => !this.#isCutOff(from, node, port));
      const accepted = admitted.filter((port) => this.#portsOn(node).includes(port));
      const refused = admitted.filter((port) => !accepted.includes(port));
      return {
        address,
        isRouted: false,
        isIsolated: this.detached.has(from),
        accepted,
        refused,
        unanswered: ports.filter((port) => !admitted.includes(port)),
      };
    });
  }

  /** Returns whether the provider moves the address, and its packets are not answered by this node. */
  #goesElsewhere(address: string, node: NodeName): boolean {
    const receiver = this.receiverOf(address);
    return receiver !== undefined && (receiver.kind !== "node" || receiver.node !== node);
  }

  #portsOn(node: NodeName): readonly number[] {
    const usual = this.listening?.filter((port) => !this.deaf.has(node, port)) ?? [];
    return this.filesOn(node)?.movePorts(usual) ?? usual;
  }

  #isCutOff(from: NodeName, to: NodeName, port: number): boolean {
    return this.firewalled.has(to, port) || this.detached.has(to) || this.detached.has(from);
  }
}
