/**
 * The record of the versions that this node has installed, which the host keeps on disk. It distinguishes an outdated
 * file, which is replaced, from one that was edited by hand, which is only reported.
 *
 * An entry is cleared before its file is written, and set after the resources have loaded the file. An installation
 * that is interrupted at any point is therefore repeated.
 */
import type { Values } from "../../cib/configuration.js";
import { findFile, type ManagedFile, type ManagedFiles, resourcesOf } from "../../cib/files/managed-files.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { ResourceId } from "../../model/names.js";
import { getOwn, mapValues } from "../../model/records.js";
import type { FileTask } from "../../protocol/file-tasks.js";

/**
 * Returns the fields of an entry of the record. An entry is `ROLLOUT`, or `ROLLOUT new RESOURCE...` while the rollout
 * that registers the path can still fail. The node must then restore its own file, and no revision names the resources
 * any more. A cleared entry has no ROLLOUT.
 */
function parseEntry(entry = ""): { rollout: string; isNew: boolean; resources: readonly ResourceId[] } {
  const [rollout = "", flag, ...resources] = entry.split(" ");
  return { rollout, isNew: flag === "new", resources };
}

/** Returns, by path, the rollout whose version is installed. It is empty for a cleared entry. */
export function installedVersions(record: Values): Values {
  return mapValues(record, (entry) => parseEntry(entry).rollout);
}

export interface InstallationPlan {
  readonly task: Extract<FileTask, { kind: "write" }>;
  /** The resources to reload after the task, and the record to store after that. */
  readonly resources: readonly ResourceId[];
  readonly record: Values;
}

/** Returns the work that takes a node with `record` to the `wanted` versions. Undefined if it has them. */
export function planInstallation(
  { current, results }: ManagedFiles,
  wanted: readonly ManagedFile[],
  record: Values,
): InstallationPlan | undefined {
  const entryOf = ({ path, resources }: ManagedFile, rollout: string) =>
    [path, findFile(current, path) ? rollout : [rollout, "new", ...resources].join(" ")] as const;
  const target = Object.fromEntries(wanted.map((file) => entryOf(file, file.rollout)));
  if (deepEqual(target, record)) return undefined;
  const files = wanted.filter(({ path, rollout }) => parseEntry(getOwn(record, path)).rollout !== rollout);
  const wasCommitted = (rollout: string) =>
    results.some(({ id, outcome }) => id === rollout && outcome === "committed");
  const abandoned = Object.entries(record).flatMap(([path, entry]) => {
    const { rollout, isNew, resources } = parseEntry(entry);
    return isNew && !findFile(wanted, path) && !wasCommitted(rollout) ? { path, resources } : [];
  });
  const cleared = [
    ...files.map((file) => entryOf(file, "")),
    ...abandoned.map(({ path, resources }) => [path, ["", "new", ...resources].join(" ")] as const),
  ];
  return {
    task: {
      kind: "write",
      preserve: files.map(({ path }) => path).filter((path) => !Object.hasOwn(record, path)),
      record: { ...target, ...Object.fromEntries(cleared) },
      files,
      restore: abandoned.map(({ path }) => path),
    },
    resources: [...new Set([...resourcesOf(files), ...abandoned.flatMap(({ resources }) => resources)])],
    record: target,
  };
}

/** Returns whether the plan takes back candidates, or repeats an installation that may have loaded some. */
export function isUndo({ rollout, results }: ManagedFiles, { task }: InstallationPlan, record: Values): boolean {
  const failed = results.filter(({ outcome }) => outcome !== "committed").map(({ id }) => id);
  const installed = installedVersions(record);
  const replaced = task.files.flatMap(({ path }) => getOwn(installed, path) ?? []);
  return task.restore.length > 0 || replaced.some((id) => id === "" || id === rollout?.id || failed.includes(id));
}
