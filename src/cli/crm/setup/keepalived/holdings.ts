/** Compares the parts of the network that keepalived holds with the plan of a takeover, and with its result. */

import { BlockList, isIPv6 } from "node:net";
import { isDeepStrictEqual } from "node:util";
import { withConfiguration } from "../../../../core/change/change.js";
import { type Configuration, formatAgent, primitivesOf, type Resource } from "../../../../core/cib/configuration.js";
import { addressesIn } from "../../../../core/cib/setups/setups.js";
import { inputWithSecrets } from "../../../../core/client/scheduler-input.js";
import type { NodeName } from "../../../../core/model/names.js";
import type { ClusterState } from "../../../../core/protocol/client-api.js";
import type { HeldItem, Holdings, HoldingsQuery, Leftovers } from "../../../../core/protocol/holdings.js";
import { currentView } from "../../../../core/resources/scheduler/current.js";
import type { Session } from "../../../operations/session.js";
import { query, refusal } from "../hosts.js";
import { completeAll, idsIn, runningNodes, type Steps } from "../steps.js";

export interface NodeHoldings extends Holdings {
  readonly node: NodeName;
  readonly routes: HoldingsQuery;
  readonly plannedAddresses: readonly { readonly address: string; readonly prefix: number; readonly nic: string }[];
}

/** `units` are the resources in `configuration` that replace keepalived's instances. */
export async function inspectHoldings(
  session: Session,
  state: ClusterState,
  { configuration, units }: { readonly configuration: Configuration; readonly units: readonly Resource[] },
  nodes: readonly NodeName[],
): Promise<NodeHoldings[]> {
  const { settings } = currentView(inputWithSecrets(withConfiguration(state, configuration), Date.now()));
  const result: NodeHoldings[] = [];
  const ids = idsIn(units);
  // One node after the other, because nodes in containers may share the directory that keepalived writes to.
  for (const own of settings.nodes.filter(({ name }) => nodes.includes(name))) {
    const node = own.name;
    const parameters = (agent: string) =>
      settings.primitives
        .filter((each) => ids.includes(each.id) && formatAgent(each.agent) === agent)
        .map((each) => [each.id, each.parametersOn(own)] as const);
    const routes = Object.fromEntries(parameters("ocf:quorate:route"));
    const plannedAddresses = parameters("ocf:quorate:vip").flatMap(([, values]) =>
      addressesIn(values).map((address) => ({ address, prefix: Number(values.cidr_netmask), nic: values.nic ?? "" })),
    );
    result.push({ node, routes, plannedAddresses, ...(await inspect(session, node, routes)) });
  }
  return result;
}

function inspect(session: Session, node: NodeName, routes: HoldingsQuery): Promise<Holdings> {
  return query(session, node, "inspect-keepalived", JSON.stringify(routes));
}

/**
 * Throws unless the plan has all that keepalived holds, and keepalived holds every planned route. With `--force`, it
 * only warns.
 */
export function requirePlanned(session: Session, holdings: readonly NodeHoldings[], hasInstances: boolean): void {
  const problems = [
    ...holdings.flatMap(describeUnplanned),
    ...holdings.flatMap(describeUnreachable),
    ...holdings.flatMap(({ node, isListed }) =>
      isListed || !hasInstances
        ? []
        : `keepalived on ${node} has not written /tmp/keepalived.data on SIGUSR1, so its addresses and interfaces are unknown: if it has just started, wait a moment`,
    ),
    ...Object.entries(holdings[0]?.planned ?? {}).flatMap(([id, { text }]) =>
      holdings.some(({ planned }) => planned[id]?.isPresent)
        ? []
        : `no node has the route ${text}, which is in keepalived's configuration: find the cause in keepalived's log`,
    ),
  ];
  if (session.options.force) for (const problem of problems) session.warn(problem);
  else if (problems.length > 0) throw refusal(`${problems.join("\n")}\nRepair that, or accept it with --force`);
}

function describeUnplanned({ node, addresses, plannedAddresses, unplannedRoutes, rules }: NodeHoldings): string[] {
  const describe = (kind: string) => (item: HeldItem) =>
    item.isOnVirtualInterface
      ? `${node} has the ${kind} ${item.text}, which the cluster would not take over: it would be deleted with keepalived's virtual interface`
      : `keepalived on ${node} holds the ${kind} ${item.text}, which the cluster would not take over: it would not fail over, ` +
        "and would be lost at the next boot unless the node's network configuration has it";
  return [
    ...addresses
      .filter(
        ({ address, prefix, nic }) =>
          !plannedAddresses.some((each) => isDeepStrictEqual(each, { address, prefix, nic })),
      )
      .map(describe("address")),
    ...unplannedRoutes.map(describe("route")),
    ...rules.map(describe("rule")),
  ];
}

/** keepalived skips a route that it cannot add, whereas a resource that fails takes its addresses with it. */
function describeUnreachable({ node, planned, plannedAddresses }: NodeHoldings): string[] {
  const familyOf = (address: string) => (isIPv6(address) ? "ipv6" : "ipv4");
  const networks = new BlockList();
  for (const { address, prefix } of plannedAddresses) networks.addSubnet(address, prefix, familyOf(address));
  return Object.values(planned).flatMap(({ text, distantGateway: gateway }) =>
    gateway && !networks.check(gateway, familyOf(gateway))
      ? `${node} could not add the route ${text}, and so could not serve: it has no network that contains ${gateway}`
      : [],
  );
}

/** Returns the steps of `clearLeftovers`, for the plan. */
export function describeClearing(holdings: readonly NodeHoldings[]): string[] {
  const list = (select: (each: NodeHoldings) => readonly string[]) => [...new Set(holdings.flatMap(select))].join(", ");
  const routes = list(({ planned }) => Object.values(planned).map(({ text }) => text));
  const interfaces = list((each) => each.interfaces);
  const table = list(({ firewallTable }) => (firewallTable ? [firewallTable] : []));
  return [
    ...(routes ? [`Add the routes ${routes}, and then delete keepalived's copies. The nodes keep their own.`] : []),
    ...(interfaces ? [`Delete ${interfaces}, once the addresses have been announced on the real interfaces.`] : []),
    ...(table ? [`Delete the nftables table ${table}, with any rules that drop packets to the addresses.`] : []),
  ];
}

/** Removes what the killed keepalived has left on the nodes. The resources must have started. */
export async function clearLeftovers(steps: Steps, holdings: readonly NodeHoldings[]): Promise<void> {
  await completeAll(
    holdings.map(async ({ node, routes, interfaces, firewallTable }) => {
      const leftovers: Leftovers = { routes, interfaces, firewallTable };
      if (Object.keys(routes).length + interfaces.length > 0 || firewallTable)
        await steps.changeHosts([node], "clear-keepalived", JSON.stringify(leftovers));
    }),
  );
}

/** Returns a route that the nodes had before the takeover and lack now, or undefined if there is none. */
export async function describeLostRoute(
  session: Session,
  state: ClusterState,
  units: readonly Resource[],
  before: readonly NodeHoldings[],
): Promise<string | undefined> {
  for (const { node, routes, ownRoutes } of before.filter(({ routes }) => Object.keys(routes).length > 0)) {
    const now = await inspect(session, node, routes);
    const own = ownRoutes.find((route) => !now.ownRoutes.includes(route));
    if (own) return `${node} has lost its own route ${own}`;
    const active = units.filter(({ id }) => runningNodes(state, id).includes(node)).flatMap(primitivesOf);
    const missing = active.flatMap(({ id }) => now.planned[id] ?? []).find(({ isPresent }) => !isPresent);
    if (missing) return `${node} has lost the route ${missing.text}`;
  }
  return undefined;
}
