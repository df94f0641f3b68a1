/**
 * Tracks which nodes still have the boot in which quorum was forced on them. The administrator has confirmed only that
 * the other nodes were off at that time. A machine that has been off since cannot know what they have done meanwhile.
 *
 * Each survivor stores its boot, and announces in its heartbeats whether it still has that boot. core/cluster/quorum decides.
 */

import { confirmedOffNodes } from "../../cib/membership/membership-config.js";
import { keptGenerationBeforeUpgrade } from "../../cib/migrations/forced-boot.js";
import { generationOf, type Revision } from "../../cib/revisions/revision.js";
import type { Heartbeat } from "../../cluster/membership/heartbeat.js";
import type { NodeName } from "../../model/names.js";
import { newestRevision } from "../context/queries.js";
import type { NodeState, StepContext } from "./state.js";
import { setPeersState } from "./writer.js";

/** Returns whether the revision forces quorum, and was written by this node's present view. */
export function isForcedByOwnView({ membership, settings }: NodeState, revision: Revision): boolean {
  const { version, parent } = revision;
  if (version.generation === parent?.generation || version.epoch !== membership.view?.id.epoch) return false;
  // A missing node can be in another view with the same epoch.
  return !revision.membership || !confirmedOffNodes(revision.membership).includes(settings.self);
}

/** Stores this boot if the revision forces quorum on it. Call it before the revision is written. */
export function recordForcedBoot(context: StepContext, revision: Revision): void {
  const { settings, peers } = context.state;
  const generation = generationOf(revision.version);
  if (generation <= peers.keptGeneration || !isForcedByOwnView(context.state, revision)) return;
  setPeersState(context, { keptGeneration: generation });
  if (settings.bootId !== undefined)
    context.persist({ kind: "forced-boot", boot: { generation, bootId: settings.bootId } }, { kind: "forced-boot" });
}

/** Heartbeats can arrive out of order, so only a later daemon can lower the record. */
export function recordKeptGeneration(context: StepContext, from: NodeName, heartbeat: Heartbeat): void {
  const { keptGenerations } = context.state.peers;
  const { incarnation, peerInfo, revision } = heartbeat;
  const generation = peerInfo?.keptGeneration ?? keptGenerationBeforeUpgrade(revision);
  const known = keptGenerations[from];
  const isNews =
    known && incarnation !== known.incarnation
      ? incarnation > known.incarnation
      : generation > (known?.generation ?? 0);
  if (isNews) setPeersState(context, { keptGenerations: { ...keptGenerations, [from]: { incarnation, generation } } });
}

/** Returns those of `nodes` that have another boot than one for which quorum was forced. Empty if none is forced. */
export function laterBootsAmong(state: NodeState, nodes: readonly NodeName[]): readonly NodeName[] {
  const { version, membership, previousMembership } = newestRevision(state);
  if (!membership?.adjustments?.confirmedOff && !previousMembership?.adjustments?.confirmedOff) return [];
  const { keptGeneration, keptGenerations } = state.peers;
  const keptBy = (node: NodeName) =>
    node === state.settings.self ? keptGeneration : (keptGenerations[node]?.generation ?? 0);
  return nodes.filter((node) => keptBy(node) !== generationOf(version));
}
