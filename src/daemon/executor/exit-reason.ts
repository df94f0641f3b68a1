/**
 * Derives a one-line exit reason from an agent's result.
 *
 * In order of preference: the last `ocf-exit-reason:TEXT` or `ocf_exit_reason:TEXT` line on standard error, the last
 * logged error (`Nov 22 00:50:41 ERROR: TEXT`), or the last line.
 */
import { OcfRc } from "../../core/model/ocf.js";
import type { AgentEnd } from "./agent-process.js";

const LONGEST = 300;
/** Exit codes for which ordinary output is not an exit reason. */
const EXPECTED: readonly number[] = [OcfRc.ok, OcfRc.notRunning, OcfRc.promoted];

export function exitReason(end: AgentEnd, timeoutMs: number): string {
  switch (end.kind) {
    case "not-run":
      return oneLine(end.why);
    case "timed-out":
      return oneLine(end.why ?? `killed after ${timeoutMs} ms${and(saidReason(end))}`);
    case "signalled":
      return oneLine(`killed by ${end.signal}${and(saidReason(end))}`);
    case "exited": {
      const said = saidReason(end);
      return oneLine(said ?? (EXPECTED.includes(end.rc) ? "" : (lastError(end.stderr) ?? lastLine(end.stderr) ?? "")));
    }
  }
}

/** Truncates text to one line and removes control characters. */
export function oneLine(text: string): string {
  const line = text.replace(/[\s\p{Cc}\p{Cf}]+/gu, " ").trim();
  return line.length > LONGEST ? `${line.slice(0, LONGEST - 1)}…` : line;
}

/** Also searches the shell trace, which includes standard error under dash (run-traces.ts). */
function saidReason({ stderr, third = "" }: { readonly stderr: string; readonly third?: string }): string | undefined {
  return [...`${third}\n${stderr}`.matchAll(/^ocf[-_]exit[-_]reason:(.*)$/gm)].at(-1)?.[1]?.trim();
}

function lastError(stderr: string): string | undefined {
  return [...stderr.matchAll(/^[A-Z][a-z]{2} +\d+ [\d:]{8} (?:ERROR|CRIT): (.*)$/gm)].at(-1)?.[1];
}

function lastLine(text: string): string | undefined {
  return text.trimEnd().split("\n").at(-1);
}

function and(reason: string | undefined): string {
  return reason ? `: ${reason}` : "";
}
