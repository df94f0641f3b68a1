/** A member repeats its tests when the DC asks for fresh results. */

import type { Millis } from "../../model/duration.js";
import { sameViewId, type ViewId } from "../../model/view-id.js";
import { retest } from "./schedule.js";
import type { StepContext } from "./state.js";
import { setReadinessState } from "./writer.js";

/** A request repeats every test that has found a problem, but only this many others. */
const MAX_REQUESTED_TESTS = 50;
/** Ends before the DC answers the request, so that the change that follows avoids a node whose executor hangs. */
const FIRST_RESULT_MS: Millis = 4500;

export function handleTestRequest(context: StepContext, view: ViewId, number: number): void {
  const since = context.now.mono;
  retest(context, since, (_, { problem }, index) => problem !== undefined || index < MAX_REQUESTED_TESTS);
  const resultDue = Math.min(context.state.readiness.resultDue, since + FIRST_RESULT_MS);
  setReadinessState(context, { round: { view, number, since }, resultDue });
}

/** Returns the number of the round, once, when all its tests have finished. */
export function takeFinishedRound(context: StepContext, view: ViewId): number | undefined {
  const { round, tests } = context.state.readiness;
  if (!round) return undefined;
  if (Object.values(tests).some(({ running, due }) => running !== undefined || due <= round.since)) return undefined;
  setReadinessState(context, { round: undefined, resultDue: Infinity });
  return sameViewId(round.view, view) ? round.number : undefined;
}
