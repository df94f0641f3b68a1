/** Reads from the history which changes administrators have made, and nobody has undone. */
import { allResources, type Configuration } from "../cib/configuration.js";
import { rewriteReferences } from "../cib/editing/references.js";
import { mergeRecords } from "../cib/editing/three-way-merge.js";
import { findFile, type ManagedFile, NO_FILES } from "../cib/files/managed-files.js";
import { findCheck } from "../cib/health/checks.js";
import { differingObjects } from "../cib/objects.js";
import { keepOperatingState, operatingStateKeys, withoutOperatingState } from "../cib/operating-state.js";
import type { Path } from "../cib/path.js";
import { findRevision, isEmptyVersion } from "../cib/revisions/history.js";
import { CLUSTER_AUTHOR, compareVersions, type Revision, type RevisionVersion } from "../cib/revisions/revision.js";
import { listSetups } from "../cib/setups/setups.js";
import { deepEqual } from "../model/deep-equal.js";
import type { Name } from "../model/names.js";

/** The change that one command has made to the configuration. `after` has its author and time. */
export interface ConfigurationChange {
  readonly before: Revision;
  readonly after: Revision;
}

/** The rollout that gave managed files their current contents. `time` is its end, in milliseconds since 1970. */
export interface FileChange {
  readonly files: readonly ManagedFile[];
  readonly author: Name;
  readonly time: number;
}

/**
 * Yields the changes of the configuration, newest first. `history` is oldest first. Omits the cluster's own revisions,
 * changes of the membership or of only the operating state, and each rollback with what it has undone.
 */
export function* standingChanges(history: readonly Revision[]): Generator<ConfigurationChange> {
  let newer: ConfigurationChange | undefined;
  for (const step of standingSteps(history)) {
    if (newer && isPreparation(step)) {
      newer = { before: step.before, after: newer.after };
      continue;
    }
    if (newer) yield newer;
    newer = step;
  }
  if (newer) yield newer;
}

function* standingSteps(history: readonly Revision[]): Generator<ConfigurationChange> {
  // A client states `restores`, so it might form a cycle.
  const earlier = (than: Revision, version: RevisionVersion | undefined) =>
    version && !isEmptyVersion(version) && compareVersions(version, than.version) < 0
      ? findRevision(history, version)
      : undefined;
  let after = history.at(-1);
  while (after) {
    const before = earlier(after, after.restores ?? after.parent);
    if (!before) return;
    const isByAdministrator = after.author !== CLUSTER_AUTHOR && !after.restores;
    const changesMembership = before.membership !== undefined && !deepEqual(before.membership, after.membership);
    if (isByAdministrator && !changesMembership && changedObjects(before, after).length > 0) yield { before, after };
    after = after.revertsParent ? earlier(before, before.parent) : before;
  }
}

/**
 * Returns whether the change only adds checks of a set-up on which nothing depends yet. A command starts the new checks
 * of a set-up in a revision of their own, before any rule reads them.
 */
function isPreparation({ before, after }: ConfigurationChange): boolean {
  const unread = listSetups(after.configuration)
    .flatMap(({ checks }) => checks.map(({ id }) => id))
    .filter(
      (id) => !findCheck(before.configuration, id) && findCheck(after.configuration, id)?.dependents.length === 0,
    );
  const clones = after.configuration.resources.filter(
    (each) => each.kind === "clone" && unread.includes(each.child.id),
  );
  return changedObjects(before, after).every(
    ([section, top]) => section === "resources" && clones.some(({ id }) => id === top),
  );
}

/** Returns the paths of the objects that differ in more than their operating state. */
export function changedObjects(one: Revision, other: Revision): readonly Path[] {
  return differingObjects(withoutOperatingState(one.configuration), withoutOperatingState(other.configuration));
}

/** Returns `current` without the change. What has happened since stays, such as the standby of a node. */
export function revertChange({ before, after }: ConfigurationChange, current: Configuration): Configuration {
  if (deepEqual(after.configuration, current)) return before.configuration;
  const { merged } = mergeRecords(after.configuration, before.configuration, current);
  const deleted = new Set(allResources(current).map(({ id }) => id));
  for (const { id } of allResources(merged)) deleted.delete(id);
  const reverted = rewriteReferences(merged, (id) => (deleted.has(id) ? undefined : id));
  const stateOfChange = new Set(operatingStateKeys(after.configuration));
  for (const key of operatingStateKeys(before.configuration)) stateOfChange.delete(key);
  return keepOperatingState(current, reverted, stateOfChange).configuration;
}

/** Returns the recent rollouts that `crm file rollback` can undo, newest first. A rollback itself is not among them. */
export function standingFileChanges({ files: { current, previous, results } = NO_FILES }: Revision): FileChange[] {
  return results.toReversed().flatMap(({ outcome, paths, summary, time }) => {
    if (outcome !== "committed" || !summary) return [];
    const files = paths.flatMap((path, index) => {
      const file = findFile(current, path);
      const { version, restores } = summary.versions[index] ?? {};
      return file && file.version === version && restores === undefined && findFile(previous, path) ? file : [];
    });
    return files.length > 0 ? { files, author: summary.author, time } : [];
  });
}
