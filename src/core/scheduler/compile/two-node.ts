/**
 * Quorate rule: places leased addresses in `two-node-mode=availability` by what the nodes have found on the network
 * (cib/two-node.ts).
 *
 * Never: the gateway leaves an address without a node. It yields a penalty, and only if the other node reaches it.
 */

import type { AddressUse } from "../../cib/two-node.js";
import { getOwn } from "../../model/records.js";
import { INFINITY } from "../../model/score.js";
import type { NodeSettings } from "../resolve/settings.js";
import type { CompileContext } from "./context.js";
import type { CompiledInstance } from "./instances.js";
import { ban } from "./preference.js";

/** Outweighs infinite preferences, but not a failed readiness check. */
const GATEWAY_PENALTY = -50 * INFINITY;

const BAN_REASONS: Readonly<Partial<Record<AddressUse, string>>> = {
  probing: "it is checking whether another host answers for the address",
  "in-use": "another host still answers for the address",
  yielding: "it yields the address to the other node",
};

export function withTwoNodeRules(
  context: CompileContext,
  instances: readonly CompiledInstance[],
): readonly CompiledInstance[] {
  const { settings, observation } = context;
  const online = settings.nodes.filter(({ index }) => observation.nodes[index]?.presence === "online");
  return instances.map((instance) => {
    const [first, second] = online;
    if (instance.observed.resource.availability !== "address" || !first) return instance;
    return second ? withGatewayPenalty(instance, online) : withUseBan(instance, first);
  });
}

function withUseBan(
  instance: CompiledInstance,
  { index, conditions, awaitsAddressProbes }: NodeSettings,
): CompiledInstance {
  const { observed, preferences } = instance;
  const use = getOwn(conditions.addresses, observed.resource.id)?.use ?? (awaitsAddressProbes ? "probing" : "free");
  const reason = BAN_REASONS[use];
  // A failed instance would need a new start, which must wait for the address like any other.
  const isHolder = observed.active.some(({ node, failure }) => node === index && !failure);
  if (reason === undefined || (use !== "yielding" && isHolder)) return instance;
  return { ...instance, preferences: [...preferences, ban({ kind: "not-ready", reason }, (node) => node === index)] };
}

/** Of two holders after a partition, one that has only just regained its gateway loses too: it had no clients. */
function withGatewayPenalty(instance: CompiledInstance, online: readonly NodeSettings[]): CompiledInstance {
  const { resource, active, migration } = instance.observed;
  const gatewayOf = ({ conditions }: NodeSettings) => getOwn(conditions.addresses, resource.id)?.gateway;
  const [loser, ...others] = online.filter((node) => gatewayOf(node) !== "reachable");
  if (!loser || others.length > 0 || instance.penalties?.has(loser.index)) return instance;
  if (gatewayOf(loser) !== "unreachable" && (active.length < 2 || migration)) return instance;
  const source = { kind: "not-ready", reason: "it cannot reach the gateway" } as const;
  const penalties = new Map(instance.penalties).set(loser.index, { source, score: GATEWAY_PENALTY });
  return { ...instance, penalties };
}
