/**
 * Creates the functions with which a subsystem writes its slice of the state.
 *
 * The types restrict each writer to one slice. The import rules (scripts/import-rules.cjs) allow only a subsystem's own
 * writer.ts to import this file, and only that subsystem to import its writer.ts.
 */

import { DRAFT, type Mutable } from "./draft.js";
import type { DcState, NodeState } from "./state.js";
import type { StepContext } from "./step-context.js";

/** Rejects the fields of other slices even where excess property checks do not apply, as in a spread. */
type SliceChanges<Slice, State> = Partial<Slice> & { readonly [Field in Exclude<keyof State, keyof Slice>]?: never };

export function nodeWriter<Slice extends Partial<NodeState>>() {
  return (context: StepContext, changes: SliceChanges<Slice, NodeState>): void => {
    context.hasChanged = true;
    Object.assign(context[DRAFT].state, changes);
  };
}

/** The returned function throws if this node is not the DC. */
export function dcWriter<Slice extends Partial<DcState>>() {
  return (context: StepContext, changes: SliceChanges<Slice, DcState>): void => {
    context.hasChanged = true;
    Object.assign(context[DRAFT].dc, changes);
  };
}

/**
 * For bookkeeping that every heartbeat changes. An assignment to the returned slice does not set `hasChanged`, so it
 * does not cause a reconciliation pass.
 */
export function untrackedWriter<Slice extends Partial<NodeState>>() {
  return (context: StepContext): Mutable<Pick<NodeState, keyof Slice & keyof NodeState>> => context[DRAFT].state;
}
