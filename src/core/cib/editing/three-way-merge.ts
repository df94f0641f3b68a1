/**
 * Three-way merge of two concurrent changes to the same base configuration. The caller validates the result.
 *
 * Never: one side silently overwrites the other. If both changed the same value differently, the merge fails and
 * reports the conflicting paths.
 */
import { deepEqual } from "../../model/deep-equal.js";
import { getOwn, isRecord } from "../../model/records.js";
import type { Configuration, Options, Values } from "../configuration.js";
import { formatServerStates, parseServerStates, SERVER_STATES, type ServerOverride } from "../health/server-states.js";
import { effectiveValues, isPlain, optionsOf } from "../options/attribute-sets.js";
import type { Path } from "../path.js";

export type MergeResult =
  | { readonly kind: "merged"; readonly configuration: Configuration }
  | { readonly kind: "conflict"; readonly paths: readonly Path[] };

export function threeWayMerge(base: Configuration, ours: Configuration, theirs: Configuration): MergeResult {
  const { merged, conflicts } = mergeRecords(base, ours, theirs);
  return conflicts.length > 0 ? { kind: "conflict", paths: conflicts } : { kind: "merged", configuration: merged };
}

/**
 * Returns the merged configuration and the paths of the conflicts. Unlike `threeWayMerge`, it has a result even if
 * there are conflicts, with our values at those paths.
 */
export function mergeRecords<T extends Configuration>(base: T, ours: T, theirs: T) {
  const conflicts: Path[] = [];
  return { merged: mergeValue(base, ours, theirs, [], conflicts) as T, conflicts };
}

/** Merges one value. Undefined represents an absent value. */
function mergeValue(base: unknown, ours: unknown, theirs: unknown, path: Path, conflicts: Path[]): unknown {
  if (deepEqual(ours, base) || deepEqual(ours, theirs)) return theirs;
  if (deepEqual(theirs, base)) return ours;
  if (isRecord(ours) && isRecord(theirs) && isRecord(base)) return mergeRecord(base, ours, theirs, path, conflicts);
  if (isPlainOptions(ours) && isPlainOptions(theirs) && isPlainOptions(base))
    return optionsOf(
      mergeRecord(effectiveValues(base), effectiveValues(ours), effectiveValues(theirs), path, conflicts) as Values,
    );
  if (hasUniqueIds(ours) && hasUniqueIds(theirs) && hasUniqueIds(base))
    return mergeList(base, ours, theirs, path, conflicts);
  if (path.at(-1) === SERVER_STATES) return mergeServerStates([base, ours, theirs], path, conflicts);
  conflicts.push(path);
  return ours;
}

/**
 * Returns the server states merged server by server, or undefined if none remain. The parameter is one string, but `crm
 * backend` changes one server at a time.
 */
function mergeServerStates(sides: readonly unknown[], path: Path, conflicts: Path[]): string | undefined {
  const [base = {}, ours = {}, theirs = {}] = sides.map((text) =>
    Object.fromEntries(parseServerStates(typeof text === "string" ? text : "")),
  );
  const merged = mergeRecord(base, ours, theirs, path, conflicts) as Readonly<Record<string, ServerOverride>>;
  return formatServerStates(new Map(Object.entries(merged))) || undefined;
}

type PlainObject = Readonly<Record<string, unknown>>;

function mergeRecord(
  base: PlainObject,
  ours: PlainObject,
  theirs: PlainObject,
  path: Path,
  conflicts: Path[],
): PlainObject {
  const names = new Set([...Object.keys(theirs), ...Object.keys(ours)]);
  return Object.fromEntries(
    [...names].flatMap((name) => {
      const value = mergeValue(
        getOwn(base, name),
        getOwn(ours, name),
        getOwn(theirs, name),
        [...path, name],
        conflicts,
      );
      return value === undefined ? [] : [[name, value]];
    }),
  );
}

function isPlainOptions(value: unknown): value is Options {
  return Array.isArray(value) && value.every((item) => isRecord(item) && isRecord(item.values)) && isPlain(value);
}

interface WithId {
  readonly id: string;
}

/** Returns whether the value is a list of objects with unique ids, such as resources or constraints. */
function hasUniqueIds(value: unknown): value is readonly WithId[] {
  if (!Array.isArray(value)) return false;
  const ids = value.map((item) => (isRecord(item) ? item.id : undefined));
  return ids.every((id) => typeof id === "string" && id !== "") && new Set(ids).size === ids.length;
}

/** Merges by id. The side that reordered the list determines the order; the other side's additions are appended. */
function mergeList(
  base: readonly WithId[],
  ours: readonly WithId[],
  theirs: readonly WithId[],
  path: Path,
  conflicts: Path[],
): readonly WithId[] {
  const ids = (list: readonly WithId[]) => list.map(({ id }) => id);
  const [leadingSide, trailingSide] = keepsOrder(ids(theirs), ids(base)) ? [ours, theirs] : [theirs, ours];
  const indexById = (list: readonly WithId[]) => Object.fromEntries(list.map((item) => [item.id, item]));
  const mergedById = mergeRecord(indexById(base), indexById(ours), indexById(theirs), path, conflicts);
  return [...new Set([...ids(leadingSide), ...ids(trailingSide)])].flatMap((id) =>
    mergedById[id] ? [mergedById[id] as WithId] : [],
  );
}

function keepsOrder(ids: readonly string[], baseIds: readonly string[]): boolean {
  const newIds = new Set(ids);
  const oldIds = new Set(baseIds);
  const newOrder = ids.filter((id) => oldIds.has(id));
  const oldOrder = baseIds.filter((id) => newIds.has(id));
  return newOrder.join("\n") === oldOrder.join("\n");
}
