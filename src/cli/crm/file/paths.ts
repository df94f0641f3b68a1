import { resolve } from "node:path";
import { linkTarget } from "../../../core/cib/files/links.js";
import { findFile, type ManagedFile } from "../../../core/cib/files/managed-files.js";
import { shellLine, shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { noSuchObject, usageError } from "../../common/command-error.js";
import type { Session } from "../../operations/session.js";
import { describeNothingManaged } from "./inputs.js";

/**
 * Returns the state of the live cluster, and throws if the session works on anything else. Managed files are not part
 * of the CIB, so a shadow CIB or a CIB file cannot stand in for the cluster.
 */
export function clusterState(session: Session): Promise<ClusterState> {
  session.refuseFile();
  if (session.isLive) return session.liveState();
  throw usageError("a shadow CIB has no managed files; to leave it, run: crm cib use live");
}

export function managedFiles(state: ClusterState): readonly ManagedFile[] {
  return state.revision.files?.current ?? [];
}

/**
 * Returns the managed file with this name. `name` may be relative to the working directory. Throws CommandError if the
 * file is not managed.
 */
export function requireFile(state: ClusterState, name: string): ManagedFile {
  const path = resolve(name);
  const file = findFile(managedFiles(state), path);
  if (file) return file;
  if (managedFiles(state).length === 0)
    throw noSuchObject(`${path} is not a managed file: ${describeNothingManaged(state)}`);
  throw noSuchObject(
    `${path} is not a managed file; to manage it, run: crm file add ${shellQuote(path)} --resource RSC`,
  );
}

/** Returns the named files, or all of them. */
export function selectFiles(state: ClusterState, names: readonly string[]): readonly ManagedFile[] {
  return names.length > 0 ? names.map((name) => requireFile(state, name)) : managedFiles(state);
}

/** Returns the files, and the targets of the links among them. An editor that opens a link changes its target. */
export function withLinkTargets(state: ClusterState, files: readonly ManagedFile[]): readonly ManagedFile[] {
  const targets = files.flatMap((file) => findFile(managedFiles(state), linkTarget(file) ?? "") ?? []);
  return [...new Set([...files, ...targets])];
}

/** Returns the command that brings back the previous versions of the files. */
export function rollbackCommand(files: readonly ManagedFile[]): string {
  return `crm file rollback ${shellLine(files.map(({ path }) => path))}`;
}
