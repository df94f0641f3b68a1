/**
 * The definitions that a change has removed and that later stops still need. They are derived from two revisions
 * (resources/scheduler/deletions.ts). They omit the parameters, because each node remembers those itself.
 */

import { type Name, primitiveId, type ResourceId } from "../../model/names.js";

export interface Deletion {
  readonly primitives: readonly DeletedPrimitive[];
  /** The orders that the change has removed, whether or not it has deleted their resources. */
  readonly orders: readonly StopOrder[];
}

export interface DeletedPrimitive {
  readonly id: ResourceId;
  /** The clone that it was part of. */
  readonly clone?: { readonly id: ResourceId; readonly notify: boolean; readonly promotable: boolean };
  /** The options, as written, of the operations that it may still need. */
  readonly operations: readonly { readonly name: Name; readonly timeout?: Name; readonly onFail?: Name }[];
}

/** The action of `then` waits for that of `first`. */
export interface StopOrder {
  /** The id of the group or constraint. */
  readonly id: Name;
  readonly first: StopOrderSide;
  readonly then: StopOrderSide;
  readonly mandatory: boolean;
}

export interface StopOrderSide {
  readonly primitives: readonly ResourceId[];
  readonly action: "stop" | "demote";
}

/** Returns the last definition of a deleted primitive or clone instance. `deletions` are ordered newest first. */
export function findDeletedPrimitive(
  deletions: readonly Deletion[] | undefined,
  resource: ResourceId,
): DeletedPrimitive | undefined {
  const id = primitiveId(resource);
  for (const { primitives } of deletions ?? []) {
    const found = primitives.find((each) => each.id === id);
    if (found) return found;
  }
  return undefined;
}

/** Returns the ids of the primitives that the deletion concerns, possibly more than once. */
export function affectedPrimitives({ primitives, orders }: Deletion): readonly ResourceId[] {
  const ordered = orders.flatMap(({ first, then }) => [...first.primitives, ...then.primitives]);
  return [...primitives.map(({ id }) => id), ...ordered];
}
