/**
 * Decides how long an operation waits for a shortage to end. Giving up can move a service or get the node fenced, so the
 * wait is long while nothing else is wrong. It is short if clients may be unserved (S9).
 */

import { implementsLease, traitsOf } from "../../cib/agent-traits.js";
import { nodeFaults } from "../../cib/health/node-faults.js";
import { isFailedOperation, provesInactive } from "../../cib/operations/operation-result.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { type NodeStatus, operationKey } from "../../cib/status.js";
import type { Millis } from "../../model/duration.js";
import { SHORTAGE_TIMEOUT_MS } from "../../model/shortage.js";
import { isQuorate, newestRevision } from "../context/queries.js";
import { STARTS } from "./active-resources.js";
import type { Call, NodeState, RecurringOperation } from "./state.js";

const BRIEF_MS: Millis = 5000;
/** A working resource goes on working while these wait. */
const CAN_WAIT: readonly string[] = ["monitor", "stop", "demote", "migrate_to", "reload-agent"];

/** Returns the limit for a one-time operation. `call` is absent if an administrator or a rollout waits for the result. */
export function operationWaitLimit(state: NodeState, spec: OperationSpec, call: Call | undefined): Millis {
  const { operation, timeoutMs, params } = spec;
  const briefMs = Math.min(BRIEF_MS, timeoutMs);
  if (STARTS.includes(operation) && call)
    return (params.CRM_meta_on_fail ?? "restart") === "restart" ? briefMs : timeoutMs;
  if (!call || !CAN_WAIT.includes(operation)) return timeoutMs;
  if (!mayBeUnserved(state)) return Math.max(timeoutMs, SHORTAGE_TIMEOUT_MS);
  // An address can leave during a shortage, without a failed stop.
  if (operation === "monitor" || !implementsLease(spec.agent)) return timeoutMs;
  return operation === "stop" ? 0 : briefMs;
}

/** Returns the limit for a recurring monitor. There is none if an event would reveal the end of the resource. */
export function monitorWaitLimit({ call: { spec }, isSuspect }: RecurringOperation): Millis {
  if (isSuspect) return BRIEF_MS;
  const traits = traitsOf(spec.agent);
  const isWatched = traits.watchesMainProcess || traits.role === "observer" || implementsLease(spec.agent);
  return isWatched || spec.agent.class === "systemd" ? Infinity : Math.max(spec.timeoutMs, SHORTAGE_TIMEOUT_MS);
}

function mayBeUnserved(state: NodeState): boolean {
  const { nodes } = state.status;
  const own = nodes[state.settings.self];
  if (state.fenced || !own || !isQuorate(state)) return true;
  const faults = nodeFaults(newestRevision(state).configuration, own);
  return faults.some(({ effect }) => effect === "serves-nobody") || Object.values(nodes).some(awaitsRecovery);
}

/** Returns whether a resource has failed on the node, and has not been stopped since. */
function awaitsRecovery({ state, operations }: NodeStatus): boolean {
  if (state !== "member") return false;
  return Object.values(operations).some((record) => {
    if (!isFailedOperation(record)) return false;
    const stop = operations[operationKey(record.resource, "stop", 0)];
    const start = operations[operationKey(record.resource, "start", 0)];
    const hasStopped = stop !== undefined && stop.callId > record.callId && provesInactive(stop);
    return !hasStopped && (start?.callId ?? 0) <= record.callId;
  });
}
