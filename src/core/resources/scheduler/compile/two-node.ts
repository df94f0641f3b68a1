/**
 * Quorate rule: places leased addresses in `two-node-mode=availability` by what the nodes have found on the network
 * (cib/health/two-node.ts).
 *
 * Never: these rules leave an address without a node while both are online. They yield a penalty, for one node only.
 */

import { isProviderAddress } from "../../../cib/agent-traits.js";
import { type AddressUse, compareHolders } from "../../../cib/health/two-node.js";
import { getOwn } from "../../../model/records.js";
import type { NodeSettings } from "../resolve/settings.js";
import type { CompileContext } from "./context.js";
import { describeHolder } from "./history.js";
import type { CompiledInstance } from "./instances.js";
import { withPenalties } from "./penalties.js";
import { effectiveMultipleActive } from "./policy.js";
import { ban } from "./preference.js";
import { deliveringNode } from "./providers.js";
import type { Source } from "./source.js";

const BAN_REASONS: Readonly<Partial<Record<AddressUse, string>>> = {
  probing: "it is checking whether another host answers for the address",
  "in-use": "another host still answers for the address",
  yielding: "it yields the address to the other node",
};

const YIELDED_AT_PROVIDER =
  "the provider delivers the address to the other node; if that node is off, confirm that with `crm node clearstate`";

export function withTwoNodeRules(
  context: CompileContext,
  instances: readonly CompiledInstance[],
): readonly CompiledInstance[] {
  const { settings, observation } = context;
  const online = settings.nodes.filter(({ index }) => observation.nodes[index]?.presence === "online");
  return instances.map((each) => {
    const instance = withHolderInMaintenance(context, each);
    const [first, second] = online;
    if (instance.observed.resource.availability !== "address" || !first) return instance;
    return second ? withPenalty(context, instance, online) : withUseBan(instance, first);
  });
}

/**
 * Returns the instance, with its duplicate marked for a stop if the other holder is in maintenance. A node takes over
 * from a peer in maintenance that it cannot reach. The peer's instance must not be stopped when they meet again, so the
 * node gives up its own.
 */
function withHolderInMaintenance(
  { settings, observation }: CompileContext,
  instance: CompiledInstance,
): CompiledInstance {
  const { resource, active, migration } = instance.observed;
  if (!resource.availability || !resource.managed || migration || instance.fixed?.kind !== "unmanaged") return instance;
  if (effectiveMultipleActive(settings, resource) !== "stop_unexpected") return instance;
  const online = active.filter(({ node }) => observation.nodes[node]?.presence === "online");
  const kept = online.find(({ node, failure }) => observation.nodes[node]?.maintenance && !failure);
  const duplicate = online.find(({ node }) => !observation.nodes[node]?.maintenance);
  return kept && duplicate ? { ...instance, current: kept, duplicateOn: duplicate.node } : instance;
}

function withUseBan(
  instance: CompiledInstance,
  { index, conditions, awaitsAddressProbes }: NodeSettings,
): CompiledInstance {
  const { observed, preferences } = instance;
  const use = getOwn(conditions.addresses, observed.resource.id)?.use ?? (awaitsAddressProbes ? "probing" : "free");
  const reason =
    use === "yielding" && isProviderAddress(observed.resource.agent) ? YIELDED_AT_PROVIDER : BAN_REASONS[use];
  // A failed instance would need a new start, which must wait for the address like any other.
  const isHolder = observed.active.some(({ node, failure }) => node === index && !failure);
  if (reason === undefined || (use !== "yielding" && isHolder)) return instance;
  return { ...instance, preferences: [...preferences, ban({ kind: "not-ready", reason }, (node) => node === index)] };
}

/**
 * Penalizes a node that cannot reach the gateway while the other can. Of two holders, it penalizes the one that the
 * clients do not use, whatever the constraints prefer. They apply again once that node has stopped the address.
 */
function withPenalty(
  context: CompileContext,
  instance: CompiledInstance,
  online: readonly NodeSettings[],
): CompiledInstance {
  const { active, migration } = instance.observed;
  const [winner, loser] = online
    .map(({ index }) => describeHolder(context, instance.observed, index))
    .sort(compareHolders);
  if (!winner || !loser || compareHolders(winner, loser) === 0) return instance;
  const isDuplicate = active.length > 1 && !migration;
  // Clients use the node to which a provider delivers, and another rule prefers that node.
  if (isDuplicate && deliveringNode(context, instance.observed)) return instance;
  const penalize = (source: Source) => withPenalties(instance, [{ kind: "cut-off", node: loser.index, source }]);
  if (winner.gateway === "reachable" && loser.gateway !== "reachable")
    return isDuplicate || loser.gateway === "unreachable"
      ? penalize({ kind: "not-ready", reason: "it cannot reach the gateway" })
      : instance;
  const isServing = active.some(
    ({ node, failure, pending }) => node === winner.index && !failure && pending !== "stop",
  );
  return isDuplicate && isServing ? penalize({ kind: "multiple-active", policy: "stop_unexpected" }) : instance;
}
