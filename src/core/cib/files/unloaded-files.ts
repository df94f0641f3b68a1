/**
 * The files that have changed on a node since its proxy loaded them. The proxy's monitor reports them in a node
 * attribute, and a rollout asks for them before each reload. See docs/internals/managed-files.md#unloaded-changes.
 */
import { unlessThrown } from "../../model/invariant.js";
import type { ResourceId } from "../../model/names.js";
import type { Values } from "../configuration.js";

const PREFIX = "unloaded-files.";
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
  | { readonly kind: "known"; readonly loaded: readonly string[]; readonly changes: readonly UnloadedChange[] };

export interface UnloadedReport {
  /** Of all the proxy's files together, as they are on disk. */
  readonly validity: (typeof VALIDITIES)[number];
  readonly paths: readonly string[];
}

/**
 * Returns the changes of unmanaged files that a rollout must not load. A certificate is exempt, because another program
 * renews it so that it gets loaded.
 */
export function unmanagedChanges(state: LoadState, managed: readonly string[]): UnloadedChange[] {
  if (state.kind !== "known") return [];
  return state.changes.filter(({ path, kind, type }) => {
    const isRenewal = type === "certificate" && kind !== "removed";
    return !managed.includes(path) && !isRenewal && kind !== "missing";
  });
}

export function unloadedAttributeName(proxy: ResourceId): string {
  return PREFIX + proxy;
}

/** Returns the value of the attribute, which names only the first paths. */
export function formatUnloaded({ validity, paths }: UnloadedReport): string {
  return [validity, ...paths.slice(0, MAX_REPORTED_PATHS).map(encodeURI)].join(" ");
}

/** Returns the reports in a node's attributes, except malformed ones. */
export function unloadedReports(attributes: Values): (UnloadedReport & { readonly proxy: ResourceId })[] {
  return Object.keys(attributes)
    .filter((name) => name.startsWith(PREFIX))
    .flatMap((name) => {
      const [first, ...words] = (attributes[name] ?? "").split(" ");
      const validity = VALIDITIES.find((each) => each === first);
      const paths = unlessThrown(() => words.map(decodeURI));
      return validity && paths?.length ? [{ proxy: name.slice(PREFIX.length), validity, paths }] : [];
    });
}
