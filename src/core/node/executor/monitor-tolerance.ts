/**
 * Tolerates consecutive failures of a recurring monitor. The operation options `fails` and `timeouts` set how many
 * errors or timeouts in a row count as a failure; both default to 1. They are separate because a timeout often
 * indicates an overloaded machine, not a failed resource.
 *
 * A tolerated failure is reported as degraded (exit code 190, or 191 if promoted), so that it shows in the status. A
 * definite result, such as "not running" or the wrong role, always counts at once.
 */

import type { Values } from "../../cib/configuration.js";
import { readOption } from "../../cib/options/option.js";
import { OPERATION_OPTIONS } from "../../cib/options/registry.js";
import { type ExitCode, OcfRc } from "../../model/ocf.js";
import { type Cause, cause } from "../../model/trace.js";
import type { OperationResult } from "../../protocol/host-io.js";
import type { Misses } from "./state.js";

export const NO_MISSES: Misses = { fails: 0, timeouts: 0 };

const ANSWERS: ReadonlySet<ExitCode> = new Set([
  ...[OcfRc.ok, OcfRc.notRunning, OcfRc.promoted],
  ...[OcfRc.degraded, OcfRc.degradedPromoted],
]);

/**
 * Returns the result to report and the updated counts. `params` are the operation's parameters, which carry the limits
 * as `CRM_meta_fails` and `CRM_meta_timeouts`.
 */
export function withTolerance(
  result: OperationResult,
  before: Misses,
  params: Values,
  expectedRc: ExitCode,
): { readonly result: OperationResult; readonly misses: Misses; readonly tolerated?: Cause } {
  const kind = missOf(result);
  if (!kind) return { result, misses: NO_MISSES };
  const misses = { ...before, [kind]: before[kind] + 1 };
  const limit = readOption(OPERATION_OPTIONS, { [kind]: params[`CRM_meta_${kind}`] ?? "" }, kind);
  if (!(misses[kind] < limit)) return { result, misses };
  const rc = expectedRc === OcfRc.promoted ? OcfRc.degradedPromoted : OcfRc.degraded;
  const exitReason = `${misses[kind]} of ${limit} ${kind} in a row: ${result.exitReason || `exit code ${result.rc}`}`;
  const tolerated = cause("tolerated", [kind, `${misses[kind]}/${limit}`], exitReason);
  return { result: { ...result, kind: "exited", rc, exitReason }, misses, tolerated };
}

function missOf({ kind, rc }: OperationResult): keyof Misses | undefined {
  if (kind === "timed-out") return "timeouts";
  return kind === "exited" && !ANSWERS.has(rc) ? "fails" : undefined;
}
