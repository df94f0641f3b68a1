/** Evaluates the history that wire-watch.ts records. Pure. */
import type { Millis } from "../../src/core/model/duration.js";
import type { Window } from "./outage.js";

/** From `atMs` until the next change, exactly these machines answered for the address. */
export interface AnswerChange {
  readonly atMs: Millis;
  readonly machines: readonly string[];
}

/** Returns the parts of the window in which several machines answered. */
export function conflictSpans(history: readonly AnswerChange[], window: Window): readonly Window[] {
  return history.flatMap(({ atMs, machines }, index) => {
    const fromMs = Math.max(atMs, window.fromMs);
    const toMs = Math.min(history[index + 1]?.atMs ?? window.toMs, window.toMs);
    return machines.length > 1 && fromMs <= toMs ? [{ fromMs, toMs }] : [];
  });
}

/** Counts how often a different machine became the only one to answer. */
export function countMoves(history: readonly AnswerChange[], { fromMs, toMs }: Window): number {
  const holders = history.filter(({ machines }) => machines.length === 1);
  return holders.filter(({ atMs, machines }, index) => {
    return index > 0 && atMs >= fromMs && atMs <= toMs && machines[0] !== holders[index - 1]?.machines[0];
  }).length;
}
