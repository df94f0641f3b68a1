/** The rules of merge.ts for lists, options and operations. */
import { pick } from "../../model/records.js";
import type { AttributeSet, OperationConfig, Options, Values } from "../configuration.js";
import { effectiveValues, isPlain } from "../options/attribute-sets.js";
import { changeUnconditionalSets } from "../options/changes.js";
import { operationKey, ruleSetKey } from "./declarations.js";

/** All are sets of keys (declarations.ts). */
export interface Ownership {
  /** The keys that are deleted unless the new file declares them. */
  readonly previous: ReadonlySet<string>;
  /** The keys that other files declare. */
  readonly ofOtherFiles: ReadonlySet<string>;
  /** The keys that the new file has only by default. */
  readonly defaults: ReadonlySet<string>;
}

/** Adds the items of `current` that `wanted` lacks, each after its predecessor, so that an unchanged list keeps its order. */
export function interleave<T>(wanted: readonly T[], current: readonly T[], keyOf: (item: T) => string): T[] {
  const wantedKeys = new Set(wanted.map(keyOf));
  const leading: T[] = [];
  const followers = new Map<string, T[]>();
  let run = leading;
  for (const item of current) {
    const key = keyOf(item);
    if (wantedKeys.has(key)) run = followers.getOrInsert(key, []);
    else run.push(item);
  }
  // Several operations can have one key. Only the first takes the followers.
  return [...leading, ...wanted.flatMap((item) => [item, ...(followers.get(keyOf(item))?.splice(0) ?? [])])];
}

/** Merges objects that are owned as a whole. */
export function mergeList<T>(
  { previous }: Ownership,
  wanted: readonly T[],
  current: readonly T[],
  keyOf: (item: T) => string,
): T[] {
  const wantedKeys = new Set(wanted.map(keyOf));
  const remaining = current.filter((item) => wantedKeys.has(keyOf(item)) || !previous.has(keyOf(item)));
  return interleave(wanted, remaining, keyOf);
}

function mergeValues({ previous, defaults }: Ownership, owner: string, wanted: Values, current: Values): Values {
  const kept = Object.keys(current).filter((name) => {
    const key = `${owner}/${name}`;
    return !previous.has(key) && (!Object.hasOwn(wanted, name) || defaults.has(key));
  });
  return { ...wanted, ...pick(current, ...kept) };
}

/** Returns the file's options (`wanted`) merged into the cluster's (`current`). `owner` is the key of the options. */
export function mergeOptions(
  ownership: Ownership,
  owner: string,
  wanted: Options = [],
  current: Options = [],
): Options {
  const currentValues = effectiveValues(current);
  const set = mergeValues(ownership, owner, effectiveValues(wanted), currentValues);
  const remove = Object.keys(currentValues).filter((name) => !Object.hasOwn(set, name));
  // A file with bare values says nothing about sets, so the cluster's stay.
  const keepsSets = isPlain(wanted);
  const keyOf = (each: AttributeSet) => (each.rule ? ruleSetKey(owner, each) : `${owner}/sets/${each.id}`);
  const sets = mergeList(
    ownership,
    keepsSets ? [] : wanted,
    current.filter(({ id, rule }) => keepsSets || rule || id !== ""),
    keyOf,
  );
  const wasEmpty = ({ id }: AttributeSet) => sets.some((each) => each.id === id && isEmpty(each));
  return changeUnconditionalSets(sets, { set, remove }).filter((each) => !isEmpty(each) || wasEmpty(each));
}

function isEmpty({ values }: AttributeSet): boolean {
  return Object.keys(values).length === 0;
}

/**
 * Returns the file's operations (`wanted`) merged into the cluster's (`current`). `resource` is the key of the
 * primitive.
 */
export function mergeOperations(
  ownership: Ownership,
  resource: string,
  wanted: readonly OperationConfig[],
  current: readonly OperationConfig[],
): OperationConfig[] {
  const keyOf = (operation: OperationConfig) => operationKey(resource, operation);
  const merged = wanted.map((operation) => {
    const key = keyOf(operation);
    const alike = current.filter((each) => keyOf(each) === key);
    const old = alike.find(({ interval }) => interval === operation.interval) ?? alike[0];
    if (!old) return operation;
    if (ownership.defaults.has(key) && !ownership.previous.has(key)) return old;
    return { ...operation, options: mergeValues(ownership, key, operation.options, old.options) };
  });
  return mergeList(ownership, merged, current, keyOf);
}
