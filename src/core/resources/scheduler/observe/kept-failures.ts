/** The failures that outlast their `failure-timeout`, because their expiry would do harm. */

import { INITIAL_FAILURE_TIMEOUT } from "../../../cib/operations/failure-attributes.js";
import { isProbe } from "../../../cib/operations/operation-result.js";
import { guardedClones } from "../../../cib/promotion-guard.js";
import type { ScheduleInput } from "../input.js";
import type { ReportedInstance } from "./instances.js";
import { computeLocalStatus, type LocalStatus } from "./local-status.js";

/** Returns the instances, with those failures restored. */
export function keepFailures(
  { configuration, now }: ScheduleInput,
  instances: readonly ReportedInstance[],
): ReportedInstance[] {
  const isPrimary = (status: LocalStatus) => status.activity?.role === "Promoted" && isHealthy(status);
  const primaries = instances.filter(({ statuses }) => statuses.some(isPrimary));
  const clonesWithPrimary = new Set(primaries.map(({ resource }) => resource.clone?.id));
  return instances.map((instance) => {
    if (!hasInitialFailureTimeout(instance)) return instance;
    const lacksPrimary = guardedClones(configuration, instance.resource.id).some((id) => !clonesWithPrimary.has(id));
    return keepStartFailures(lacksPrimary ? keepGuardingBans(instance, now) : instance, now);
  });
}

/**
 * Returns whether Quorate has written the `failure-timeout`. Any other is the administrator's, and applies as in
 * Pacemaker.
 */
function hasInitialFailureTimeout({ resource }: ReportedInstance): boolean {
  const isInherited = resource.originOf("failure-timeout") === "rsc_defaults";
  return isInherited && resource.meta["failure-timeout"] === INITIAL_FAILURE_TIMEOUT;
}

/**
 * Returns the instance with its failed starts kept from expiring. Quorate rule: a failed start does not expire while
 * the resource works elsewhere, as each retry would be an outage. The rule must not revive a failure that would stop
 * the working instance, or affect the node's other resources.
 */
function keepStartFailures(instance: ReportedInstance, nowMs: number): ReportedInstance {
  const failedToStart = ({ activity, report }: LocalStatus) =>
    !activity && report.counters.some(({ operation }) => operation === "start");
  if (!instance.statuses.some(failedToStart) || !instance.statuses.some(isHealthy)) return instance;
  const statuses = instance.statuses.map((each) => {
    const kept = failedToStart(each) ? withoutExpiry(each, nowMs) : each;
    return affectsNode(kept) || kept.penalties?.bans.some(({ everywhere }) => everywhere) ? each : kept;
  });
  return { ...instance, statuses };
}

/**
 * Returns the instance with the bans of its stopped replicas kept from expiring. Quorate rule: a ban expires only while
 * the replica has a primary to catch up with (cib/promotion-guard.ts).
 */
function keepGuardingBans(instance: ReportedInstance, nowMs: number): ReportedInstance {
  const statuses = instance.statuses.map((each) => {
    if (each.activity) return each;
    const kept = withoutExpiry(each, nowMs);
    // A record can outlive its fail count, and then its ban has ended. A probe never has a fail count.
    const isBanned = kept.penalties?.bans.some(
      (ban) => each.report.counters.length > 0 || ("record" in ban && isProbe(ban.record)),
    );
    return isBanned && !affectsNode(kept) ? kept : each;
  });
  return { ...instance, statuses };
}

function withoutExpiry({ report }: LocalStatus, nowMs: number): LocalStatus {
  return computeLocalStatus({ ...report, resource: { ...report.resource, failureTimeout: 0 } }, nowMs);
}

function isHealthy({ activity, report }: LocalStatus): boolean {
  return activity !== undefined && !activity.failure && report.node.available;
}

function affectsNode({ state }: LocalStatus): boolean {
  return state.failures.some(({ recovery }) => recovery === "fence" || recovery === "standby");
}
