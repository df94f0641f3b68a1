/**
 * Which node tells of what, as its members see it happen.
 *
 * - Nodes and fencing: every member, from the entries that the DC writes into the journal.
 * - Operations: the node that ran them, at first hand. Probes and first monitors that found what was expected are no news.
 * - Attributes that last until a restart: the node that has them.
 *
 * What others missed while they were away they are not told later: a node that comes back would begin with a flood.
 * Never: anything waits for an alert, or rests on what became of it.
 */

import { type AlertEvent, alertRuns, describeEvent } from "../../alerts/alert-runs.js";
import type { OperationRecord } from "../../cib/status.js";
import type { StatusChange } from "../../cib/status-changes.js";
import type { JournalEntry } from "../../journal/entry.js";
import type { TraceFields } from "../../model/trace.js";
import { newestRevision } from "../context/queries.js";
import type { StepContext } from "../context/step-context.js";
import { setJournalState } from "./writer.js";

/** Entries of the view that have just been written. */
export function tellEntries(context: StepContext, entries: readonly JournalEntry[]): void {
  for (const { event, time } of entries) {
    const once = context.state.dc !== undefined;
    if (event.kind === "fencing" && event.record.state !== "pending") tell(context, event, { time, once });
    if (event.kind !== "view") continue;
    const tellOf = (state: "member" | "lost") => (node: string) =>
      tell(context, { kind: "node", node, nodeId: context.state.nodeIds[node], state }, { time, once });
    [...event.lost, ...event.left].forEach(tellOf("lost"));
    event.joined.forEach(tellOf("member"));
  }
}

/** `first`: it has not been looked at before, or was ordered anew. */
export function tellOperation(context: StepContext, record: OperationRecord, first: boolean): void {
  const { operation, outcome, rc, expectedRc } = record;
  const expected = outcome === "complete" && rc === expectedRc;
  if (operation === "notify" || (operation === "monitor" && first && expected)) return;
  tell(context, { kind: "resource", node: context.self, record }, { time: context.now.wall, once: true });
}

export function tellAttributes(context: StepContext, changes: readonly StatusChange[]): void {
  for (const change of changes) {
    if (change.kind !== "attributes" || change.node !== context.self) continue;
    const removed = change.remove.map((name) => [name, ""] as const);
    for (const [name, value] of [...removed, ...Object.entries(change.set)])
      tell(context, { kind: "attribute", node: context.self, name, value }, { time: context.now.wall, once: true });
  }
}

function tell(context: StepContext, event: AlertEvent, when: { readonly time: number; readonly once: boolean }): void {
  const { alerts } = newestRevision(context.state).configuration;
  if (!alerts) return;
  const { settings, alertSequence: sequence } = context.state;
  const runs = alertRuns(alerts, event, { ...when, version: settings.version, sequence });
  if (runs.length === 0) return;
  setJournalState(context, { alertSequence: sequence + runs.length });
  const told = [...new Set(runs.map(({ alert }) => alert))];
  context.trace(
    "info",
    "alert.sent",
    { alerts: told, ...alertFields(event) },
    `tells ${told.join(", ")}: ${describeEvent(event)}`,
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
    case "attribute":
      return { kind, node: event.node, name: event.name, value: event.value };
  }
}
