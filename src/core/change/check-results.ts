/** Gives health checks the results that they are expected to have after a change. */
import { applyAttempt, type CheckResult } from "../cib/health/check-results.js";
import { parseCheck } from "../cib/health/check-settings.js";
import type { ConfiguredCheck } from "../cib/health/checks.js";
import { withAssumedResults } from "../health/forecast/assumed-results.js";
import type { TrialFailure } from "../health/forecast/forecast.js";
import type { ResourceId } from "../model/names.js";
import { publicText } from "../model/public-text.js";
import type { ClusterState } from "../protocol/client-api.js";

/** Returns the state in which `checks` pass on every member, except for the `failures`. */
export function withCheckResults(
  state: ClusterState,
  checks: readonly ConfiguredCheck[],
  failures: readonly Pick<TrialFailure, "resource" | "node">[],
): ClusterState {
  if (checks.length === 0) return state;
  return withAssumedResults(state, (_, node) => {
    const results: Record<ResourceId, CheckResult> = {};
    for (const check of checks) {
      const result = resultOf(check, !failures.some((each) => each.resource === check.id && each.node === node));
      if (result) results[check.id] = result;
    }
    return results;
  });
}

/** Returns the result that the check reaches if all attempts end alike, or undefined if its settings are invalid. */
function resultOf({ owner, id, params }: ConfiguredCheck, hasPassed: boolean): CheckResult | undefined {
  const parsed = parseCheck(owner, id, params);
  if (!parsed.ok) return undefined;
  const { settings } = parsed;
  const answers = hasPassed && settings.target.kind === "ping" ? settings.target.hosts.length : 0;
  const attempt = { hasPassed, answers, reason: publicText`tried before the change` };
  return applyAttempt({ startedAt: 0 }, attempt, 0, { ...settings, startsFailing: false, startPeriodMs: 0 }).result;
}
