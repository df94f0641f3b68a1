/**
 * The work on managed files that the core asks of its host (`run-file-task`). At most one `inspect`, `validate` or
 * `write` runs at a time. The core itself reloads and monitors the resources, with `run-operation`.
 *
 * A template in a task has only this node's values (`forNode` in cib/files/managed-files.ts).
 */

import type { Values } from "../cib/configuration.js";
import type { Account, ShieldedFile } from "../cib/files/access.js";
import type { ManagedFile } from "../cib/files/managed-files.js";
import type { SkippedTest } from "../cib/files/skipped-tests.js";
import type { OperationSpec } from "../cib/operations/operation-spec.js";
import type { Chunk, ChunkRef } from "./content-chunks.js";

/** The tasks of the content store. The host performs and answers them one at a time, in the order of the effects. */
export type ContentTask =
  /** Returns `chunks`, without those of contents that the store lacks. */
  | { readonly kind: "read-chunks"; readonly chunks: readonly ChunkRef[] }
  /**
   * A content is complete with its last chunk, if it then matches its hash. Returns in `stored` the complete contents,
   * which are synced to disk, and the first `error`. Chunks may be repeated.
   */
  | { readonly kind: "store-chunks"; readonly chunks: readonly Chunk[] }
  /**
   * Erases the contents that are damaged or whose hash is not in `keep`, and returns the others in `stored`. Without
   * `keep`, it erases only the damaged ones.
   *
   * `committed` are current versions that cannot be undone any more. If the store lacks one, it takes the content from
   * the installed file. The host also erases the copies that it has made of secret files, up to these versions.
   */
  | { readonly kind: "sweep"; readonly keep?: readonly string[]; readonly committed: readonly ManagedFile[] };

/** What else the reloads of an installation concern. A reload loads all of a resource's files. */
export interface ReloadScope {
  /** The resources to reload. `isActive` is what the core knows; a proxy's agent knows better. `name` is for advised commands. */
  readonly readers: readonly { readonly spec: OperationSpec; readonly name?: string; readonly isActive: boolean }[];
  /** The managed files that the installation does not write. */
  readonly others: readonly ManagedFile[];
}

export type InstallationPurpose =
  { readonly kind: "candidates"; readonly rollout: string } | { readonly kind: "undo" } | { readonly kind: "catch-up" };

export type FileTask =
  | ContentTask
  /** Returns `file`. Fails if the path could not be managed. */
  | { readonly kind: "read"; readonly path: string }
  /** Returns `inputs`. `operation` is any operation of the proxy, and gives its agent and parameters. */
  | { readonly kind: "list-inputs"; readonly operation: OperationSpec }
  /**
   * Puts back the edits that a `write` has set aside, and returns `record` and `drift`. There may be no `files`. With
   * `isSettled`, the node has installed and loaded all of them, and sets aside the edits of the rollouts that have failed.
   * `rollout` is the one in progress.
   */
  | {
      readonly kind: "inspect";
      readonly files: readonly ManagedFile[];
      readonly isSettled?: boolean;
      readonly rollout?: string | undefined;
    }
  /**
   * Checks that `files` could be installed (safe path, known owner and group), and that the resources would accept
   * them, without changing what a running or starting resource sees. `operations` has the `ready` operation of each
   * resource that uses the files and may run on this node. It must not wait for their operations or delay them.
   * Fails if a change in `scope` forbids a reload, and validates without the edits that a `write` would set aside.
   * Afterwards it saves the node's edits that `files` contain, and takes the unloaded ones out of their files.
   */
  | {
      readonly kind: "validate";
      readonly files: readonly ManagedFile[];
      readonly operations: readonly OperationSpec[];
      readonly scope?: ReloadScope;
      /** The current versions of the paths of `files`. */
      readonly replaced?: readonly ManagedFile[];
    }
  /** Performs the steps in the order of the fields, each synced to disk before the next, and stops at an error. */
  | {
      readonly kind: "write";
      /** Paths that become managed: saves the file that is there, or the fact that there is none, for `restore`. */
      readonly preserve: readonly string[];
      /**
       * Replaces the record, which is empty at first. Its keys are paths, and its values mean nothing to the host. The
       * host deletes the copies that it has kept of any other path.
       */
      readonly record: Values;
      /** The paths of `files` whose directories keep users out on another node. A missing one is created for root only. */
      readonly shielded?: readonly string[];
      /** Replaces each file atomically. Keeps a copy of a file that was edited by hand. */
      readonly files: readonly ManagedFile[];
      /** Puts back what `preserve` last saved for these paths. May be repeated. Ignores a path that was not saved. */
      readonly restore: readonly string[];
      /** Sets aside the edits that the reloads must not load, and those that a failed rollout must not destroy. */
      readonly reload?: { readonly scope: ReloadScope; readonly purpose: InstallationPurpose };
    };

export interface ProxyInput {
  /** As the proxy opens it. */
  readonly path: string;
  /** Without symbolic links. */
  readonly realPath: string;
  readonly type: "configuration" | "certificate" | "data";
  /** Present if the workers open the file for each request, and are running. It says whether they can. */
  readonly perRequest?: "readable" | "unreadable";
}

/** The files that a proxy would read on one node, if it loaded its configuration now. */
export interface ProxyInputs {
  readonly files: readonly ProxyInput[];
  /** False if it may read others. */
  readonly isComplete: boolean;
  readonly isRunning: boolean;
  /** The paths that have changed since the proxy loaded them. Absent if there are none, or if it cannot tell. */
  readonly unloaded?: readonly string[];
  /** The account of the workers, with their primary group first. Present if a file has `perRequest`. */
  readonly workers?: Account;
  /** A file through which another user can add to the list. */
  readonly exposedPath?: string;
}

/** A file on the disk of a node. The content of a symbolic link is its description (`linkContent`). */
export interface NodeFile {
  readonly hash: string;
  /** Base64. Absent if the file is larger than a chunk. */
  readonly content?: string;
}

export interface FileTaskResult {
  /** One line that says why the task failed. It must not contain the content of a secret file. */
  readonly error?: string;
  /** For `read`. Absent if there is no file. */
  readonly file?: NodeFile;
  readonly inputs?: ProxyInputs;
  readonly chunks?: readonly Chunk[];
  /** Hashes. */
  readonly stored?: readonly string[];
  /** For `validate`: the paths of the files that hold only certificates or their keys. */
  readonly certificates?: readonly string[];
  /** For `validate`: the validations that the agents had to skip. Absent if there are none. */
  readonly skippedTests?: readonly SkippedTest[];
  /** For `write`: edits wait for an `inspect`. */
  readonly hasEditsAside?: boolean;
  /** For `write`: by primitive, why it must not be reloaded. Absent if all may be. */
  readonly blocked?: Values;
  /** For `inspect`: the stored record. A record that is missing or damaged is empty. */
  readonly record?: Values;
  /** For `inspect`: by path, how the disk differs, such as "the content differs". Omits the files that match. */
  readonly drift?: Values;
  /** For `inspect`. */
  readonly shielded?: readonly ShieldedFile[];
}
