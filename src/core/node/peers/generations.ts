/**
 * Tracks the generations that peers announce, from which a node learns that quorum was forced without it.
 * docs/internals/safety.md has the argument.
 *
 * A peer's record outlasts its silence, because the peer may still be serving. Only its next heartbeat lowers it.
 */

import { generationOf } from "../../cib/revisions/revision.js";
import type { HeardGeneration, Heartbeat } from "../../cluster/membership/heartbeat.js";
import { memberNames } from "../../cluster/membership/view.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { NodeName } from "../../model/names.js";
import type { Announcement } from "../../protocol/announcement.js";
import { newestRevision } from "../context/queries.js";
import type { NodeState, StepContext } from "./state.js";
import { setPeersState } from "./writer.js";

export function recordGeneration(context: StepContext, from: NodeName, { revision, peerInfo }: Heartbeat): void {
  const { generations } = context.state.peers;
  const own = generationOf(revision);
  const heard = peerInfo?.heardGeneration;
  if (own === (generations[from]?.own ?? 0) && deepEqual(heard, generations[from]?.heard)) return;
  setPeersState(context, { generations: { ...generations, [from]: { own, heard } } });
}

/**
 * Records the generation of a peer's announcement. A survivor that has removed this node or retired its key sends no
 * usable heartbeats, only rejections.
 */
export function recordAnnouncedGeneration(context: StepContext, { from, revision }: Announcement): void {
  const { generations } = context.state.peers;
  const own = generationOf(revision);
  if (!Object.hasOwn(context.state.nodeIds, from) || own <= (generations[from]?.own ?? 0)) return;
  setPeersState(context, { generations: { ...generations, [from]: { own, heard: generations[from]?.heard } } });
}

/** Returns the highest generation among the revisions of the peers; undefined if none has been forced. */
export function heardGeneration({ peers, nodeIds }: NodeState): HeardGeneration | undefined {
  let highest: HeardGeneration | undefined;
  for (const node in peers.generations) {
    const generation = peers.generations[node]?.own ?? 0;
    if (Object.hasOwn(nodeIds, node) && generation > (highest?.generation ?? 0)) highest = { node, generation };
  }
  return highest;
}

/**
 * Returns the highest generation that any member of this node's view has, or has heard from a node that is still
 * listed.
 */
export function highestGeneration(state: NodeState): number {
  const heardByMembers = memberNames(state.membership.view).map((node) => state.peers.generations[node]?.heard);
  const heard = [heardGeneration(state), ...heardByMembers].map((each) =>
    each && Object.hasOwn(state.nodeIds, each.node) ? each.generation : 0,
  );
  return Math.max(generationOf(newestRevision(state).version), ...heard);
}

/** Returns whether quorum was forced in another partition, whose revisions this node lacks. */
export function isOverruled(state: NodeState): boolean {
  const highest = highestGeneration(state);
  if (highest === generationOf(newestRevision(state).version)) return false;
  // If this view is the one being forced, another member may have a faster disk.
  return !Object.values(state.writes).some(
    (write) => write.kind === "revision" && generationOf(write.revision.version) === highest,
  );
}
