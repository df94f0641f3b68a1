/** Folds the operation history of one resource on one node into its state there. */

import { isProbe, withoutDegraded } from "../../../cib/operations/operation-result.js";
import { ExecutionStatus, isLastFailureKey } from "../../../cib/status.js";
import { OcfRc } from "../../../model/ocf.js";
import { pick } from "../../../model/records.js";
import type { OperationHistory } from "../node-reports.js";
import type { PrimitiveSettings } from "../resolve/settings.js";
import type { Failure, Recovery } from "./observation.js";
import { classifyResult, sortChronologically } from "./results.js";

type LocalRole = "Stopped" | "Started" | "Promoted";

export interface LocalState {
  role: LocalRole;
  /** False if a probe is needed to tell the role. */
  known: boolean;
  /** The non-recurring operation in flight. */
  pending: OperationHistory | undefined;
  /** The last non-recurring operation that finished. */
  last: OperationHistory | undefined;
  /** The most severe failure that still needs recovery. */
  failure: Failure | undefined;
  /** All failures that are neither expired nor ignored, oldest first. Some have effects that outlast their recovery. */
  failures: readonly Failure[];
  failureIgnored: boolean;
  /** A demote has failed, and no later result shows the role. */
  demoteFailed: boolean;
  /** The latest record of each armed recurring operation. */
  monitors: readonly OperationHistory[];
  /** The record whose digest tells which parameters the resource is running with. */
  definition: OperationHistory | undefined;
  /** The last `migrate_to` from this node, unless the resource has been started or probed here since. */
  departure: OperationHistory | undefined;
}

export interface HistoryPolicy {
  readonly resource: PrimitiveSettings;
  isExpired(failure: OperationHistory): boolean;
}

export const NO_HISTORY: Readonly<LocalState> = {
  role: "Stopped",
  known: false,
  pending: undefined,
  last: undefined,
  failure: undefined,
  failures: [],
  failureIgnored: false,
  demoteFailed: false,
  monitors: [],
  definition: undefined,
  departure: undefined,
};

/** The role after an operation, by result. `active` keeps an active role and otherwise means `Started`. */
type RoleAfterResult = Readonly<Record<"success" | "failure" | "pending", LocalRole | "active">>;

/** Quorate rule: an operation that failed or has not finished may have taken effect, so assume the higher role. */
const ROLE_AFTER_OPERATION: ReadonlyMap<string, RoleAfterResult> = new Map([
  ["start", { success: "Started", failure: "Started", pending: "Started" }],
  ["stop", { success: "Stopped", failure: "active", pending: "active" }],
  ["promote", { success: "Promoted", failure: "Promoted", pending: "Promoted" }],
  // Recovery from a failed demote goes straight to the stop. Demoting first would fail again, forever.
  ["demote", { success: "Started", failure: "Started", pending: "Promoted" }],
  ["migrate_to", { success: "active", failure: "active", pending: "active" }],
  ["migrate_from", { success: "Started", failure: "Started", pending: "Started" }],
  ["reload-agent", { success: "active", failure: "active", pending: "active" }],
  ["reload", { success: "active", failure: "active", pending: "active" }],
]);

const REPORTED_ROLES: ReadonlyMap<number, LocalRole> = new Map([
  [OcfRc.ok, "Started"],
  [OcfRc.notRunning, "Stopped"],
  [OcfRc.promoted, "Promoted"],
]);

const START_OPERATIONS: ReadonlySet<string> = new Set(["start", "migrate_from"]);
const APPLIES_PARAMETERS: ReadonlySet<string> = new Set([...START_OPERATIONS, "reload-agent", "reload"]);
const RECOVERIES_BY_SEVERITY: readonly Recovery[] = ["demote", "restart", "stop", "standby", "block", "fence"];

export function foldHistory(records: readonly OperationHistory[], policy: HistoryPolicy): Readonly<LocalState> {
  const state = { ...NO_HISTORY };
  for (const record of sortChronologically(records)) {
    const result = classifyResult(record);
    if (result === "irrelevant") continue;
    trackOperation(state, record, result === "pending");
    if (result === "pending") enterRole(state, ROLE_AFTER_OPERATION.get(record.operation)?.pending);
    else if (result === "success") applySuccess(state, record, withoutDegraded(record.rc));
    else if (policy.isExpired(record)) applyExpiredFailure(state, record);
    else if (result === "unusable") applyInactive(state, { record, recovery: "restart" });
    else applyFailure(state, record, policy);
  }
  return state;
}

/** Updates the parts of the state that do not depend on whether the operation succeeded. */
function trackOperation(state: LocalState, record: OperationHistory, pending: boolean): void {
  const { operation } = record;
  if (record.interval > 0) {
    const others = state.monitors.filter((other) => !isSameOperation(other, record));
    // The saved copy of a failure outlives a cancelled monitor, so it cannot arm one.
    const armed = others.length < state.monitors.length || !isLastFailureKey(record.id);
    if (armed) state.monitors = [...others, record];
    return;
  }
  state.pending = pending ? record : undefined;
  if (!pending) state.last = record;
  if (START_OPERATIONS.has(operation) || (operation === "stop" && !pending)) state.monitors = [];
  if (operation === "migrate_to") state.departure = record;
  else if (START_OPERATIONS.has(operation) || (isProbe(record) && !pending)) state.departure = undefined;
  if (replacesDefinition(state.definition, record)) state.definition = withRestartDigest(record, state.definition);
}

/**
 * A reload that is still running has no digest of the parameters that need a restart. It cannot change them, so the
 * earlier digest applies. Without one, any further change would restart the resource.
 */
function withRestartDigest(record: OperationHistory, earlier: OperationHistory | undefined): OperationHistory {
  if (record.operation !== "reload-agent" || classifyResult(record) !== "pending" || !earlier) return record;
  return { ...record, ...pick(earlier, "restartDigest", "restartNames") };
}

/**
 * Returns whether `record` replaces `current` as the evidence of the parameters in use. A CIB keeps only the last
 * successful operation, so a probe or a role change may have to stand in for the start.
 */
function replacesDefinition(current: OperationHistory | undefined, record: OperationHistory): boolean {
  if (APPLIES_PARAMETERS.has(record.operation)) return true;
  if (record.operation !== "monitor" && record.operation !== "promote" && record.operation !== "demote") return false;
  if (!current) return true;
  const authoritative = APPLIES_PARAMETERS.has(current.operation) && classifyResult(current) !== "failure";
  return !authoritative && record.digest !== current.digest;
}

function enterRole(state: LocalState, role: LocalRole | "active" | undefined): void {
  if (role === undefined) return;
  state.known = true;
  state.demoteFailed &&= role === "active";
  if (role !== "active") state.role = role;
  else if (state.role === "Stopped") state.role = "Started";
  if (role !== "Stopped") return;
  state.definition = undefined;
  state.failure = undefined;
}

function applySuccess(state: LocalState, record: OperationHistory, rc: number): void {
  // A start that was expected to report "not running" and did so is read like a probe.
  const reportsRole = record.operation === "monitor" || rc === OcfRc.notRunning;
  const role = reportsRole ? REPORTED_ROLES.get(rc) : ROLE_AFTER_OPERATION.get(record.operation)?.success;
  enterRole(state, role);
  if (role && state.failure && provesRecovery(record, state.failure, state.last)) state.failure = undefined;
}

function provesRecovery(success: OperationHistory, failure: Failure, last: OperationHistory | undefined): boolean {
  if (success.operation === "demote") return failure.recovery === "demote";
  if (success.operation.startsWith("reload")) return false;
  if (success.interval === 0 || isSameOperation(success, failure.record)) return true;
  // Monitors check different things (Pacemaker Explained, "Multiple Monitor Operations"), so one does not overrule
  // another. It does count if it was armed after the resource was acted on.
  return isProbe(failure.record) || (last !== undefined && last.callId > failure.record.callId);
}

/**
 * Applies a failed operation to the state, according to its `on-fail` (Pacemaker Explained, "Operation Properties").
 */
function applyFailure(state: LocalState, record: OperationHistory, { resource }: HistoryPolicy): void {
  const operation = resource.operation(record.operation, record.interval);
  // Quorate rule: fencing cannot repair a definition. Every node would be fenced, and again after its reboot.
  // Quorate rule: a stop keeps its `on-fail=block`, or an undo that deletes the resource would fence the node.
  const blocksByDefault = record.neverStarted || record.blocksOnFailure;
  const onFail = blocksByDefault && operation.meta["on-fail"] === undefined ? "block" : operation.onFail;
  // Quorate rule: a missing agent cannot be ignored, because the node can no longer manage the resource at all.
  const agentMissing = record.status === ExecutionStatus.notInstalled && record.operation !== "stop";
  // Quorate rule: a probe that asks for an owed stop is no failure of a monitor, so `on-fail` does not apply to it.
  const recovery = record.owesStop || (onFail === "ignore" && agentMissing) ? "restart" : onFail;
  if (recovery === "ignore") {
    state.failureIgnored = true;
    // Quorate rule: a failed probe does not show that the resource is stopped, even if the failure is ignored.
    applySuccess(state, record, isProbe(record) ? OcfRc.ok : record.expectedRc);
  } else if (!resource.managed && record.operation === "monitor" && record.rc === OcfRc.notRunning) {
    // An administrator may stop an unmanaged resource manually.
    enterRole(state, "Stopped");
  } else {
    const failure = { record, recovery };
    enterRole(state, roleAfterFailure(failure, resource));
    state.demoteFailed ||= mayLeavePromoted(state, record, resource);
    state.failures = [...state.failures, failure];
    const worst = state.failure?.recovery ?? recovery;
    if (RECOVERIES_BY_SEVERITY.indexOf(recovery) >= RECOVERIES_BY_SEVERITY.indexOf(worst)) state.failure = failure;
  }
}

/** Returns whether the instance may still be promoted after this failure, although its recovery needs only a stop. */
function mayLeavePromoted(state: LocalState, record: OperationHistory, resource: PrimitiveSettings): boolean {
  if (record.operation === "demote") return record.rc !== OcfRc.notRunning;
  // Quorate rule: a failed stop refutes a demote that has found nothing.
  if (record.operation === "stop") return state.failures.at(-1)?.record.operation === "demote" && !!state.failure;
  return record.owesStop === true && resource.clone?.promotable === true;
}

function roleAfterFailure({ record, recovery }: Failure, resource: PrimitiveSettings): LocalRole | "active" {
  if (record.operation === "demote" && recovery === "block") return "Promoted";
  const reportsPromoted = withoutDegraded(record.rc) === OcfRc.promoted || record.rc === OcfRc.failedPromoted;
  if (reportsPromoted && resource.clone?.promotable && record.operation !== "demote") return "Promoted";
  return ROLE_AFTER_OPERATION.get(record.operation)?.failure ?? "active";
}

function applyInactive(state: LocalState, failure: Failure): void {
  enterRole(state, "Stopped");
  state.failures = [...state.failures, failure];
}

/**
 * Marks the state as unknown if an expired failure leaves it in doubt. Such a failure needs no recovery, but the state
 * that it left behind must be checked again.
 */
function applyExpiredFailure(state: LocalState, record: OperationHistory): void {
  if (record.interval === 0 && (record.operation !== "stop" || state.role === "Stopped")) state.known = false;
}

function isSameOperation(a: OperationHistory, b: OperationHistory): boolean {
  return a.operation === b.operation && a.interval === b.interval;
}
