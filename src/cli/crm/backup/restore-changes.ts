/** Describes what a restore overwrites in a cluster that is already in use. Performs no I/O. */
import { isSameData } from "../../../core/cib/files/file-changes.js";
import { findFile, type ManagedFile } from "../../../core/cib/files/managed-files.js";
import type { Revision } from "../../../core/cib/revisions/revision.js";
import { formatChanges } from "../../operations/change-lines.js";

type Content = Pick<Revision, "configuration" | "secrets" | "files">;

/** Returns one line per difference. Secrets and files are named, but their values are not shown. */
export function describeOverwrite(current: Content, restored: Content): readonly string[] {
  return [
    ...formatChanges(current.configuration, restored.configuration),
    ...secretChanges(current, restored),
    ...fileChanges(current.files?.current ?? [], restored.files?.current ?? []),
  ];
}

/**
 * Returns a line for each secret whose value the restore changes. Added and deleted secrets already appear as changed
 * parameters.
 */
function secretChanges({ secrets = {} }: Content, restored: Content): readonly string[] {
  return Object.entries(secrets).flatMap(([id, values]) =>
    Object.entries(values)
      .filter(([name, value]) => (restored.secrets?.[id]?.[name] ?? value) !== value)
      .map(([name]) => `~ secret ${name} of ${id}: gets the value from the backup`),
  );
}

function fileChanges(current: readonly ManagedFile[], restored: readonly ManagedFile[]): readonly string[] {
  const settings = ({ owner, group, mode, resources }: ManagedFile) => [owner, group, mode, ...resources].join();
  const describe = (file: ManagedFile) => {
    const existing = findFile(current, file.path);
    if (file.special?.kind === "deleted" && existing?.special?.kind !== "deleted")
      return [`- file ${file.path}: deleted on all nodes`];
    if (!existing) return [`+ file ${file.path}`];
    if (!isSameData(existing, file))
      return [`~ file ${file.path}: version ${existing.version} is overwritten, and cannot be rolled back to`];
    return settings(existing) === settings(file) ? [] : [`~ file ${file.path}: its owner, mode or resources change`];
  };
  const removed = current.filter(({ path }) => !findFile(restored, path));
  return [...restored.flatMap(describe), ...removed.map(({ path }) => `- file ${path}: no longer managed`)];
}
