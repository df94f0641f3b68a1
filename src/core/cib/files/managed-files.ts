/**
 * Managed files: proxy configurations, certificates and the like, which the cluster keeps identical on all nodes. A
 * revision describes them, and names their contents by hash. See docs/internals/managed-files.md.
 */

import type { Name, NodeName, ResourceId } from "../../model/names.js";
import { memoize, pick } from "../../model/records.js";
import type { Values } from "../configuration.js";
import { quoteInput } from "../validation/issue.js";
import type { CanaryReport } from "./canary-report.js";
import type { NodeSkippedTest } from "./skipped-tests.js";

const MIB = 1024 * 1024;

export const FILE_LIMITS = {
  fileBytes: 16 * MIB,
  totalBytes: 64 * MIB,
  /** Every revision lists all files, and an agent gets their paths in one environment variable of at most 128 KiB. */
  files: 500,
  pathLength: 255,
  /** The names and values of all templates, in characters. */
  templateValues: 64 * 1024,
} as const;

/** The settings that root chooses when it registers a path. */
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

/** Names a content in the nodes' content stores. */
export interface ContentRef {
  /** SHA-256, in hexadecimal. The core cannot compute it: the host that stores the content verifies it. */
  readonly hash: string;
  /** In bytes. */
  readonly size: number;
}

export interface FileData extends ContentRef {
  /** When the first certificate in the content expires, in milliseconds since 1970. */
  readonly expires?: number;
  /** Present if each node replaces the placeholders in the content (`forNode`). */
  readonly template?: FileTemplate;
  /** Absent for a regular file. */
  readonly special?: SpecialFile;
}

/** A version that is not a regular file. The path keeps its owner and mode, for a later version that is one. */
export type SpecialFile =
  /** `target` is the text of the link, absolute or relative (links.ts). The content only describes the link. */
  | { readonly kind: "link"; readonly target: Name }
  /** No node may have a file at the path. It is a version, so that an offline node catches up. The content is empty. */
  | { readonly kind: "deleted" };

export interface FileTemplate {
  /** By `NODE:NAME`, or by `NAME` for the nodes without a value of their own. */
  readonly values: Values;
}

/** One version of a file. */
export interface ManagedFile extends FileSettings, FileData {
  /** Absolute and normalised. */
  readonly path: Name;
  /** Counts the contents that the path has had, from 1. */
  readonly version: number;
  /** The version whose content the rollout brought back: an earlier one in a rollback, or `version` if nothing changed. */
  readonly restores?: number;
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
  /** The content must have been sent to a member with `store-contents`, unless the cluster has it. */
  readonly data?: FileData;
  /** Instead of `data`: returns to the previous content. */
  readonly previous?: boolean;
  /** Keeps the replaced version although it is secret. */
  readonly keepPrevious?: boolean;
}

/** A push of certificates. */
export interface Renewal {
  /** Of the certificates among the pushed files. */
  readonly paths: readonly Name[];
  /** Where it was run. */
  readonly node: NodeName;
  /** The shell command that repeats it. Absent if it is too long, or the reader may not see it. */
  readonly command?: string;
}

export interface Rollout {
  readonly id: Name;
  /** The candidates. They become current when every member has installed them. */
  readonly files: readonly ManagedFile[];
  /** The paths whose replaced version is kept although it is secret. */
  readonly keepPrevious?: readonly Name[];
  /** Becomes a refused renewal unless the rollout is committed. */
  readonly renewal?: Renewal;
  /** The administrator accepts that the files may lose a backend, a listener or a check. */
  readonly skipsCanary?: boolean;
  /** The names of the losses that do not fail the canary test, such as `port:80`. */
  readonly acceptedLosses?: readonly string[];
}

/** The details of a rollout that `crm file history` shows. */
export interface RolloutSummary {
  readonly author: Name;
  /** One for each path of the rollout, in the same order. */
  readonly versions: readonly Pick<ManagedFile, "version" | "restores">[];
}

export function summarizeRollout({ files }: Rollout): RolloutSummary {
  return { author: files[0]?.author ?? "", versions: files.map((file) => pick(file, "version", "restores")) };
}

export interface RolloutResult {
  readonly id: Name;
  readonly paths: readonly Name[];
  readonly summary?: RolloutSummary;
  /** `rejected`: validation failed and nothing was installed. `rolled-back`: a later step failed. */
  readonly outcome: "committed" | "rejected" | "rolled-back";
  /** Names the node and the step that failed. Empty if committed. */
  readonly reason: string;
  /** Present if the canary test has passed on a node, or has caused the rollback. Only the latest results keep it. */
  readonly report?: CanaryReport;
  /** The tests that the nodes have skipped. Absent if there are none. */
  readonly skippedTests?: readonly NodeSkippedTest[];
  /** Milliseconds since 1970. */
  readonly time: number;
}

export interface ManagedFiles {
  /** Sorted by path. */
  readonly current: readonly ManagedFile[];
  /** For each path that has had another content, the last one. A secret one is kept only on request. */
  readonly previous: readonly ManagedFile[];
  readonly rollout?: Rollout;
  /** The latest finished rollouts, oldest first. */
  readonly results: readonly RolloutResult[];
  /** At most one for each path (refused-renewals.ts). Absent if there are none. */
  readonly refusedRenewals?: readonly Renewal[];
  /** By resource, the last rollout that has closed a port on purpose. The address probe then learns the ports again. */
  readonly portChanges?: Values;
}

export const NO_FILES: ManagedFiles = { current: [], previous: [], results: [] };

const indexByPath = memoize((files: readonly ManagedFile[]) => new Map(files.map((file) => [file.path, file])));

/** Returns the file with this path, or undefined. `files` must never be modified, because the first call indexes it. */
export function findFile(files: readonly ManagedFile[], path: string): ManagedFile | undefined {
  return indexByPath(files).get(path);
}

/** Returns `files`, with `replacements` added or in the place of those with the same path. Sorted by path. */
export function withFiles(files: readonly ManagedFile[], replacements: readonly ManagedFile[]): readonly ManagedFile[] {
  const kept = files.filter(({ path }) => !findFile(replacements, path));
  return [...kept, ...replacements].sort((a, b) => (a.path < b.path ? -1 : 1));
}

/** Returns the primitives that use any of the files, sorted. */
export function resourcesOf(files: readonly ManagedFile[]): readonly ResourceId[] {
  return [...new Set(files.flatMap(({ resources }) => resources))].sort();
}

/** Returns every version of every file. The current ones come first. */
export function allVersions({ current, previous, rollout }: ManagedFiles): readonly ManagedFile[] {
  return [...current, ...(rollout?.files ?? []), ...previous];
}

/**
 * Returns the paths as a list for a message, abbreviated if there are more than five. Messages must stay short when
 * hundreds of certificates change together.
 */
export function listPaths(paths: readonly string[], separator = ", "): string {
  return paths.length <= 5
    ? paths.join(separator)
    : `${paths.slice(0, 3).join(separator)} and ${paths.length - 3} more`;
}

/** Applies `change` to every version of every file. */
export function mapFiles(
  { current, previous, rollout, ...rest }: ManagedFiles,
  change: (file: ManagedFile) => ManagedFile,
): ManagedFiles {
  return {
    current: current.map(change),
    previous: previous.map(change),
    ...(rollout && { rollout: { ...rollout, files: rollout.files.map(change) } }),
    ...rest,
  };
}

// Templates: managed files with per-node values. The values belong to a version of the file, and not to the node's
// attributes, so that only root can change them and every change is validated in a rollout.

/** The placeholder for the node's name. */
const NODE_PLACEHOLDER = "node";
const KEY = /^(?:[^:\s]+:)?([A-Za-z_][\w-]*)$/;

/** Returns the template's values on one node, by placeholder. */
export function valuesOn({ values }: FileTemplate, node: NodeName): Values {
  const entries = Object.entries(values);
  const defaults = entries.filter(([key]) => !key.includes(":"));
  const own = entries.flatMap(([key, value]) =>
    key.startsWith(`${node}:`) ? [[key.slice(node.length + 1), value]] : [],
  );
  return Object.fromEntries([...defaults, ...own, [NODE_PLACEHOLDER, node]]);
}

/** Returns the names that have a value for other nodes, but not for this one. */
export function missingValues({ template }: FileData, node: NodeName): string[] {
  if (!template) return [];
  const names = Object.keys(template.values).map((key) => key.slice(key.indexOf(":") + 1));
  return names.filter((name) => !Object.hasOwn(valuesOn(template, node), name));
}

/** Returns the file as a host needs it: a template has only the values of `node`, by placeholder. */
export function forNode<File extends FileData>(file: File, node: NodeName): File {
  return file.template ? { ...file, template: { values: valuesOn(file.template, node) } } : file;
}

export function findTemplateError({ values }: FileTemplate): string | undefined {
  for (const [key, value] of Object.entries(values)) {
    const name = KEY.exec(key)?.[1];
    if (name === undefined)
      return `${quoteInput(key)} must be NAME or NODE:NAME, where NAME has letters, digits, _ and -`;
    if (name === NODE_PLACEHOLDER) return `{{${name}}} is the name of the node, and cannot be set`;
    if (/[\n\r\0]/.test(value)) return `the value of ${key} must be one line of text`;
  }
  return undefined;
}
