/**
 * Decides which node runs the alert agents for which event.
 *
 * - Node and fencing events: every member, when it receives the DC's journal entry.
 * - Resource operations: the node that ran them. Probes and first monitors with the expected result are skipped.
 * - Checks, backends, address probes and transient attributes: the node that they belong to.
 * - The verdict: see verdicts.ts.
 *
 * Events that a node missed while offline are not replayed, since it would begin with a flood of alerts.
 *
 * Never: the cluster waits for an alert agent or depends on its result.
 */

import {
  type AlertContext,
  type AlertEvent,
  type AlertRun,
  alertRuns,
  describeEvent,
  enabledRecipients,
  TEST_TOPIC,
  testAlertRuns,
} from "../../alerts/alert-runs.js";
import { type AlertResult, applyAlertResult, currentAlertFailures } from "../../alerts/failures.js";
import { testMessage } from "../../alerts/verdict-news.js";
import { verdictRecipients, verdictRuns } from "../../alerts/verdict-runs.js";
import { subjectsOf } from "../../cib/alert-agents.js";
import type { AlertFailure } from "../../cib/health/conditions.js";
import type { OperationRecord } from "../../cib/status.js";
import type { StatusChange } from "../../cib/status-changes.js";
import type { JournalEntry } from "../../journal/entry.js";
import { getOwn } from "../../model/records.js";
import type { TraceFields } from "../../model/trace.js";
import { newestRevision } from "../context/queries.js";
import type { NodeState, StepContext } from "./state.js";
import { setJournalState } from "./writer.js";

/** Sends the node, fencing and check alerts for new journal entries of the current view. */
export function alertOnEntries(context: StepContext, entries: readonly JournalEntry[]): void {
  for (const { event, time } of entries) {
    const once = context.state.dc !== undefined;
    if (event.kind === "fencing" && event.record.state !== "pending") sendAlerts(context, event, { time, once });
    if ((event.kind === "check" || event.kind === "address-probe") && event.node === context.self)
      sendAlerts(context, event, { time, once: true });
    if (event.kind !== "view") continue;
    const alertOnNode = (state: "member" | "lost") => (node: string) =>
      sendAlerts(context, { kind: "node", node, nodeId: context.state.nodeIds[node], state }, { time, once });
    [...event.lost, ...event.left].forEach(alertOnNode("lost"));
    event.joined.forEach(alertOnNode("member"));
  }
}

/**
 * Sends the alerts for an operation's result. `isFirstRun` is true for a probe, and for the first run of a monitor
 * after it was scheduled.
 */
export function alertOnOperation(context: StepContext, record: OperationRecord, isFirstRun: boolean): void {
  const { operation, outcome, rc, expectedRc } = record;
  const expected = outcome === "complete" && rc === expectedRc;
  if (operation === "notify" || (operation === "monitor" && isFirstRun && expected)) return;
  sendAlerts(context, { kind: "resource", node: context.self, record });
}

export function alertOnAttributes(context: StepContext, changes: readonly StatusChange[]): void {
  for (const change of changes) {
    if (change.kind !== "attributes" || change.node !== context.self) continue;
    const removed = change.remove.map((name) => [name, ""] as const);
    for (const [name, value] of [...removed, ...Object.entries(change.set)])
      sendAlerts(context, { kind: "attribute", node: context.self, name, value });
  }
}

/** Returns the runs that test one alert, or all alerts if `id` is empty. */
export function prepareAlertTest(context: StepContext, id: string): readonly AlertRun[] {
  const { state, self, now } = context;
  const { alerts = [] } = newestRevision(state).configuration;
  const content = { message: testMessage(self), author: self, now: now.wall };
  return alerts
    .filter((alert) => id === "" || alert.id === id)
    .flatMap((alert) => {
      const details = alertContext(context);
      const runs = subjectsOf(alert).every((subject) => subject === "verdict")
        ? verdictRuns(enabledRecipients(alert), content, TEST_TOPIC, details)
        : testAlertRuns([alert], self, details);
      setJournalState(context, { alertSequence: details.sequence + runs.length });
      return runs;
    });
}

export function handleAlertResult(context: StepContext, result: AlertResult): void {
  setJournalState(context, { alertHealth: applyAlertResult(context.state.journal.alertHealth, result) });
}

/** Returns the failures to report to the DC, which has `stored`. */
export function ownAlertFailures(state: NodeState, stored: readonly AlertFailure[]): readonly AlertFailure[] {
  const { configuration } = newestRevision(state);
  const { alertHealth, deliveries } = state.journal;
  const retrying = verdictRecipients(configuration).filter(({ key }) => getOwn(deliveries, key)?.failures);
  return currentAlertFailures(configuration.alerts ?? [], alertHealth, stored).map(({ isRetrying: _, ...failure }) => ({
    ...failure,
    ...(retrying.some((each) => each.alert.id === failure.alert) && { isRetrying: true }),
  }));
}

type Occasion = Pick<AlertContext, "time" | "once">;

/** Without `occasion`, the event happens now, and no other node reports it. */
export function alertContext({ state, now }: StepContext, occasion?: Occasion): AlertContext {
  const { time = now.wall, once = true } = occasion ?? {};
  const { cluster, version } = state.settings;
  const { configuration } = newestRevision(state);
  return { time, once, cluster, version, configuration, sequence: state.journal.alertSequence };
}

export function sendAlerts(context: StepContext, event: AlertEvent, occasion?: Occasion): void {
  const { alerts } = newestRevision(context.state).configuration;
  if (!alerts) return;
  const runs = alertRuns(alerts, event, alertContext(context, occasion));
  if (runs.length > 0) startRuns(context, runs, alertFields(event), describeEvent(event));
}

/** `fields` and `summary` describe the event for the log. */
export function startRuns(context: StepContext, runs: readonly AlertRun[], fields: TraceFields, summary: string): void {
  setJournalState(context, { alertSequence: context.state.journal.alertSequence + runs.length });
  const alertIds = [...new Set(runs.map(({ alert }) => alert))];
  context.trace(
    "info",
    "alert.sent",
    { alerts: alertIds, ...fields },
    `sending alert to ${alertIds.join(", ")}: ${summary}`,
  );
  for (const run of runs) context.emit({ kind: "alert", run });
}

function alertFields(event: AlertEvent): TraceFields {
  const { kind } = event;
  switch (kind) {
    case "node":
      return { kind, node: event.node, state: event.state };
    case "fencing": {
      const { action, target, delegate, origin, state } = event.record;
      return { kind, action, target, by: delegate, origin, state };
    }
    case "resource":
      return { kind, action: `${event.record.operation}:${event.record.resource}@${event.node}`, rc: event.record.rc };
    case "check":
      return { kind, check: event.check, node: event.node, passing: event.isPassing };
    case "backends":
      return { kind, resource: event.resource, node: event.node, failures: event.failures.length };
    case "address-probe":
      return { kind, service: event.service, node: event.node, failures: event.failures.length };
    case "attribute":
      return { kind, node: event.node, name: event.name, value: event.value };
  }
}
