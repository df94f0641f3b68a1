/**
 * Decides which node runs the alert agents for which event.
 *
 * - Node and fencing events: every member, when it receives the DC's journal entry.
 * - Resource operations: the node that ran them. Probes and first monitors with the expected result are skipped.
 * - Checks, backends, address probes and transient attributes: the node that they belong to.
 *
 * Events that a node missed while offline are not replayed, since it would begin with a flood of alerts.
 *
 * Never: the cluster waits for an alert agent or depends on its result.
 */

import { type AlertEvent, type AlertRun, alertRuns, describeEvent, testAlertRuns } from "../../alerts/alert-runs.js";
import { type AlertResult, applyAlertResult, currentAlertFailures } from "../../alerts/failures.js";
import type { AlertFailure } from "../../cib/health/conditions.js";
import type { OperationRecord } from "../../cib/status.js";
import type { StatusChange } from "../../cib/status-changes.js";
import type { JournalEntry } from "../../journal/entry.js";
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
  sendAlerts(context, { kind: "resource", node: context.self, record }, { time: context.now.wall, once: true });
}

export function alertOnAttributes(context: StepContext, changes: readonly StatusChange[]): void {
  for (const change of changes) {
    if (change.kind !== "attributes" || change.node !== context.self) continue;
    const removed = change.remove.map((name) => [name, ""] as const);
    for (const [name, value] of [...removed, ...Object.entries(change.set)])
      sendAlerts(
        context,
        { kind: "attribute", node: context.self, name, value },
        { time: context.now.wall, once: true },
      );
  }
}

/** Returns the runs that test one alert, or all alerts if `id` is empty. */
export function prepareAlertTest(context: StepContext, id: string): readonly AlertRun[] {
  const { state, self, now } = context;
  const { alerts = [] } = newestRevision(state).configuration;
  const sequence = state.journal.alertSequence;
  const selected = alerts.filter((alert) => id === "" || alert.id === id);
  const runs = testAlertRuns(selected, self, { time: now.wall, once: true, version: state.settings.version, sequence });
  setJournalState(context, { alertSequence: sequence + runs.length });
  return runs;
}

export function handleAlertResult(context: StepContext, result: AlertResult): void {
  setJournalState(context, { alertHealth: applyAlertResult(context.state.journal.alertHealth, result) });
}

/** Returns the failures to report to the DC, which has `stored`. */
export function ownAlertFailures(state: NodeState, stored: readonly AlertFailure[]): readonly AlertFailure[] {
  return currentAlertFailures(newestRevision(state).configuration.alerts ?? [], state.journal.alertHealth, stored);
}

export function sendAlerts(
  context: StepContext,
  event: AlertEvent,
  delivery: { readonly time: number; readonly once: boolean },
): void {
  const { alerts } = newestRevision(context.state).configuration;
  if (!alerts) return;
  const { settings } = context.state;
  const { alertSequence: sequence } = context.state.journal;
  const runs = alertRuns(alerts, event, { ...delivery, version: settings.version, sequence });
  if (runs.length === 0) return;
  setJournalState(context, { alertSequence: sequence + runs.length });
  const alertIds = [...new Set(runs.map(({ alert }) => alert))];
  context.trace(
    "info",
    "alert.sent",
    { alerts: alertIds, ...alertFields(event) },
    `sending alert to ${alertIds.join(", ")}: ${describeEvent(event)}`,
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
