/** Plans and judges the SYNs that other nodes send to a node's own address. No packet may come from a virtual address. */

import { formatClientPort, MAX_CLIENT_PORTS } from "../../cib/health/client-ports.js";
import { includesEndpoint, isSamePort } from "../../cib/health/probe-results.js";
import type { Name, NodeName } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import { possibleProbers } from "../probe/judge.js";
import type { FirewallResult, FirewallTest } from "../survey/node-survey.js";
import type { Endpoint } from "../survey/survey.js";
import { type ClosedPort, findHolder, interfaceOf, type Observations, offerOf, probeOn } from "./observations.js";
import type { StandbyPlan } from "./plan.js";

/** An outgoing rule on one node must not be taken for the fault of another. */
const PROBERS_PER_NODE = 2;

/** Returns the TCP ports of the service: those that the address probe expects, and then the holder's other listeners. */
export function tcpPortsOf(seen: Observations, plan: StandbyPlan, holder: NodeName): Endpoint[] {
  const probed = probeOn(seen, holder, plan.service)?.ports.filter(({ method }) => method === "handshake") ?? [];
  const listeners = offerOf(seen, holder, plan)?.listeners.toSorted((a, b) => a.port - b.port) ?? [];
  return plan.addresses.flatMap(({ address }) => {
    const ports = new Set([...probed, ...listeners].flatMap((each) => (each.address === address ? each.port : [])));
    return [...ports].slice(0, MAX_CLIENT_PORTS).map((port) => ({ address, port }));
  });
}

/** Returns the nodes that try `target`. They are in the network of the address, and the holder comes first. */
export function probersOf(seen: Observations, plan: StandbyPlan, holder: NodeName, target: NodeName): NodeName[] {
  const rank = (node: NodeName) => (node === holder ? 0 : plan.nodes.includes(node) ? 1 : 2);
  const isInNetwork = (node: NodeName) =>
    !getOwn(seen.surveys, node) || plan.addresses.every(({ address }) => interfaceOf(seen, node, address));
  return possibleProbers(seen.configuration, seen.status, plan, target)
    .filter(isInNetwork)
    .sort((a, b) => rank(a) - rank(b))
    .slice(0, PROBERS_PER_NODE);
}

/** Returns the tests of each prober. Services that have the same port share one test. */
export function planFirewallTests(seen: Observations, plans: readonly StandbyPlan[]): Map<NodeName, FirewallTest[]> {
  const wanted = new Map<NodeName, Map<Name, Set<number>>>();
  const add = (prober: NodeName, address: Name, ports: readonly number[]) => {
    const tests = wanted.get(prober) ?? new Map<Name, Set<number>>();
    wanted.set(prober, tests.set(address, new Set([...(tests.get(address) ?? []), ...ports])));
  };
  for (const plan of plans) {
    const holder = findHolder(seen, plan);
    if (!holder) continue;
    const open = tcpPortsOf(seen, plan, holder).filter((port) => !isKnownClosed(seen, holder, port));
    for (const target of new Set([holder, ...plan.nodes])) {
      for (const { address } of plan.addresses) {
        const ownAddress = interfaceOf(seen, target, address)?.ownAddress;
        const ports = open.flatMap((each) => (each.address === address ? each.port : []));
        if (ownAddress) for (const prober of probersOf(seen, plan, holder, target)) add(prober, ownAddress, ports);
      }
    }
  }
  const toTests = (tests: Map<Name, Set<number>>) =>
    [...tests].map(([address, ports]) => ({ address, ports: [...ports] }));
  return new Map([...wanted].map(([prober, tests]) => [prober, toTests(tests)]));
}

export function isKnownClosed(seen: Observations, holder: NodeName, endpoint: Endpoint): boolean {
  const own = { address: interfaceOf(seen, holder, endpoint.address)?.ownAddress, port: endpoint.port };
  return seen.closed.some((each) => each.isConfirmed && isSamePort(each, own)) && !failsProbe(seen, holder, endpoint);
}

function failsProbe({ status }: Observations, holder: NodeName, endpoint: Endpoint): boolean {
  const probes = Object.values(getOwn(status.nodes, holder)?.conditions?.probes ?? {});
  return probes.some(({ failures }) => includesEndpoint(failures, endpoint));
}

/**
 * Returns the ports that are blocked at the own addresses of holders. A firewall that admits only the virtual address
 * could take further attempts for a port scan. Omits the ports that fail the address probe too: those await a repair.
 */
export function findClosedPorts(seen: Observations, plans: readonly StandbyPlan[]): ClosedPort[] {
  const closed = plans.flatMap((plan) => {
    const holder = findHolder(seen, plan);
    if (!holder) return [];
    return tcpPortsOf(seen, plan, holder).flatMap((endpoint) => {
      const address = interfaceOf(seen, holder, endpoint.address)?.ownAddress;
      const isClosed = isKnownClosed(seen, holder, endpoint) || firewallOf(seen, holder, endpoint) === "blocked";
      if (!address || !isClosed || failsProbe(seen, holder, endpoint)) return [];
      const own = { address, port: endpoint.port };
      return { ...own, isConfirmed: includesEndpoint(seen.closed, own) };
    });
  });
  return [...new Map(closed.map((each) => [formatClientPort(each), each])).values()];
}

export type FirewallVerdict = "passed" | "blocked" | "untried";

/** Returns whether the node's firewall admits the port of a virtual address. One prober that gets through is enough. */
export function firewallOf(seen: Observations, node: NodeName, endpoint: Endpoint): FirewallVerdict {
  const verdicts = Object.keys(seen.firewalls).map((prober) => firewallSeenBy(seen, prober, node, endpoint));
  return verdicts.includes("passed") ? "passed" : verdicts.includes("blocked") ? "blocked" : "untried";
}

export function firewallSeenBy(
  seen: Observations,
  prober: NodeName,
  node: NodeName,
  endpoint: Endpoint,
): FirewallVerdict {
  const { address, port } = endpoint;
  const result = resultOf(seen, prober, node, address);
  if (result?.isIsolated) return "untried";
  if (result?.accepted.includes(port)) return "passed";
  if (result?.unanswered.includes(port)) return "blocked";
  if (!result?.refused.includes(port)) return "untried";
  // Where nothing listens, the kernel sends the reset after the firewall has admitted the packet.
  return interfaceOf(seen, node, address)?.ownPorts.includes(port) ? "blocked" : "passed";
}

/**
 * Returns whether `node` reaches no host in the network of an address, while `other` does. Returns undefined unless each
 * has tried the other.
 */
export function isCutOff(seen: Observations, plan: StandbyPlan, node: NodeName, other: NodeName): boolean | undefined {
  const verdicts = plan.addresses.flatMap(({ address }) => {
    const own = resultOf(seen, node, other, address);
    const others = resultOf(seen, other, node, address);
    return own && others ? own.isIsolated && !others.isIsolated : [];
  });
  return verdicts.length > 0 ? verdicts.includes(true) : undefined;
}

/** Returns what `prober` has found at the own address that `node` has beside the virtual `address`. */
export function resultOf(
  seen: Observations,
  prober: NodeName,
  node: NodeName,
  address: Name,
): FirewallResult | undefined {
  const ownAddress = interfaceOf(seen, node, address)?.ownAddress;
  return getOwn(seen.firewalls, prober)?.find((each) => each.address === ownAddress);
}
