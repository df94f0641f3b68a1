/** The restrictions that `no-quorum-policy` puts on an instance (Pacemaker Explained, "Cluster Options"). */
import type { ObservedInstance } from "../observe/observation.js";
import { type CompileContext, isActiveOn, isPromoted } from "./context.js";
import { findNodeState, lastStartCallId } from "./history.js";
import { ban, type Preference, promotionBan } from "./preference.js";
import type { Source } from "./source.js";

export interface QuorumRestriction {
  readonly bans: readonly Preference[];
  readonly startBlocked?: Source;
}

const UNRESTRICTED: QuorumRestriction = { bans: [] };

export function quorumRestriction(context: CompileContext, instance: ObservedInstance): QuorumRestriction {
  const { requires, clone } = instance.resource;
  if (context.input.quorate || requires === "nothing") return UNRESTRICTED;
  const policy = context.settings.options["no-quorum-policy"];
  const source: Source = { kind: "no-quorum", policy };
  const isInactiveOn = (node: number) => !isActiveOn(instance, node);
  const noNewPromotion = isPromoted(instance) ? [] : [promotionBan(source)];
  const keepOnly = { bans: [ban(source, isInactiveOn), ...noNewPromotion], startBlocked: source };

  if (policy === "demote" && clone?.promotable) {
    return { bans: [ban(source, isInactiveOn), promotionBan(source)], startBlocked: source };
  }
  if (policy !== "ignore" && policy !== "freeze") return { bans: [ban(source)], startBlocked: source };
  // Quorate rule: only a majority can grant a lease, whatever the policy.
  if (requires === "lease") return keepOnly;
  if (policy === "ignore") return UNRESTRICTED;
  if (!ownedByPartition(context, instance)) return keepOnly;
  // Quorate rule: the majority assumes that a node which never had quorum runs nothing, and will not fence it.
  const neverQuorate = (node: number) => isInactiveOn(node) && !findNodeState(context, node)?.wasQuorate;
  return { bans: [ban(source, neverQuorate), ...noNewPromotion] };
}

/** Quorate rule: an instance that only a probe found may also be active in the other partition. */
function ownedByPartition(context: CompileContext, instance: ObservedInstance): boolean {
  return (
    instance.active.every(({ node }) => context.observation.nodes[node]?.presence === "online") &&
    instance.active.some(({ node }) => lastStartCallId(context, instance, node) >= 0)
  );
}
