/**
 * The place where a node keeps the edits whose rollout has not succeeded. The daemon writes it, and `crm file` reads it.
 * See docs/internals/managed-files.md#rejected-edits.
 */

export interface RejectedEdit {
  readonly path: string;
  readonly rollout: string;
  /** The hash of the edit when it was pushed, or `absent` for a deletion. The administrator may correct its copy. */
  readonly pushed: string;
  /** The same for the file that takes its place. */
  readonly standIn: string;
  /** The rollout of the cluster's version at that time. Absent if the path was not managed. */
  readonly base?: string | undefined;
  /** The node has not yet seen the rollout end. */
  readonly isOpen?: true;
  /** The proxy had loaded the edit before the rollout, so it stays unless the rollout replaces it. */
  readonly wasLoaded?: true;
}

/** Returns the path of the JSON list of the edits, oldest first. */
export function rejectedIndexPath(stateDirectory: string): string {
  return `${stateDirectory}/files/rejected.json`;
}

/** Returns where the edit of `path` is kept, with its owner and mode. There is no file for a deletion. */
export function rejectedCopyPath(stateDirectory: string, path: string): string {
  return `${stateDirectory}/files/rejected${path}`;
}

/** Returns the directory with the latest contents of `path` that a rollout has overwritten. A displaced edit joins them. */
export function replacedDirectory(stateDirectory: string, path: string): string {
  return `${stateDirectory}/files/replaced${path}`;
}
