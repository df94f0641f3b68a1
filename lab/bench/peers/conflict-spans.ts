/**
 * Converts samples that found two holders of the address into time spans. Pure.
 *
 * Sampling slows down while there are several holders, so consecutive samples are merged by time rather than counted. A
 * long gap starts a new span. Each span begins one sampling period before its first sample.
 */
import type { Millis } from "../../../src/core/model/duration.js";
import type { AddressConflict } from "../../measure/address-watch.js";
import type { Window } from "../../measure/outage.js";

const PERIOD_MS: Millis = 50;
const MAX_GAP_MS: Millis = 1000;

export function conflictSpans(conflicts: readonly Pick<AddressConflict, "atMs">[]): readonly Window[] {
  const spans: { fromMs: Millis; toMs: Millis }[] = [];
  for (const { atMs } of conflicts) {
    const last = spans.at(-1);
    if (last && atMs - last.toMs <= MAX_GAP_MS) last.toMs = atMs;
    else spans.push({ fromMs: atMs - PERIOD_MS, toMs: atMs });
  }
  return spans;
}
