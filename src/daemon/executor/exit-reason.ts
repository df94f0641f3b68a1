/**
 * Derives a one-line exit reason from an agent's result.
 *
 * In order of preference: the last `ocf-exit-reason:TEXT` or `ocf_exit_reason:TEXT` line on standard error, the last
 * logged error (`Nov 22 00:50:41 ERROR: TEXT`), or the last line.
 */

import type { AgentOutput, AgentResult } from "../../agents/agent-process.js";
import { obscureUrlPasswords } from "../../core/cib/secrets/url-secrets.js";
import { OcfRc } from "../../core/model/ocf.js";
import { describeNotRun } from "../../core/model/shortage.js";

const MAX_LENGTH = 300;
/** Exit codes for which ordinary output is not an exit reason. */
const NORMAL_EXIT_CODES: readonly number[] = [OcfRc.ok, OcfRc.notRunning, OcfRc.promoted];

export function exitReason(result: AgentResult, timeoutMs: number): string {
  switch (result.kind) {
    case "not-run":
      return result.shortage ? describeNotRun(result.shortage) : oneLine(result.reason);
    case "timed-out":
      return oneLine(result.reason ?? `killed after ${timeoutMs} ms${reasonSuffix(reportedReason(result))}`);
    case "signalled":
      return oneLine(`killed by ${result.signal}${reasonSuffix(reportedReason(result))}`);
    case "exited": {
      const reported = reportedReason(result);
      if (NORMAL_EXIT_CODES.includes(result.rc)) return oneLine(reported ?? "");
      if (reported !== undefined) return oneLine(reported + reasonSuffix(mountError(result.stderr, reported)));
      return oneLine(lastError(result.stderr) ?? lastLine(result.stderr) ?? "");
    }
  }
}

/** Truncates text to one line, and removes control characters and the passwords of URLs. */
export function oneLine(text: string): string {
  const line = obscureUrlPasswords(text)
    .replace(/[\s\p{Cc}\p{Cf}]+/gu, " ")
    .trim();
  return line.length > MAX_LENGTH ? `${line.slice(0, MAX_LENGTH - 1)}…` : line;
}

/**
 * Returns the last `ocf-exit-reason:` line. The shell trace is searched too, because dash sends standard error there.
 */
function reportedReason({ stderr, trace = "" }: AgentOutput): string | undefined {
  return [...`${trace}\n${stderr}`.matchAll(/^ocf[-_]exit[-_]reason:(.*)$/gm)].at(-1)?.[1]?.trim();
}

/** Returns the last message of mount(8) or umount(8). The agent `Filesystem` reports only that they have failed. */
function mountError(stderr: string, reported: string): string | undefined {
  const message = [...stderr.matchAll(/^u?mount(?:\.\w+)?: .*$/gm)].at(-1)?.[0];
  return message !== undefined && reported.includes(message) ? undefined : message;
}

function lastError(stderr: string): string | undefined {
  return [...stderr.matchAll(/^[A-Z][a-z]{2} +\d+ [\d:]{8} (?:ERROR|CRIT): (.*)$/gm)].at(-1)?.[1];
}

function lastLine(text: string): string | undefined {
  return text.trimEnd().split("\n").at(-1);
}

function reasonSuffix(reason: string | undefined): string {
  return reason ? `: ${reason}` : "";
}
