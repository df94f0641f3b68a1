/**
 * When two nodes had the address, from the looks that found it so. Pure.
 *
 * A look takes longer while there are several holders, so looks are not counted but the time between them, unless that is so long that others must have been
 * in between which found one holder. The first one of a row stands for the time since the look before it.
 */
import type { Millis } from "../../../src/core/model/duration.js";
import type { Sharing } from "../../measure/address-watch.js";
import type { Window } from "../../measure/outage.js";

const PERIOD_MS: Millis = 50;
const SAME_ROW_MS: Millis = 1000;

export function sharedSpans(sharings: readonly Pick<Sharing, "atMs">[]): readonly Window[] {
  const spans: { fromMs: Millis; toMs: Millis }[] = [];
  for (const { atMs } of sharings) {
    const last = spans.at(-1);
    if (last && atMs - last.toMs <= SAME_ROW_MS) last.toMs = atMs;
    else spans.push({ fromMs: atMs - PERIOD_MS, toMs: atMs });
  }
  return spans;
}
