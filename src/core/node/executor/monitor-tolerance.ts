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
import { primitiveId, type ResourceId } from "../../model/names.js";
import { type ExitCode, OcfRc } from "../../model/ocf.js";
import { getOwn } from "../../model/records.js";
import { type Cause, cause } from "../../model/trace.js";
import type { OperationResult } from "../../protocol/host-io.js";
import type { HealthChecks, MonitorFailures } from "./state.js";

export const NO_MONITOR_FAILURES: MonitorFailures = { fails: 0, timeouts: 0 };

const DEFINITE_CODES: ReadonlySet<ExitCode> = new Set([
  ...[OcfRc.ok, OcfRc.notRunning, OcfRc.promoted],
  ...[OcfRc.degraded, OcfRc.degradedPromoted],
]);

/**
 * Returns the result to report and the updated counts. `params` are the operation's parameters, which carry the limits
 * as `CRM_meta_fails` and `CRM_meta_timeouts`.
 */
export function withTolerance(
  result: OperationResult,
  previousFailures: MonitorFailures,
  params: Values,
  expectedRc: ExitCode,
): { readonly result: OperationResult; readonly failures: MonitorFailures; readonly tolerated?: Cause } {
  const kind = classifyFailure(result);
  if (!kind) return { result, failures: NO_MONITOR_FAILURES };
  const failures = { ...previousFailures, [kind]: previousFailures[kind] + 1 };
  const limit = readOption(OPERATION_OPTIONS, { [kind]: params[`CRM_meta_${kind}`] ?? "" }, kind);
  if (!(failures[kind] < limit)) return { result, failures };
  const rc = expectedRc === OcfRc.promoted ? OcfRc.degradedPromoted : OcfRc.degraded;
  const detail = result.exitReason || `exit code ${result.rc}`;
  const noun = kind === "fails" ? "error" : "timeout";
  const exitReason = `tolerated ${noun} ${failures[kind]} (limit ${limit}): ${detail}`;
  const tolerated = cause("tolerated", [kind, `${failures[kind]}/${limit}`], exitReason);
  return { result: { ...result, kind: "exited", rc, exitReason }, failures, tolerated };
}

/**
 * Returns the failure that the resource's monitors report while its health check fails, or else undefined. The check's
 * `fall` has already provided the tolerance.
 */
export function checkFailure(
  { runs, results, expiredStartPeriods }: HealthChecks,
  resource: ResourceId,
): OperationResult | undefined {
  const id = primitiveId(resource);
  const result = getOwn(results, id);
  if (result?.state !== "failing" || !getOwn(runs, id)?.settings.failsMonitor) return undefined;
  const exitReason = `the health check failed: ${result.reason}${result.output ? `: ${result.output}` : ""}`;
  const failure = { kind: "exited", rc: OcfRc.error, exitReason, execMs: 0, queueMs: 0 } as const;
  const expiredStartPeriodMs = getOwn(expiredStartPeriods, id);
  return expiredStartPeriodMs ? { ...failure, expiredStartPeriodMs } : failure;
}

function classifyFailure({ kind, rc }: OperationResult): keyof MonitorFailures | undefined {
  if (kind === "timed-out") return "timeouts";
  return kind === "exited" && !DEFINITE_CODES.has(rc) ? "fails" : undefined;
}
