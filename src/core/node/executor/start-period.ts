/**
 * Doubles the default start period of a resource's check whenever it ends without a pass. Otherwise a service that has
 * become slow to start, as after an upgrade, would be restarted for ever.
 *
 * A node learns from the failure records of all nodes. It also remembers its own period, because a retry clears its record.
 */
import type { CheckResult } from "../../cib/health/check-results.js";
import { type CheckSettings, MAX_DEFAULT_START_PERIOD_MS } from "../../cib/health/check-settings.js";
import type { ConfiguredCheck } from "../../cib/health/checks.js";
import { lastFailureKey } from "../../cib/status.js";
import type { ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import type { HealthChecks, NodeState } from "./state.js";

/** Returns the settings with the start period for this attempt. A configured one stays as it is. */
export function withStartPeriod(
  { executor: { checks }, status }: NodeState,
  { id, owner, params }: ConfiguredCheck,
  settings: CheckSettings,
): CheckSettings {
  if (owner !== "resource" || params.start_period) return settings;
  const records = Object.values(status.nodes).map(({ operations }) => operations[lastFailureKey(id)]);
  const expiredMs = Math.max(
    getOwn(checks.expiredStartPeriods, id) ?? 0,
    ...records.map((record) => record?.expiredStartPeriodMs ?? 0),
  );
  // A running check keeps its period, even if the records are cleared meanwhile.
  const periodMs = getOwn(checks.runs, id)?.settings.startPeriodMs ?? 2 * expiredMs;
  const startPeriodMs = Math.min(MAX_DEFAULT_START_PERIOD_MS, Math.max(settings.startPeriodMs, periodMs));
  return { ...settings, startPeriodMs };
}

/** Returns `expiredStartPeriods` after a new result that `checks` does not have yet. `now` is wall-clock time in ms. */
export function updateExpiredStartPeriods(
  { runs, results, expiredStartPeriods }: HealthChecks,
  resource: ResourceId,
  { state, since }: CheckResult,
  now: number,
): HealthChecks["expiredStartPeriods"] {
  const { [resource]: _previous, ...others } = expiredStartPeriods;
  const settings = getOwn(runs, resource)?.settings;
  if (state === "passing" || !settings?.startPeriodMs) return others;
  // A first result can also come early: after maintenance, or if the executor has crashed.
  const hasExpired = !getOwn(results, resource) && now - since >= settings.startPeriodMs - settings.intervalMs;
  return hasExpired ? { ...others, [resource]: settings.startPeriodMs } : expiredStartPeriods;
}
