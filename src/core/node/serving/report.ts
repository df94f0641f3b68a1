/** Keeps this node's newest `serving` entry in the journal true. */

import { KEPT_ENTRIES } from "../../journal/entries.js";
import type { ServingPeriod } from "../../journal/event.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import { recordLocalEvent } from "../journal/replication.js";
import type { StepContext } from "./state.js";
import { setServingState } from "./writer.js";

/** The delay keeps the report out of a failover, and lets many addresses share one entry. */
const REPORT_DELAY_MS: Millis = 250;

export function scheduleReport(context: StepContext, extraDelayMs: Millis = 0): void {
  const dueAt = context.now.mono + REPORT_DELAY_MS + extraDelayMs;
  setServingState(context, { reportAt: Math.min(context.state.serving.reportAt, dueAt) });
}

export function reportPeriods(context: StepContext): void {
  const { journal, serving, stopping } = context.state;
  const isSettled = journal.sync.done && journal.notes.length === 0;
  if (isSettled && journal.entries !== serving.comparedEntries) {
    setServingState(context, { comparedEntries: journal.entries });
    const isScheduled = serving.reportAt !== Number.POSITIVE_INFINITY;
    if (!isScheduled && isJournalOutdated(context, openPeriods(serving.periods))) scheduleReport(context);
  }
  const { reportAt, periods, doubts } = context.state.serving;
  // A daemon that is shutting down may exit before the delay is over.
  if (reportAt === Number.POSITIVE_INFINITY || (reportAt > context.now.mono && !stopping)) return;
  recordLocalEvent(context, { kind: "serving", periods, ...(doubts.length > 0 && { doubts }) });
  setServingState(context, { periods: openPeriods(periods), reportAt: Number.POSITIVE_INFINITY });
}

/**
 * Returns true if the last report came from a previous daemon, if a view has lost this node since, or if the report
 * will soon be dropped from the journal.
 */
function isJournalOutdated({ state, self }: StepContext, open: readonly ServingPeriod[]): boolean {
  const { entries } = state.journal;
  const index = entries.findLastIndex(({ node, event }) => node === self && event.kind === "serving");
  const last = entries[index]?.event;
  const { periods = [], doubts = [] } = last?.kind === "serving" ? last : {};
  if (!deepEqual(openPeriods(periods), open) || !deepEqual(doubts, state.serving.doubts)) return true;
  if (open.length + doubts.length === 0) return false;
  if (entries.length - index > KEPT_ENTRIES / 2) return true;
  return entries.slice(index).some(({ event }) => event.kind === "view" && !event.members.includes(self));
}

function openPeriods(periods: readonly ServingPeriod[]): ServingPeriod[] {
  return periods.filter(({ end }) => end === undefined);
}
