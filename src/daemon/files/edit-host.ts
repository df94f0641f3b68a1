/** The operations on a node's files and resources that the handling of edits needs. */
import type { ManagedFile } from "../../core/cib/files/managed-files.js";
import type { LoadState } from "../../core/cib/files/unloaded-files.js";
import type { OperationSpec } from "../../core/cib/operations/operation-spec.js";
import type { LocalFile } from "./install.js";

export interface Substitution {
  readonly path: string;
  /** Each is undefined for the absence of a file. */
  readonly edit: LocalFile | undefined;
  readonly standIn: LocalFile | undefined;
}

export interface EditHost {
  /** Resolves with undefined if the resource's agent cannot tell. */
  loadState(spec: OperationSpec): Promise<LoadState | undefined>;
  /** Resolves with undefined if there is no file. Rejects if the path is unsafe. */
  read(path: string): Promise<LocalFile | undefined>;
  /** Installs the file, or removes the path. */
  replace(path: string, file: LocalFile | undefined): Promise<void>;
  /** Puts the stand-ins in the place of the edits. Rejects as soon as a file no longer has its edit. */
  substitute(substitutions: readonly Substitution[]): Promise<void>;
  /** Returns the cluster's version as this node installs it. */
  render(file: ManagedFile): Promise<LocalFile>;
  /** Saves a copy for the administrator, and returns its path. */
  keepCopy(file: LocalFile): Promise<string>;
  warn(message: string): void;
}
