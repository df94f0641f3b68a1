/**
 * The work on managed files that the core asks of its host (`run-file-task`). At most one task runs at a time, apart
 * from `read`. The core itself reloads and monitors the resources, with `run-operation`.
 */
import type { Values } from "../cib/configuration.js";
import type { ManagedFile } from "../cib/managed-files.js";
import type { OperationSpec } from "../cib/operation-spec.js";

export type FileTask =
  /** Returns `content`. Fails if the path could not be managed, or the file is larger than a managed one may be. */
  | { readonly kind: "read"; readonly path: string }
  /** Returns `record` and `drift`, and changes no managed file. The `files` have no content, and there may be none. */
  | { readonly kind: "inspect"; readonly files: readonly ManagedFile[] }
  /**
   * Checks that `files` could be installed (safe path, known owner and group), and that the resources would accept
   * them, without changing what a running or starting resource sees. `operations` has the `ready` operation of each
   * resource that uses the files and may run on this node. It must not wait for their operations or delay them.
   */
  | { readonly kind: "validate"; readonly files: readonly ManagedFile[]; readonly operations: readonly OperationSpec[] }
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
      /** Replaces each file atomically. Keeps a copy of a file that was edited by hand. */
      readonly files: readonly ManagedFile[];
      /** Puts back what `preserve` last saved for these paths. May be repeated. Ignores a path that was not saved. */
      readonly restore: readonly string[];
    };

export interface FileTaskResult {
  /** One line that says why the task failed. It must not contain the content of a secret file. */
  readonly error?: string;
  /** For `read`: in base64. Absent if there is no file. */
  readonly content?: string;
  /** For `inspect`: the stored record. A record that is missing or damaged is empty. */
  readonly record?: Values;
  /** For `inspect`: by path, how the disk differs, such as "the content differs". Omits the files that match. */
  readonly drift?: Values;
}
