/**
 * Remembers what the revisions have deleted, for the scheduler and for the clients' predictions. Every node derives this
 * from its own history, so a new DC has it too, whichever version wrote the revisions.
 */

import { affectedPrimitives, type Deletion } from "../../cib/revisions/deletion.js";
import { supportedLevel } from "../../cib/revisions/feature-level.js";
import { compareVersions, type Revision } from "../../cib/revisions/revision.js";
import type { NodeStatus } from "../../cib/status.js";
import { type NodeName, primitiveId, type ResourceId } from "../../model/names.js";
import { memoize, memoizeRecent } from "../../model/records.js";
import { deletionsBetween } from "../../resources/scheduler/deletions.js";
import { newestRevision } from "../context/queries.js";
import { findPrimitive } from "./revision-lookup.js";
import type { NodeState, StepContext } from "./state.js";
import { setExecutorState } from "./writer.js";

const recordedPrimitives = memoize(
  (operations: NodeStatus["operations"]): ReadonlySet<ResourceId> =>
    new Set(Object.values(operations).map(({ resource }) => primitiveId(resource))),
);

/**
 * Keeps the last revision of each deleted resource that still has records. A stop that is blocked or waits for the end of
 * maintenance can outlast the history. Called after every step.
 */
export function keepLastDefinitions(context: StepContext): void {
  const { state } = context;
  const newest = newestRevision(state);
  if (newest === state.executor.lastDefinitions.checkedRevision) return;
  const known = knownRevisions(state);
  const recorded = Object.values(state.status.nodes).flatMap(({ operations }) => [...recordedPrimitives(operations)]);
  const deleted = [...new Set(recorded)].filter((id) => !findPrimitive(newest, id));
  const needed = new Set(deleted.map((id) => known.findLast((revision) => findPrimitive(revision, id))));
  const revisions = known.filter((revision) => needed.has(revision));
  setExecutorState(context, { lastDefinitions: { revisions, checkedRevision: newest } });
}

/** Returns the history, oldest first, after the revisions that only `keepLastDefinitions` still has. */
export function knownRevisions({ revisions, executor }: NodeState): readonly Revision[] {
  const [oldest] = revisions;
  const expired = executor.lastDefinitions.revisions.filter(
    ({ version }) => oldest && compareVersions(version, oldest.version) < 0,
  );
  return expired.length > 0 ? [...expired, ...revisions] : revisions;
}

/**
 * Returns the field `deletions` for the scheduler's input or the cluster state, as of the revision `head`. It leaves out
 * the deletions whose resources are all gone.
 */
export function currentDeletions(state: NodeState, head: Revision): { readonly deletions?: readonly Deletion[] } {
  const nodes = Object.entries(state.status.nodes);
  const exists = (id: ResourceId) =>
    findPrimitive(head, id) || nodes.some(([, { operations }]) => recordedPrimitives(operations).has(id));
  const deletions = allDeletions(state, head).filter((each) => primitivesOf(each).some(exists));
  if (deletions.length === 0) return {};
  // An earlier version would run the notification of a deleted resource without its parameters.
  const hasOlderMember = nodes.some(([name, node]) => node.state === "member" && runsEarlierVersion(state, name));
  return { deletions: hasOlderMember ? deletions.map(withoutNotifications) : deletions };
}

export function runsEarlierVersion({ peers, settings }: NodeState, node: NodeName): boolean {
  const level = peers.peerInfo[node]?.featureLevel;
  return level !== undefined && level < supportedLevel(settings.features);
}

const primitivesOf = memoize(affectedPrimitives);

const withoutNotifications = memoize(
  ({ primitives, orders }: Deletion): Deletion => ({
    primitives: primitives.map((each) => (each.clone ? { ...each, clone: { ...each.clone, notify: false } } : each)),
    orders,
  }),
);

/** Returns the deletions of the known revisions up to `head`, newest first. */
export function allDeletions(state: NodeState, head: Revision): readonly Deletion[] {
  return deletionsUpTo({ state, head });
}

const deletionsUpTo = memoizeRecent(
  ({ state, head }: { readonly state: NodeState; readonly head: Revision }) => [
    state.revisions,
    state.executor.lastDefinitions,
    head,
  ],
  ({ state, head }): readonly Deletion[] => {
    const earlier = knownRevisions(state).filter(({ version }) => compareVersions(version, head.version) < 0);
    return earlier.flatMap((before, index) => deletionsAfter(before)(earlier[index + 1] ?? head)).reverse();
  },
);

/** Compares each pair of revisions only once. */
const deletionsAfter = memoize((before: Revision) =>
  memoize((after: Revision) => deletionsBetween(before.configuration, after.configuration)),
);
