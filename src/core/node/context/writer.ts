/**
 * Creates the functions with which a subsystem writes its slice of the state.
 *
 * The types restrict each writer to one slice. The import rules (scripts/import-rules.cjs) allow only a subsystem's own
 * writer.ts to import this file, and only that subsystem to import its writer.ts.
 */

import { DRAFT, type Mutable } from "./draft.js";
import type { DcSlice, SharedDcState, SharedState, Slice } from "./state.js";
import type { Context } from "./step-context.js";

export function nodeWriter<Name extends string, Fields>(name: Name) {
  return (context: Context<SharedState & Slice<Name, Fields>>, changes: Partial<Fields>): void => {
    context.hasChanged = true;
    replaceSlice(context[DRAFT].state, name, changes);
  };
}

/**
 * Returns a function that updates a subsystem's state without setting `hasChanged`, so it causes no reconciliation
 * pass. Use it for bookkeeping that every heartbeat changes.
 */
export function untrackedWriter<Name extends string, Fields>(name: Name) {
  return (context: Context<SharedState & Slice<Name, Fields>>, changes: Partial<Fields>): void => {
    replaceSlice(context[DRAFT].state, name, changes);
  };
}

/** Returns a function that updates a subsystem's DC state. That function throws if this node is not the DC. */
export function dcWriter<Name extends string, Fields>(name: Name) {
  return (context: Context<SharedState & DcSlice<Name, Fields>>, changes: Partial<Fields>): void => {
    context.hasChanged = true;
    replaceSlice(context[DRAFT].dc, name, changes);
  };
}

function replaceSlice(draft: object, name: string, changes: object): void {
  const slices = draft as Record<string, object>;
  slices[name] = { ...slices[name], ...changes };
}

/** Returns a function that updates the shared fields that a subsystem owns. */
export function sharedWriter<Field extends keyof SharedState>() {
  return (context: Context, changes: Partial<Pick<SharedState, Field>>): void => {
    context.hasChanged = true;
    Object.assign(context[DRAFT].state, changes);
  };
}

/** Returns a function that updates shared fields of the DC's state. That function throws if this node is not the DC. */
export function sharedDcWriter<Field extends keyof SharedDcState>() {
  return (context: Context, changes: Partial<Pick<SharedDcState, Field>>): void => {
    context.hasChanged = true;
    Object.assign(context[DRAFT].dc, changes);
  };
}

/** Returns shared fields for assignment. Like `untrackedWriter`, it does not set `hasChanged`. */
export function untrackedSharedWriter<Field extends keyof SharedState>() {
  return (context: Context): Mutable<Pick<SharedState, Field>> => context[DRAFT].state;
}
