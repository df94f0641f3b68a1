/**
 * Changes many set-ups of one configuration, in a time that is proportional to their number. Each change runs on an
 * *excerpt*, which has the set-up's own resources and constraints, and the others that they could affect or conflict with.
 */

import { type Configuration, type Constraint, descendantsOf, type Resource } from "../../core/cib/configuration.js";
import { constraintReferences } from "../../core/cib/editing/references.js";
import { attributesReadBy, listChecks } from "../../core/cib/health/checks.js";
import { addressesOf, preferenceId, setupOf } from "../../core/cib/setups/setups.js";
import { applySetup, removeSetup, type SetupPlan, unitOf } from "./configuration.js";
import { vipId } from "./objects.js";
import type { Setup } from "./options.js";

export class SetupSeries {
  private readonly resources: IndexedList<Resource>;
  private readonly constraints: IndexedList<Constraint>;
  /** Only its other sections are current. */
  private rest: Configuration;

  constructor(initial: Configuration) {
    this.resources = new IndexedList(initial.resources, resourceKeys);
    this.constraints = new IndexedList(initial.constraints, constraintKeys);
    this.rest = initial;
  }

  /** Acts like `applySetup`, but the plan's configuration is an excerpt. Changes nothing if it throws. */
  apply(setup: Setup): SetupPlan {
    return this.change(setup.name, (excerpt) => applySetup(excerpt, setup));
  }

  /** Acts like `removeSetup`. Changes nothing if it throws. */
  remove(name: string): void {
    this.change(name, (excerpt) => ({ configuration: removeSetup(excerpt, name) }));
  }

  result(): Configuration {
    return { ...this.rest, resources: this.resources.all(), constraints: this.constraints.all() };
  }

  private change<T extends { configuration: Configuration }>(name: string, edit: (excerpt: Configuration) => T): T {
    const stored = { ...this.rest, resources: this.resources.find([name]), constraints: [] };
    const keys = [name, vipId(name, 4), vipId(name, 6), preferenceId(name), ...ownKeys(stored, name)];
    const first = this.excerpt(keys);
    const trial = edit(first);
    // The new ids and addresses are known only now. If other objects have them, the change must see those too.
    const added = trial.configuration.constraints.filter((each) => !first.constraints.includes(each));
    const excerpt = this.excerpt([...keys, ...ownKeys(trial.configuration, name)], added);
    const outcome = countObjects(excerpt) === countObjects(first) ? trial : edit(excerpt);
    this.rest = outcome.configuration;
    this.resources.replace(excerpt.resources, this.rest.resources, (each) => setupOf(each)?.name === name);
    this.constraints.replace(excerpt.constraints, this.rest.constraints);
    return outcome;
  }

  /** Returns the objects with these keys or the ids of the `added` constraints, and the resources that any of them name. */
  private excerpt(keys: readonly string[], added: readonly Constraint[] = []): Configuration {
    const constraints = this.constraints.find([...keys, ...added.map(({ id }) => id)]);
    const named = [...constraints, ...added].flatMap(constraintReferences);
    const indirect = [...(this.rest.tags ?? []), ...(this.rest.templates ?? [])];
    const mayNameAny =
      constraints.some((each) => each.kind === "location-rule" && each.of.kind === "pattern") ||
      indirect.some(({ id }) => named.includes(id));
    const resources = mayNameAny ? this.resources.all() : this.resources.find([...keys, ...named]);
    return { ...this.rest, resources, constraints };
  }
}

function countObjects({ resources, constraints }: Configuration): number {
  return resources.length + constraints.length;
}

/** Returns the keys of the set-up's resources, and the attributes of its checks. */
function ownKeys(configuration: Configuration, name: string): string[] {
  const resources = configuration.resources.filter((top) => resourceKeys(top).includes(name));
  const attributes = listChecks({ ...configuration, resources }).flatMap(({ attribute }) => attribute ?? []);
  return [...resources.flatMap(resourceKeys), ...attributes];
}

/** Keys of different kinds can be equal. That only makes an excerpt larger. */
function resourceKeys(top: Resource): string[] {
  return [top, ...descendantsOf(top)]
    .flatMap((each) => [each.id, setupOf(each)?.name, unitOf(each), ...addressesOf(each)])
    .filter((key) => key !== undefined);
}

function constraintKeys(constraint: Constraint): string[] {
  return [constraint.id, ...constraintReferences(constraint), ...attributesReadBy(constraint)];
}

/** A list whose items are found by keys. It keeps items with the same id, because validation must report them. */
class IndexedList<T extends { readonly id: string }> {
  private readonly ranks = new Map<T, number>();
  private readonly byKey = new Map<string, Set<T>>();
  private nextRank = 0;

  constructor(
    items: readonly T[],
    private readonly keysOf: (item: T) => readonly string[],
  ) {
    for (const item of items) this.add(item, this.nextRank++);
  }

  all(): T[] {
    return this.inOrder(this.ranks.keys());
  }

  find(keys: readonly string[]): T[] {
    return this.inOrder(new Set(keys.flatMap((key) => [...(this.byKey.get(key) ?? [])])));
  }

  /** An item keeps the place of its id. A new one goes last, unless it and an old one `belongTogether`. */
  replace(old: readonly T[], updated: readonly T[], belongTogether: (item: T) => boolean = () => false): void {
    const places = new Map(old.map((item) => [item.id, this.ranks.get(item)]));
    const firstPlace = updated.map((item) => (belongTogether(item) ? places.get(item.id) : undefined)).find(isDefined);
    let beside = firstPlace === undefined ? undefined : firstPlace - 0.25;
    for (const item of updated) {
      const place = this.ranks.get(item) ?? places.get(item.id);
      if (belongTogether(item) && place !== undefined) beside = place + 0.25;
      this.add(item, place ?? (belongTogether(item) ? beside : undefined) ?? this.nextRank++);
    }
    for (const item of new Set(old).difference(new Set(updated))) {
      this.ranks.delete(item);
      for (const key of this.keysOf(item)) this.byKey.get(key)?.delete(item);
    }
  }

  private add(item: T, rank: number): void {
    this.ranks.set(item, rank);
    for (const key of this.keysOf(item)) this.byKey.getOrInsertComputed(key, () => new Set()).add(item);
  }

  private inOrder(items: Iterable<T>): T[] {
    return [...items].sort((a, b) => (this.ranks.get(a) ?? 0) - (this.ranks.get(b) ?? 0));
  }
}

const isDefined = (value: unknown): boolean => value !== undefined;
