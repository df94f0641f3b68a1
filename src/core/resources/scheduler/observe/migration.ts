/**
 * Interprets an interrupted live migration, the only case in which one node's history tells something about another.
 *
 * A migration is `migrate_to` on the source, `migrate_from` on the target, then `stop` on the source. An agent may move
 * the service in either of the first two steps (Pacemaker Explained, "Migrating Resources"), so from the beginning of
 * the first until the end of the second the resource may be active on both nodes.
 *
 * The last step can take long, because a proxy drains its connections, and meanwhile either node can lose its history
 * to a daemon restart. So the records of one node must suffice to show that only the cleanup remains (`isCleaningUp`).
 */

import { isRoutedAddress } from "../../../cib/agent-traits.js";
import { isProbe } from "../../../cib/operations/operation-result.js";
import type { OperationHistory } from "../node-reports.js";
import type { PrimitiveSettings } from "../resolve/settings.js";
import type { LocalStatus } from "./local-status.js";
import type { Activity, ObservedInstance } from "./observation.js";
import { classifyResult } from "./results.js";

type InstanceLocation = Pick<ObservedInstance, "active" | "migration" | "danglingSources">;

/**
 * The target's progress since `migrate_to`. `arrived`: `migrate_from` has finished. `waiting`: it may still run.
 * `diverged`: another operation has ruled it out. `unknown`: the target has no history, and must be probed.
 */
type MigrationProgress = "arrived" | "waiting" | "diverged" | "unknown";

/** Returns where an instance is active once migrations are taken into account. */
export function locateInstance(
  resource: PrimitiveSettings,
  statuses: readonly LocalStatus[],
  globalCallIds: boolean,
): InstanceLocation {
  const active: Activity[] = [];
  for (const { activity } of statuses) if (activity) active.push(activity);
  let result: InstanceLocation = { active, migration: undefined, danglingSources: [] };
  for (const source of statuses) {
    const { departure } = source.state;
    if (statuses.some((target) => isCleaningUp(resource, source, target, globalCallIds))) {
      result = afterArrival(result, resource, source);
      continue;
    }
    if (!departure) continue;
    const target = statuses.find((other) => other !== source && other.report.node.name === departure.migrateTarget);
    const progress = target ? migrationProgress(source, target, departure, globalCallIds) : "unknown";
    result =
      progress === "arrived"
        ? afterArrival(result, resource, source)
        : afterInterruption(result, resource, { source, target, departure, waiting: progress === "waiting" });
  }
  return result;
}

/**
 * Returns whether the instance has arrived on `target`, although the records of one node no longer show the migration.
 */
function isCleaningUp(
  resource: PrimitiveSettings,
  source: LocalStatus,
  target: LocalStatus,
  globalCallIds: boolean,
): boolean {
  const { last: arrival, failure, pending: pendingOnTarget } = target.state;
  if (source === target || !source.activity || !target.activity || failure || !arrival) return false;
  const { departure, last, pending } = source.state;
  const isStopping = pending?.operation === "stop" || source.activity.failure?.record.operation === "stop";
  if (departure) {
    // The target has lost its history, and a probe has found the instance there.
    const hasLeft = classifyResult(departure) === "success" && departure.migrateTarget === target.report.node.name;
    return hasLeft && isStopping && isProbe(arrival) && !pendingOnTarget;
  }
  if (arrival.operation !== "migrate_from" || arrival.migrateSource !== source.report.node.name) return false;
  // In a CIB, the pending stop replaces the record of `migrate_to`.
  if (!last || !happenedAfter(last, arrival, globalCallIds)) return pending?.operation === "stop";
  // Quorate rule: what a probe finds on the source, with no start since the migration, is the old instance.
  const mayStopOne = resource.multipleActive !== "block" && resource.multipleActive !== "stop_only";
  const wasStarted = source.report.history?.operations.some(({ operation }) => ACTIVATIONS.includes(operation));
  return globalCallIds && mayStopOne && !wasStarted && !pendingOnTarget;
}

const ACTIVATIONS: readonly string[] = ["start", "migrate_from"];

function migrationProgress(
  source: LocalStatus,
  target: LocalStatus,
  departure: OperationHistory,
  globalCallIds: boolean,
): MigrationProgress {
  const { last, pending, failure } = target.state;
  if (pending?.operation === "migrate_from") return "waiting";
  if (!last) return "unknown";
  if (last.operation === "migrate_from" && last.migrateSource === source.report.node.name)
    return failure?.record === last ? "diverged" : "arrived";
  if (!happenedAfter(last, departure, globalCallIds)) return "waiting";
  return isProbe(last) && target.activity && source.activity ? "waiting" : "diverged";
}

/** Compares records of different nodes. In doubt, a probe is the node's initial one and anything else is recovery. */
function happenedAfter(record: OperationHistory, departure: OperationHistory, globalCallIds: boolean): boolean {
  if (globalCallIds) return record.callId > departure.callId;
  const elapsed = record.changedAt && departure.changedAt ? record.changedAt - departure.changedAt : 0;
  return elapsed === 0 ? !isProbe(record) : elapsed > 0;
}

/**
 * Returns the location after a migration has reached its target. The source only has to clean up. After a failure that
 * a stop cannot recover from, the resource still counts as active there, but not as a second instance.
 *
 * A routed address stays on the source until that stop, so the source is never forgotten. The move ends even if the
 * source has since entered maintenance, and the address counts as active on a source that is not online.
 */
function afterArrival(
  location: InstanceLocation,
  resource: PrimitiveSettings,
  { activity, report }: LocalStatus,
): InstanceLocation {
  if (!activity) return location;
  const { failure } = activity;
  const staysUntilStop = isRoutedAddress(resource.agent);
  const canCleanUp = report.node.presence === "online" && (staysUntilStop || !report.node.maintenance);
  const hasFailed = failure && !(isProbe(failure.record) && failure.recovery === "restart");
  if (hasFailed || (staysUntilStop && !canCleanUp)) {
    const active = location.active.map((each) => (each === activity ? { ...each, departed: true as const } : each));
    return { ...location, active };
  }
  return {
    ...location,
    active: location.active.filter(({ node }) => node !== activity.node),
    danglingSources: [...location.danglingSources, ...(canCleanUp ? [activity.node] : [])],
  };
}

interface Interruption {
  readonly source: LocalStatus;
  readonly target: LocalStatus | undefined;
  readonly departure: OperationHistory;
  readonly waiting: boolean;
}

function afterInterruption(
  location: InstanceLocation,
  resource: PrimitiveSettings,
  interruption: Interruption,
): InstanceLocation {
  const { source, target, departure, waiting } = interruption;
  const onSource = source.activity;
  if (!onSource && !waiting) return location;
  const onTarget = target?.activity ?? (target && waiting ? presumedActivity(resource, target) : undefined);
  const endpoints = [onSource, onTarget].filter((endpoint) => endpoint !== undefined);
  const others = location.active.filter(({ node }) => node !== onSource?.node && node !== onTarget?.node);
  const resumable = resource.allowMigrate && endpoints.length === 2 && others.length === 0 && canResume(interruption);
  const running = source.state.pending === departure && isHealthy(source);
  const state = running ? "running" : resumable ? "partial" : "failed";
  const failure = state === "failed" ? ({ record: departure, recovery: "restart" } as const) : undefined;
  return {
    ...location,
    active: [...endpoints.map((endpoint) => ({ ...endpoint, failure: endpoint.failure ?? failure })), ...others],
    migration: onSource && onTarget ? { source: onSource.node, target: onTarget.node, state } : location.migration,
  };
}

function canResume({ source, target, waiting }: Interruption): boolean {
  return waiting && !source.state.pending && isHealthy(source) && target !== undefined && isHealthy(target);
}

function isHealthy({ report: { node }, state }: LocalStatus): boolean {
  return node.presence === "online" && !node.unclean && !state.failure && state.pending?.operation !== "stop";
}

function presumedActivity({ agent }: PrimitiveSettings, { report: { node } }: LocalStatus): Activity | undefined {
  if (node.presence === "offline" && !node.unclean) return undefined;
  return {
    node: node.index,
    role: "Started",
    pending: undefined,
    failure: undefined,
    failureIgnored: false,
    drift: undefined,
    agent,
  };
}
