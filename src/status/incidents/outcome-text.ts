/** How an incident ended, in the words that the live screen and the dashboard share. */
import { formatElapsed } from "../../core/model/duration.js";
import type { Incident } from "./incident.js";

/**
 * Returns the outcome of an incident as text, such as `recovered, no service for 16.2 s`. `now` is in milliseconds
 * since 1970.
 */
export function describeOutcome({ outcome, outage, durationMs, time }: Incident, now: number): string {
  if (outage?.state === "unknown") return `${outcome}, service unknown from here`;
  if (outage) {
    const ms = outage.totalMs ?? Math.max(0, now - outage.start - (outage.unknownMs ?? 0));
    const length = formatElapsed(ms) + (outage.errorMs > ms / 10 ? ` ± ${formatElapsed(outage.errorMs)}` : "");
    const bound = outage.isLowerBound ? "at least " : "";
    return `${outcome}, ${withUnknownTime(`no service for ${bound}${length}${outage.state === "ongoing" ? " so far" : ""}`, outage)}`;
  }
  if (outcome === "ongoing") return `ongoing for ${formatElapsed(Math.max(0, now - time))}`;
  return outcome === "recovered" && durationMs !== undefined ? `recovered in ${formatElapsed(durationMs)}` : outcome;
}

/** Returns the text about the certain part of an outage, followed by the time that is in doubt. Omits a part without length. */
export function withUnknownTime(text: string, { totalMs, unknownMs }: NonNullable<Incident["outage"]>): string {
  if (unknownMs === undefined) return text;
  return `${totalMs === 0 ? "service" : `${text},`} unknown for ${formatElapsed(unknownMs)}`;
}

/** Returns the summary with the outcome in parentheses. A bare `completed` is left out, because it reads as a success. */
export function appendOutcome(summary: string, incident: Incident, now: number): string {
  return incident.outcome === "completed" && !incident.outage
    ? summary
    : `${summary} (${describeOutcome(incident, now)})`;
}
