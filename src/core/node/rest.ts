/**
 * Makes a step cheap if the node only exchanges heartbeats, which is what it does nearly all the time.
 *
 * A node is at rest once all hooks have run and changed nothing. Its steps then run only the hooks of the subsystems
 * that poll, for example to renew a lease or to feed the watchdog. Any change, and any deadline other than that of
 * membership, ends the rest. Writes and effects that are "untracked" do not count as changes.
 *
 * Never: a skipped hook had something to do. The simulator checks this in sim/checks/skipped-hooks.ts.
 */

import { onlyTimersChanged } from "../cluster/membership/membership.js";
import { hooks, type NodeState, type StepContext } from "./subsystems.js";
import { untrackedLoopState } from "./writer.js";

const POLLS = hooks("polls");
const DEADLINES = hooks("deadline");

/** A subsystem that fails to announce a wait is late by at most this many token timeouts. */
const MAX_REST_TOKENS = 10;

/** Returns whether the input of this step leaves the node at rest. */
export function mayGoOnResting(context: StepContext, before: NodeState): boolean {
  const { state, now } = context;
  return (
    state.rest !== undefined &&
    now.mono < Math.min(state.rest.dueAt, state.rest.endsAt) &&
    !context.hasChanged &&
    context.entries.length + context.evictions.length + context.persistedEpochs.length === 0 &&
    onlyTimersChanged(before.membership, state.membership)
  );
}

export function endRest(context: StepContext): void {
  untrackedLoopState(context).rest = undefined;
}

/** Returns whether the hooks of the subsystem with this bit need not run. */
export function isSkipped({ rest }: NodeState, bit: number): boolean {
  return rest !== undefined && (rest.skipped & bit) !== 0;
}

/** Begins, continues or ends the rest after a step's last hook. Returns the earliest deadline of the subsystems. */
export function planRest(context: StepContext): number {
  const { state, now } = context;
  if (context.hasChanged || !state.settled) {
    endRest(context);
    return earliestDeadline(context, ~0);
  }
  const skipped = state.rest?.skipped ?? POLLS.reduce((set, { bit, run }) => (run(state) ? set & ~bit : set), ~0);
  const skippedDueAt = state.rest?.skippedDueAt ?? earliestDeadline(context, skipped);
  const dueAt = Math.min(skippedDueAt, earliestDeadline(context, ~skipped));
  const endsAt = state.rest?.endsAt ?? now.mono + MAX_REST_TOKENS * state.settings.tokenMs;
  untrackedLoopState(context).rest = { skipped, skippedDueAt, dueAt, endsAt };
  return dueAt;
}

/** Returns the earliest deadline of the subsystems that have a bit in `included`. */
function earliestDeadline({ state, now }: StepContext, included: number): number {
  let earliest = Infinity;
  for (const { bit, run } of DEADLINES) if (included & bit) earliest = Math.min(earliest, run(state, now.mono));
  return earliest;
}
