/** Warnings about daemon stalls. A node that stalls for longer than the token timeout is declared lost. */
import { formatDuration, type Millis } from "../../core/model/duration.js";
import { shellQuote } from "../../core/model/shell.js";
import { MAX_TOKEN_MS } from "../../core/model/timing.js";
import type { StallReport } from "../../core/protocol/client-api.js";

/**
 * Returns a sentence about a stall of the daemon, with advice. `timeSuffix`, such as ` at 09:28:33`, is inserted after
 * the duration of the stall.
 */
export function describeStall(stall: Omit<StallReport, "time">, timeSuffix = ""): string {
  const { node, lateMs, tokenMs, suggestedTokenMs } = stall;
  const advice = `consider raising the token timeout from ${tokenMs} ms (${timingCommand(suggestedTokenMs)})`;
  return `quorated on ${node} stalled for ${lateMs} ms${timeSuffix}: ${advice}`;
}

export function timingCommand(suggestedTokenMs: Millis): string {
  return `crm cluster timing ${shellQuote(formatDuration(Math.min(suggestedTokenMs, MAX_TOKEN_MS)))}`;
}
