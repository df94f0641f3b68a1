/** Builds single resources and constraints of a set-up. A resource that exists keeps all that no option controls. */

import type { AgentName, Clone, Options, Primitive, Values } from "../../core/cib/configuration.js";
import { effectiveValues } from "../../core/cib/options/attribute-sets.js";
import { changeOptions } from "../../core/cib/options/changes.js";
import type { SetupOwner } from "../../core/cib/setups/setup-owner.js";
import { type StoredSetup, withSetupOwner } from "../../core/cib/setups/setups.js";
import { INFINITY } from "../../core/model/score.js";
import { defined } from "../common/defined.js";

/** A set-up as far as it is needed to build a resource. `stored` is absent for a new one. */
export interface Owner extends SetupOwner {
  readonly stored?: StoredSetup | undefined;
}

export function newPrimitive(owner: Owner, id: string, agent: AgentName, initial: Partial<Primitive>): Primitive {
  return withSetupOwner({ kind: "primitive", id, agent, params: [], meta: [], operations: [], ...initial }, owner);
}

/** Returns the set-up's clone of `child`. A new one gets `id` and `meta`. */
export function buildClone(
  owner: Owner,
  id: string,
  child: Primitive,
  meta: Options = [],
): Clone & { child: Primitive } {
  const clone = owner.stored?.resources.find(
    (each): each is Clone => each.kind === "clone" && each.child.id === child.id,
  );
  return clone ? { ...clone, child } : withSetupOwner({ kind: "clone", id, meta, child }, owner);
}

export function colocation(id: string, resource: string, primary: string) {
  return { kind: "colocation", id, score: INFINITY, resource, with: primary } as const;
}

/** Returns a constraint that starts `first` before `then`. A mandatory order also stops `then` before `first`. */
export function startOrder(id: string, first: string, then: string, orderKind: "Mandatory" | "Optional") {
  const symmetrical = orderKind === "Mandatory";
  return { kind: "order", id, orderKind, first, firstAction: "start", then, thenAction: "start", symmetrical } as const;
}

/**
 * Returns the options with the changes applied. An undefined value removes the name. A value that does not change keeps
 * the rules that override it.
 */
export function withValues(options: Options, changes: Readonly<Record<string, string | undefined>>): Options {
  const current = effectiveValues(options);
  const changed = Object.entries(changes).filter(([name, value]) => current[name] !== value);
  const remove = changed.flatMap(([name, value]) => (value === undefined ? name : []));
  return changeOptions(options, { set: defined(Object.fromEntries(changed)) as Values, remove });
}
