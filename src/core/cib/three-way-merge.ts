/**
 * Two changes of one configuration that were made at the same time, put together: each side's changes on top of what both began with.
 *
 * Never: one side undoes the other without a word. Where both changed the same thing differently, its path is named and nothing is put
 * together. Whether the whole makes sense is for validation.
 */
import { sameData } from "../model/deep-equal.js";
import type { Configuration } from "./configuration.js";
import type { Path } from "./path.js";

export type Reconciliation =
  | { readonly kind: "merged"; readonly configuration: Configuration }
  | { readonly kind: "conflict"; readonly paths: readonly Path[] };

export function reconcile(base: Configuration, ours: Configuration, theirs: Configuration): Reconciliation {
  const paths: Path[] = [];
  const configuration = merged(base, ours, theirs, [], paths) as Configuration;
  return paths.length > 0 ? { kind: "conflict", paths } : { kind: "merged", configuration };
}

/** Undefined stands for what is not there. */
function merged(base: unknown, ours: unknown, theirs: unknown, path: Path, conflicts: Path[]): unknown {
  if (sameData(ours, base) || sameData(ours, theirs)) return theirs;
  if (sameData(theirs, base)) return ours;
  if (isRecord(ours) && isRecord(theirs) && isRecord(base)) return mergedRecord(base, ours, theirs, path, conflicts);
  if (isNamed(ours) && isNamed(theirs) && isNamed(base)) return mergedList(base, ours, theirs, path, conflicts);
  conflicts.push(path);
  return ours;
}

type Fields = Readonly<Record<string, unknown>>;

function isRecord(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function mergedRecord(base: Fields, ours: Fields, theirs: Fields, path: Path, conflicts: Path[]): Fields {
  const names = new Set([...Object.keys(theirs), ...Object.keys(ours)]);
  const own = (fields: Fields, name: string) => (Object.hasOwn(fields, name) ? fields[name] : undefined);
  return Object.fromEntries(
    [...names].flatMap((name) => {
      const value = merged(own(base, name), own(ours, name), own(theirs, name), [...path, name], conflicts);
      return value === undefined ? [] : [[name, value]];
    }),
  );
}

interface Named {
  readonly id: string;
}

/** Resources, constraints, tags...: a list of objects that can be told apart. */
function isNamed(value: unknown): value is readonly Named[] {
  if (!Array.isArray(value)) return false;
  const ids = value.map((item) => (isRecord(item) ? item.id : undefined));
  return ids.every((id) => typeof id === "string" && id !== "") && new Set(ids).size === ids.length;
}

/** In the order of whoever changed it; what the other side has added follows. */
function mergedList(
  base: readonly Named[],
  ours: readonly Named[],
  theirs: readonly Named[],
  path: Path,
  conflicts: Path[],
): readonly Named[] {
  const ids = (list: readonly Named[]) => list.map(({ id }) => id);
  const [first, second] = keepsOrder(ids(theirs), ids(base)) ? [ours, theirs] : [theirs, ours];
  const fields = (list: readonly Named[]) => Object.fromEntries(list.map((item) => [item.id, item]));
  const all = mergedRecord(fields(base), fields(ours), fields(theirs), path, conflicts);
  return [...new Set([...ids(first), ...ids(second)])].flatMap((id) => (all[id] ? [all[id] as Named] : []));
}

function keepsOrder(ids: readonly string[], before: readonly string[]): boolean {
  const kept = ids.filter((id) => before.includes(id));
  const left = before.filter((id) => ids.includes(id));
  return kept.join("\n") === left.join("\n");
}
