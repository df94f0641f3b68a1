/**
 * Converts the samples in which two nodes held the address into time spans. Pure.
 *
 * Sampling slows down during a conflict, so the number of samples does not give its duration. Instead, samples at most
 * MAX_GAP_MS apart form one span, which begins one sampling period before its first sample.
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
