/** A member's side of the readiness protocol: reports its problems to the DC, and repeats its checks on request. */

import { NO_CONDITIONS } from "../../cib/health/conditions.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import { sameViewId, type ViewId } from "../../model/view-id.js";
import { currentQuorum } from "../context/queries.js";
import { ownCheckResults } from "../executor/checks.js";
import { ownAlertFailures } from "../journal/alerts.js";
import { showsCheckResults } from "./check-results.js";
import { recheck } from "./schedule.js";
import type { StepContext } from "./state.js";
import { setReadinessState } from "./writer.js";

const RESEND_MS: Millis = 10_000;
/** A request repeats every check that has found a problem, but only this many others. */
const MAX_REQUESTED_CHECKS = 50;
/** Ends before the DC answers the request, so that the change that follows avoids a node whose executor hangs. */
const FIRST_RESULT_MS: Millis = 4500;

/**
 * Sends this node's problems, check results and the findings of availability/ if the status shows others, or if the DC waits for
 * checks that have now finished.
 */
export function reportReadiness(context: StepContext): void {
  const { state, now, self } = context;
  // The quorum result arrives with the join's snapshot, which would overwrite an earlier report.
  const view = currentQuorum(state)?.view;
  if (!view) return;
  const { problems, sent } = state.readiness;
  const { findings: addresses } = state.availability;
  const round = takeFinishedRound(context, view);
  const status = state.status.nodes[self];
  const stored = status?.conditions ?? NO_CONDITIONS;
  const checks = ownCheckResults(state, stored.checks);
  const storedAlerts = stored.alerts ?? [];
  const alerts = ownAlertFailures(state, storedAlerts);
  const isSame =
    sent?.problems === problems &&
    sent.addresses === addresses &&
    deepEqual(sent.checks, checks) &&
    deepEqual(sent.alerts, alerts);
  const isSent = isSame && sameViewId(sent.view, view) && now.mono < sent.at + RESEND_MS;
  if (round === undefined) {
    // While a different report is in flight, the status is about to change.
    const isSuperseding = sent !== undefined && !isSame;
    const isStored =
      deepEqual(stored.readiness, problems) &&
      deepEqual(stored.addresses, addresses) &&
      deepEqual(storedAlerts, alerts);
    if (!isSuperseding && isStored && showsCheckResults(status, checks)) {
      if (sent) setReadinessState(context, { sent: undefined });
      return;
    }
    if (isSent) return;
  }
  setReadinessState(context, { sent: { problems, addresses, checks, alerts, view, at: now.mono } });
  context.send([view.node], {
    kind: "readiness",
    view,
    problems,
    addresses,
    checks,
    ...(alerts.length > 0 && { alerts }),
    round: round ?? 0,
  });
}

export function handleCheckRequest(context: StepContext, view: ViewId, number: number): void {
  const since = context.now.mono;
  recheck(context, since, (_, { problem }, index) => problem !== undefined || index < MAX_REQUESTED_CHECKS);
  const resultDue = Math.min(context.state.readiness.resultDue, since + FIRST_RESULT_MS);
  setReadinessState(context, { round: { view, number, since }, resultDue });
}

function takeFinishedRound(context: StepContext, view: ViewId): number | undefined {
  const { round, checks } = context.state.readiness;
  if (!round) return undefined;
  if (Object.values(checks).some(({ running, due }) => running !== undefined || due <= round.since)) return undefined;
  setReadinessState(context, { round: undefined, resultDue: Infinity });
  return sameViewId(round.view, view) ? round.number : undefined;
}
