/**
 * Quorate rule: places leased addresses in `two-node-mode=availability` by what the nodes have found on the network
 * (cib/two-node.ts).
 *
 * Never: the gateway leaves an address without a node. It yields a penalty, and only if the other node reaches it.
 */
import { claimAttribute, DEFAULT_CLAIM_ATTRIBUTE, gatewayAttribute } from "../../cib/two-node.js";
import { INFINITY } from "../../model/score.js";
import type { NodeSettings } from "../resolve/settings.js";
import { type CompileContext, isActiveOn } from "./context.js";
import type { CompiledInstance } from "./instances.js";
import { ban } from "./preference.js";

/** Outweighs infinite preferences, but not a failed readiness check. */
const GATEWAY_PENALTY = -50 * INFINITY;

const CLAIM_REASONS: Readonly<Record<string, string>> = {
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
    return second ? withGatewayPenalty(instance, online) : withClaim(instance, first);
  });
}

function withClaim(instance: CompiledInstance, { index, attributes }: NodeSettings): CompiledInstance {
  const { observed, preferences } = instance;
  const claim = attributes[claimAttribute(observed.resource.id)] ?? attributes[DEFAULT_CLAIM_ATTRIBUTE] ?? "free";
  const reason = CLAIM_REASONS[claim];
  if (reason === undefined || (claim !== "yielding" && isActiveOn(observed, index))) return instance;
  return { ...instance, preferences: [...preferences, ban({ kind: "not-ready", reason }, (node) => node === index)] };
}

/** Of two holders after a partition, one that has only just regained its gateway loses too: it had no clients. */
function withGatewayPenalty(instance: CompiledInstance, online: readonly NodeSettings[]): CompiledInstance {
  const { resource, active, migration } = instance.observed;
  const gatewayOf = ({ attributes }: NodeSettings) => attributes[gatewayAttribute(resource.id)];
  const [loser, ...others] = online.filter((node) => gatewayOf(node) !== "reachable");
  if (!loser || others.length > 0 || instance.penalties?.has(loser.index)) return instance;
  if (gatewayOf(loser) !== "unreachable" && (active.length < 2 || migration)) return instance;
  const source = { kind: "not-ready", reason: "it cannot reach the gateway" } as const;
  const penalties = new Map(instance.penalties).set(loser.index, { source, score: GATEWAY_PENALTY });
  return { ...instance, penalties };
}
