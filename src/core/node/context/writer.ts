/**
 * Creates the functions with which a subsystem writes its slice of the state.
 *
 * The types restrict each writer to one slice. The import rules (scripts/import-rules.cjs) allow only a subsystem's own
 * writer.ts to import this file, and only that subsystem to import its writer.ts.
 */

import { DRAFT, type Mutable } from "./draft.js";
import type { DcSlices, NodeSlices, SharedDcState, SharedState } from "./state.js";
import type { StepContext } from "./step-context.js";

export function nodeWriter<Name extends keyof NodeSlices>(name: Name) {
  const write = untrackedWriter(name);
  return (context: StepContext, changes: Partial<NodeSlices[Name]>): void => {
    context.hasChanged = true;
    write(context, changes);
  };
}

/** For bookkeeping that every heartbeat changes. It does not set `hasChanged`, so it causes no reconciliation pass. */
export function untrackedWriter<Name extends keyof NodeSlices>(name: Name) {
  return (context: StepContext, changes: Partial<NodeSlices[Name]>): void => {
    const slices: Mutable<NodeSlices> = context[DRAFT].state;
    slices[name] = { ...slices[name], ...changes };
  };
}

/** The returned function throws if this node is not the DC. */
export function dcWriter<Name extends keyof DcSlices>(name: Name) {
  return (context: StepContext, changes: Partial<DcSlices[Name]>): void => {
    context.hasChanged = true;
    const slices: Mutable<DcSlices> = context[DRAFT].dc;
    slices[name] = { ...slices[name], ...changes };
  };
}

/** For the shared fields that a subsystem owns. */
export function sharedWriter<Field extends keyof SharedState | "dc">() {
  return (context: StepContext, changes: Partial<Pick<StepContext["state"], Field>>): void => {
    context.hasChanged = true;
    Object.assign(context[DRAFT].state, changes);
  };
}

/** The returned function throws if this node is not the DC. */
export function sharedDcWriter<Field extends keyof SharedDcState>() {
  return (context: StepContext, changes: Partial<Pick<SharedDcState, Field>>): void => {
    context.hasChanged = true;
    Object.assign(context[DRAFT].dc, changes);
  };
}

/** Returns shared fields for assignment. Like `untrackedWriter`, it does not set `hasChanged`. */
export function untrackedSharedWriter<Field extends keyof SharedState>() {
  return (context: StepContext): Mutable<Pick<SharedState, Field>> => context[DRAFT].state;
}
