/**
 * The files that have changed on a node since its proxy loaded them. The proxy's monitor reports them in a node
 * attribute, and a rollout asks for them before each reload. See docs/internals/managed-files.md#unloaded-changes.
 */

import { unlessThrown } from "../../model/invariant.js";
import type { ResourceId } from "../../model/names.js";
import { mapValues, memoize } from "../../model/records.js";
import { shellQuote } from "../../model/shell.js";
import type { Values } from "../configuration.js";
import { listPaths, type ManagedFile } from "./managed-files.js";

const PREFIX = "unloaded-files.";
/** Precedes a path in the attribute. Paths are absolute, so none begins with it. */
const DELETED = "-";
const MAX_REPORTED_PATHS = 20;
const VALIDITIES = ["valid", "invalid", "not-validated"] as const;

export interface UnloadedChange {
  readonly path: string;
  /**
   * `added` and `removed` concern a directory that the proxy includes. A `missing` file was named by the configuration,
   * which is invalid if it still does so.
   */
  readonly kind: "changed" | "added" | "removed" | "missing";
  readonly type: "configuration" | "certificate" | "data";
  /** The path of a copy of the content that the proxy has loaded. Absent if there is none. */
  readonly loadedCopy?: string;
}

/** What a resource has loaded on this node. It is `unknown` for every running resource except Quorate's own proxies. */
export type LoadState =
  | { readonly kind: "stopped" | "unknown" }
  /** `loaded` are the paths whose present content the proxy has loaded. */
  | {
      readonly kind: "known";
      readonly loaded: readonly string[];
      readonly changes: readonly UnloadedChange[];
      /** Another user can change one of the files, and so may have chosen the paths of `changes`. */
      readonly isExposed?: boolean;
    };

export interface ReaderState {
  readonly resource: ResourceId;
  /** The word for the resource in an advised command, if that is not its id. */
  readonly name?: string | undefined;
  readonly state: LoadState;
}

export interface UnloadedReport {
  /** Of all the proxy's files together, as they are on disk. */
  readonly validity: (typeof VALIDITIES)[number];
  /** Empty in the public view. */
  readonly paths: readonly string[];
  /** Those of `paths` that no longer exist. */
  readonly deleted: readonly string[];
}

/**
 * Returns the changes of unmanaged files that a rollout must not load. A changed certificate is exempt, because another
 * program renews it so that it gets loaded. An added one is not: a stray copy can take the place of a site's certificate.
 */
export function unmanagedChanges(state: LoadState, managed: readonly string[]): UnloadedChange[] {
  if (state.kind !== "known") return [];
  const managedPaths = new Set(managed);
  return state.changes.filter(({ path, kind, type }) => {
    const isRenewal = type === "certificate" && (kind === "changed" || path.endsWith(".ocsp"));
    return !managedPaths.has(path) && !isRenewal && kind !== "missing";
  });
}

export function isDeletion({ kind }: UnloadedChange): boolean {
  return kind === "removed" || kind === "missing";
}

/** A rollout looks up each of its paths. */
const indexOf = memoize((state: LoadState) => ({
  loaded: new Set(state.kind === "known" ? state.loaded : []),
  changes: Map.groupBy(state.kind === "known" ? state.changes : [], ({ path }) => path),
}));

/** Returns the unloaded change of a path, if any of the resources reports one. */
export function findChange(readers: readonly ReaderState[], path: string): UnloadedChange | undefined {
  return readers.flatMap(({ state }) => indexOf(state).changes.get(path) ?? [])[0];
}

/** Returns whether any of the resources has loaded the present content of the path. */
export function isLoaded(readers: readonly ReaderState[], path: string): boolean {
  return readers.some(({ state }) => indexOf(state).loaded.has(path));
}

/** Returns whether an edit of the managed file, if it has one, is new to the resources. A loaded edit must stay loaded. */
export function isUnloadedEdit({ path, resources }: ManagedFile, readers: readonly ReaderState[]): boolean {
  if (isLoaded(readers, path)) return false;
  return findChange(readers, path) !== undefined || readers.some(({ resource }) => resources.includes(resource));
}

/**
 * Returns why a node must reject a rollout, or undefined. `managed` includes the candidates. `edited` are the other
 * managed files that have an unloaded edit.
 */
export function findEditObstacle(
  readers: readonly ReaderState[],
  managed: readonly string[],
  edited: readonly ManagedFile[],
): string | undefined {
  for (const reader of readers) {
    const { resource, state } = reader;
    const unmanaged = unmanagedChanges(state, managed);
    if (unmanaged.length > 0) return describeUnmanaged(reader, unmanaged);
    // To set the edit aside could take it out of service.
    const unclear = edited.filter(({ resources }) => resources.includes(resource)).map(({ path }) => path);
    if (state.kind === "unknown" && unclear.length > 0)
      return `a reload of ${resource} would also load the edit of ${listPaths(unclear)}: push the edit on that node, or undo it with \`crm file restore\`, and name all edited files in one command`;
  }
  return undefined;
}

/** Returns the message for changed files that are not managed. */
export function describeUnmanaged(
  { resource, name = resource }: Pick<ReaderState, "resource" | "name">,
  changes: readonly UnloadedChange[],
): string {
  const paths = changes.map(({ path }) => path);
  // A file that no longer exists cannot be added.
  const rollout = changes.every(isDeletion)
    ? ""
    : ` roll it out with \`crm file add PATH --resource ${shellQuote(name)}\` on that node,`;
  const ways = `undo the change,${rollout} or load it without a rollback with \`crm resource reload ${shellQuote(name)}\``;
  return `a reload of ${resource} would also load a change of the unmanaged ${listPaths(paths)}: ${ways}`;
}

export function unloadedAttributeName(proxy: ResourceId): string {
  return PREFIX + proxy;
}

/** Returns the value of the attribute, which names only the first paths. */
export function formatUnloaded({ validity, paths, deleted }: UnloadedReport): string {
  const words = paths
    .slice(0, MAX_REPORTED_PATHS)
    .map((path) => (deleted.includes(path) ? DELETED : "") + encodeURI(path));
  return [validity, ...words].join(" ");
}

/** Returns the attributes with only the validity of each report. The names in a proxy's directories may be private. */
export function withoutUnloadedPaths(attributes: Values): Values {
  return mapValues(attributes, (value, name) => (name.startsWith(PREFIX) ? value.replace(/ .*/s, "") : value));
}

/** Returns the reports in a node's attributes, except malformed ones. */
export function unloadedReports(attributes: Values): (UnloadedReport & { readonly proxy: ResourceId })[] {
  return Object.keys(attributes)
    .filter((name) => name.startsWith(PREFIX))
    .flatMap((name) => {
      const [first, ...words] = (attributes[name] ?? "").split(" ");
      const validity = VALIDITIES.find((each) => each === first);
      const marked = unlessThrown(() => words.map(decodeURI));
      if (!validity || !marked) return [];
      const paths = marked.map((each) => (each.startsWith(DELETED) ? each.slice(DELETED.length) : each));
      const deleted = paths.filter((path) => marked.includes(DELETED + path));
      return [{ proxy: name.slice(PREFIX.length), validity, paths, deleted }];
    });
}
