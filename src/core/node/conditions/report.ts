/** A member reports its conditions to the DC, until the status shows them. */

import { NO_CONDITIONS } from "../../cib/health/conditions.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import { areIdentical } from "../../model/records.js";
import { sameViewId } from "../../model/view-id.js";
import { currentQuorum } from "../context/queries.js";
import { ownCheckResults } from "../executor/checks.js";
import { ownAlertFailures } from "../journal/alerts.js";
import { isTestingAccess } from "../providers/addresses.js";
import { takeFinishedRound } from "../readiness/rounds.js";
import { showsCheckResults, storableResults } from "./check-results.js";
import type { StepContext } from "./state.js";
import { setConditionsState } from "./writer.js";

const RESEND_MS: Millis = 10_000;

/**
 * Sends this node's problems, check results and the findings of availability/ if the status shows others, or if the DC waits for
 * readiness tests that have now finished.
 */
export function reportConditions(context: StepContext): void {
  const { state, now, self } = context;
  // The quorum result arrives with the join's snapshot, which would overwrite an earlier report.
  const view = currentQuorum(state)?.view;
  if (!view) return;
  const { problems } = state.readiness;
  const { sent } = state.conditions;
  const { findings: addresses } = state.availability;
  const { reports: providers } = state.providers;
  const round = isTestingAccess(state) ? undefined : takeFinishedRound(context, view);
  const status = state.status.nodes[self];
  const stored = status?.conditions ?? NO_CONDITIONS;
  const checks = storableResults(state, view.node, ownCheckResults(state, stored.checks));
  const storedAlerts = stored.alerts ?? [];
  const alerts = ownAlertFailures(state, storedAlerts);
  const probes = state.prober.results;
  const restarts = state.restarts.results;
  const { slowness, lateVoters } = state.leases;
  const parts = [problems, addresses, probes, providers, restarts, slowness, lateVoters];
  const isSame =
    sent !== undefined &&
    areIdentical(sent.parts, parts) &&
    deepEqual(sent.checks, checks) &&
    deepEqual(sent.alerts, alerts);
  const isSent = isSame && sameViewId(sent.view, view) && now.mono < sent.at + RESEND_MS;
  if (round === undefined) {
    // While a different report is in flight, the status is about to change.
    const isSuperseding = sent !== undefined && !isSame;
    const isStored =
      deepEqual(stored.readiness, problems) &&
      deepEqual(stored.addresses, addresses) &&
      deepEqual(stored.probes ?? {}, probes) &&
      deepEqual(stored.providers ?? {}, providers) &&
      deepEqual(stored.restarts ?? {}, restarts) &&
      stored.slowness === slowness &&
      deepEqual(stored.lateVoters, lateVoters) &&
      deepEqual(storedAlerts, alerts);
    if (!isSuperseding && isStored && showsCheckResults(status, checks)) {
      if (sent) setConditionsState(context, { sent: undefined });
      return;
    }
    if (isSent) return;
  }
  setConditionsState(context, { sent: { checks, alerts, parts, view, at: now.mono } });
  context.send([view.node], {
    kind: "conditions",
    view,
    problems,
    addresses,
    checks,
    ...(alerts.length > 0 && { alerts }),
    ...(Object.keys(probes).length > 0 && { probes }),
    ...(Object.keys(providers).length > 0 && { providers }),
    ...(Object.keys(restarts).length > 0 && { restarts }),
    ...(slowness && { slowness }),
    ...(lateVoters && { lateVoters }),
    round: round ?? 0,
  });
}
