/** Finds the recent changes that may have caused the problem of a service. */
import { allResources, primitivesOf } from "../cib/configuration.js";
import { constraintReferences } from "../cib/editing/references.js";
import { formatPath, type Path } from "../cib/path.js";
import type { Revision } from "../cib/revisions/revision.js";
import type { Millis } from "../model/duration.js";
import type { ResourceId } from "../model/names.js";
import {
  type ConfigurationChange,
  changedObjects,
  type FileChange,
  standingChanges,
  standingFileChanges,
} from "./standing-changes.js";

/** How long before a problem a change is still suspected. */
const RECENT_MS: Millis = 3_600_000;

export type Suspect =
  | ({ readonly kind: "files" } & FileChange)
  | ({
      readonly kind: "configuration";
      /** The changed objects that belong to the service. */
      readonly objects: readonly Path[];
      /** The number of standing changes that were made after it. */
      readonly laterChanges: number;
    } & ConfigurationChange);

/**
 * Returns the last change that touched the primitives `ids` in the hour before `problemTime` (milliseconds since 1970),
 * if it still stands. The creation of a service is no suspect, because its rollback would repair nothing.
 */
export function findSuspect(
  history: readonly Revision[],
  ids: readonly ResourceId[],
  problemTime: number,
): Suspect | undefined {
  const current = history.at(-1);
  if (!current) return undefined;
  const change = findConfigurationSuspect(history, current, ids, problemTime);
  const rollout = standingFileChanges(current).find(
    ({ files, time }) =>
      time >= problemTime - RECENT_MS &&
      // A file has the time at which its rollout began, unless it was installed again.
      files.some((file) => Math.min(file.time, time) <= problemTime && file.resources.some((id) => ids.includes(id))),
  );
  return rollout && rollout.time >= (change?.after.time ?? 0) ? { kind: "files", ...rollout } : change;
}

function findConfigurationSuspect(
  history: readonly Revision[],
  current: Revision,
  ids: readonly ResourceId[],
  problemTime: number,
) {
  const recent: ConfigurationChange[] = [];
  for (const change of standingChanges(history)) {
    if (change.after.time < problemTime - RECENT_MS) break;
    recent.push(change);
  }
  // Changes that cancel each other out were reverted by hand.
  const lastReverted = recent.findLastIndex(({ before }) => touchedObjects(before, current, ids).length === 0);
  for (const [index, { before, after }] of recent.entries()) {
    const existed = allResources(before.configuration).some(({ id }) => ids.includes(id));
    if (index <= lastReverted || after.time > problemTime || !existed) continue;
    const remaining = touchedObjects(before, current, ids).map(formatPath);
    const objects = touchedObjects(before, after, ids).filter((path) => remaining.includes(formatPath(path)));
    if (objects.length > 0) return { kind: "configuration", before, after, objects, laterChanges: index } as const;
  }
  return undefined;
}

function touchedObjects(one: Revision, other: Revision, ids: readonly ResourceId[]): Path[] {
  const related = new Set([...relatedIds(one, ids), ...relatedIds(other, ids)]);
  return changedObjects(one, other).filter(([section, id = ""]) => section !== "nodes" && related.has(id));
}

/** Returns the ids of the primitives, of their groups, clones, templates and tags, and of the constraints that bind any of those. */
function relatedIds({ configuration }: Revision, ids: readonly ResourceId[]): string[] {
  const resources = allResources(configuration).filter((each) => primitivesOf(each).some(({ id }) => ids.includes(id)));
  const names = resources.flatMap((each) =>
    each.kind === "primitive" && each.template ? [each.id, each.template] : each.id,
  );
  const tags = (configuration.tags ?? []).filter(({ members }) => members.some((id) => names.includes(id)));
  const subjects = [...names, ...tags.map(({ id }) => id)];
  const constraints = configuration.constraints.filter((each) =>
    constraintReferences(each).some((id) => subjects.includes(id)),
  );
  return [...subjects, ...constraints.map(({ id }) => id)];
}
