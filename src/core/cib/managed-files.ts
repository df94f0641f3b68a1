/**
 * Managed files: proxy configurations, certificates and the like, which the cluster keeps identical on all nodes. They
 * are stored in the revision. See docs/internals/managed-files.md.
 */

import type { Name, ResourceId } from "../model/names.js";

/** Every revision carries the current and the previous version of each file, so the limits are low. */
export const FILE_LIMITS = { fileBytes: 256 * 1024, totalBytes: 512 * 1024, files: 64, pathLength: 255 } as const;

/** What root decides when it registers a path. */
export interface FileSettings {
  readonly owner: Name;
  readonly group: Name;
  /** Permission bits, at most 0o777. */
  readonly mode: number;
  /** The content must be treated like a secret parameter. */
  readonly secret: boolean;
  /** The primitives that read the file. A request may also name a clone of a primitive. */
  readonly resources: readonly ResourceId[];
}

export interface FileData {
  /** Base64. */
  readonly content: string;
  /** SHA-256 of the decoded content, in hexadecimal. The core cannot compute it: the receiving host must verify it. */
  readonly hash: string;
  /** When the first certificate in the content expires, in milliseconds since 1970. */
  readonly expires?: number;
}

/** One version of a file. `content` is empty in the revisions that clients get; they use `get-file`. */
export interface ManagedFile extends FileSettings, FileData {
  /** Absolute and normalised. */
  readonly path: Name;
  /** The size of the decoded content, in bytes. */
  readonly size: number;
  /** Counts the contents that the path has had, from 1. */
  readonly version: number;
  /** The id of the rollout that installed it, and its author and start (milliseconds since 1970). */
  readonly rollout: Name;
  readonly author: Name;
  readonly time: number;
}

/** One file of a `roll-out-files` request. With only `path`, the current version is installed again, which ends drift. */
export interface FileUpdate {
  readonly path: Name;
  /** Registers the path or changes its registration. Only root may send it. A new path needs `data` too. */
  readonly settings?: FileSettings;
  readonly data?: FileData;
  /** Instead of `data`: returns to the previous content. */
  readonly previous?: boolean;
}

export interface Rollout {
  readonly id: Name;
  /** The candidates. They become current when every member has installed them. */
  readonly files: readonly ManagedFile[];
}

export interface RolloutResult {
  readonly id: Name;
  readonly paths: readonly Name[];
  /** `rejected`: validation failed and nothing was installed. `rolled-back`: a later step failed. */
  readonly outcome: "committed" | "rejected" | "rolled-back";
  /** Names the node and the step that failed. Empty if committed. */
  readonly reason: string;
  /** Milliseconds since 1970. */
  readonly time: number;
}

export interface ManagedFiles {
  /** Sorted by path. */
  readonly current: readonly ManagedFile[];
  /** For each path that has had another content, the last one. */
  readonly previous: readonly ManagedFile[];
  readonly rollout?: Rollout;
  /** The latest finished rollouts, oldest first. */
  readonly results: readonly RolloutResult[];
}

export const NO_FILES: ManagedFiles = { current: [], previous: [], results: [] };

export function findFile(files: readonly ManagedFile[], path: string): ManagedFile | undefined {
  return files.find((file) => file.path === path);
}

/** `files`, with `replacements` added or in the place of those with the same path. Sorted by path. */
export function withFiles(files: readonly ManagedFile[], replacements: readonly ManagedFile[]): readonly ManagedFile[] {
  const kept = files.filter(({ path }) => !findFile(replacements, path));
  return [...kept, ...replacements].sort((a, b) => (a.path < b.path ? -1 : 1));
}

/** The primitives that use any of the files, sorted. */
export function resourcesOf(files: readonly ManagedFile[]): readonly ResourceId[] {
  return [...new Set(files.flatMap(({ resources }) => resources))].sort();
}

export function withoutContent(file: ManagedFile): ManagedFile {
  return { ...file, content: "" };
}

export function withoutContents(files: ManagedFiles): ManagedFiles {
  return mapFiles(files, withoutContent);
}

/** Applies `change` to every version of every file. */
export function mapFiles(
  { current, previous, rollout, results }: ManagedFiles,
  change: (file: ManagedFile) => ManagedFile,
): ManagedFiles {
  return {
    current: current.map(change),
    previous: previous.map(change),
    ...(rollout && { rollout: { ...rollout, files: rollout.files.map(change) } }),
    results,
  };
}
