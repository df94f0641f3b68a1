/** An incident as an entry of the event pane, and as a timeline. */

import { formatElapsed } from "../core/model/duration.js";
import type { Incident } from "../status/incidents/incidents.js";
import { describeOutcome } from "../status/incidents/outcome-text.js";
import { formatDate, formatTime } from "../status/text/date.js";
import { fit, type Line, labelSpan, span, truncate, wrap } from "./text.js";

const TONES = { info: "quiet", warning: "warning", critical: "bad" } as const;
const OUTCOME_STYLES = {
  ongoing: "warning",
  recovered: "good",
  completed: "quiet",
  unresolved: "bad",
  interrupted: "warning",
} as const;
const PHASE_STYLES = { running: "warning", done: "good", failed: "bad", interrupted: "warning" } as const;
/** The width of the time and the symbol. */
const INDENT = 12;
const DAY_MS = 86_400_000;
const MAX_SUMMARY_LINES = 2;

/** Returns the summary and, if `withPhases` is set, a line with the duration of each phase. */
export function incidentLines(incident: Incident, width: number, now: number, withPhases: boolean): Line[] {
  const { time, severity, title, result } = incident;
  const when = now - time < DAY_MS ? formatTime(time) : formatDate(time).slice(4, 10).padEnd(8);
  const headline = labelSpan({ text: title, tone: TONES[severity] });
  const summary = [
    span(`${when}  `, "quiet"),
    severity === "info" ? span(headline.text) : headline,
    span(result ? `; ${result}` : ""),
  ];
  if (severity === "info" && incident.outcome === "completed") return [truncate(summary, width)];
  // The result says that the rollout has failed, and `completed` would read as a success.
  if (incident.kind === "rollout" && incident.outcome === "completed" && !incident.outage)
    return wrap(summary, width, INDENT).slice(0, MAX_SUMMARY_LINES);
  const wrapped = wrap([...summary, span("  "), outcomeSpan(incident, now)], width, INDENT);
  // A long summary is cut, but never the outcome.
  const lines =
    wrapped.length <= MAX_SUMMARY_LINES
      ? wrapped
      : [
          ...wrap(summary, width, INDENT).slice(0, MAX_SUMMARY_LINES),
          ...wrap([span(" ".repeat(INDENT)), outcomeSpan(incident, now)], width, INDENT),
        ];
  const phases = incident.phases.filter(({ kind }) => kind !== "other");
  if (!withPhases || phases.length < 2) return lines;
  const steps = phases.map(({ kind, start, end = now }) => `${kind.replace("-", " ")} ${formatElapsed(end - start)}`);
  return [...lines, [span(" ".repeat(INDENT)), span(steps.join(" › "), "quiet")]];
}

/** Returns the styled outcome of an incident. No-break spaces keep each part of the outcome on one line. */
function outcomeSpan(incident: Incident, now: number) {
  return span(describeOutcome(incident, now).replace(/(?<!,) /g, "\u00a0"), OUTCOME_STYLES[incident.outcome]);
}

/** Draws each phase as a bar on a common time axis, followed by the journal entries. */
export function timelineLines(incident: Incident, width: number, now: number): Line[] {
  const { time, phases, events, omittedEvents } = incident;
  const total = Math.max(1, ...phases.map(({ end = now }) => end - time));
  const labelWidth = Math.min(Math.floor(width / 2), Math.max(0, ...phases.map(({ label }) => label.length)));
  const scale = Math.max(1, width - labelWidth - 24) / total;
  const bars = phases.map(({ label, start, end = now, state }) => [
    ...fit([span(label)], labelWidth),
    span(`${formatElapsed(end - start).padStart(9)}  `),
    span(" ".repeat(Math.max(0, Math.round((start - time) * scale)))),
    span("━".repeat(Math.max(1, Math.round((end - start) * scale))), PHASE_STYLES[state]),
    span(state === "done" ? "" : ` ${state}`, PHASE_STYLES[state]),
  ]);
  return [
    [span(incident.summary, "heading")],
    [span(`${formatDate(time)}, `), outcomeSpan(incident, now)],
    [],
    ...bars,
    [],
    ...events.flatMap((event) => wrap([span(`${formatTime(event.time)}  `, "quiet"), span(event.text)], width, 10)),
    ...(omittedEvents > 0 ? [[span(`${omittedEvents} more entries: crm history log`, "quiet")]] : []),
  ];
}
