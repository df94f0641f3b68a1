/**
 * Remembers that a resource owes a stop on this node, from the beginning of a change of role until one has succeeded.
 * Many agents report a server as "not running" while it recovers or shuts down, so a probe cannot take the place of that
 * stop. The records in the status do not suffice, because an expiry, a change, an undo and a new daemon all erase them.
 *
 * Never: a probe reports a resource as stopped while it owes a stop, unless an administrator has cleaned it up.
 */

import { traitsOf } from "../../cib/agent-traits.js";
import { isProbe } from "../../cib/operations/operation-result.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { operationKey } from "../../cib/status.js";
import type { StatusChange } from "../../cib/status-changes.js";
import type { ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { getOwn, withoutKey } from "../../model/records.js";
import type { OperationResult, OwedStopCause } from "../../protocol/host-io.js";
import { newestRevision } from "../context/queries.js";
import { ACTIVE_CODES, recordActive, STARTS } from "./active-resources.js";
import { definitionOf, foundNothing, isSameDefinition } from "./definitions.js";
import { findPrimitive } from "./revision-lookup.js";
import type { Call, NodeState, OwedStop, StepContext } from "./state.js";
import { setExecutorState } from "./writer.js";

const ROLE_CHANGES: readonly string[] = [...STARTS, "promote", "demote", "stop"];

export function owedStopOf(state: NodeState, resource: ResourceId): OwedStop | undefined {
  return getOwn(state.executor.owedStops, resource);
}

/** Records that a change of role has begun. Call it before every operation, because the daemon may die during it. */
export function beginOwedStop(context: StepContext, spec: OperationSpec): void {
  const definition = definitionOf(context.state, spec.resource);
  if (!ROLE_CHANGES.includes(spec.operation) || definition?.kind !== "started") return;
  if (owedStopOf(context.state, spec.resource)) return;
  oweStop(context, STARTS.includes(spec.operation) ? "starting" : "unconfirmed", definition.spec);
}

/** Records what the result shows. Call it after `trackDefinition` and `trackActiveResource`. */
export function trackOwedStop(context: StepContext, { spec, isExcused }: Call, result: OperationResult): void {
  const { resource, operation, params } = spec;
  const kind = definitionOf(context.state, resource)?.kind;
  const isActive = result.kind === "exited" && ACTIVE_CODES.includes(result.rc);
  if (operation === "stop") {
    if (kind === "not-started" || params.CRM_meta_on_fail === "ignore") endOwedStop(context, resource);
    else if (isExcused) oweStop(context, "excused", spec);
    else if (kind === "stop-failed") oweStop(context, "unconfirmed", spec);
  } else if (STARTS.includes(operation)) {
    if (isActive || kind === "start-rejected") endOwedStop(context, resource);
    else oweStop(context, "unconfirmed", spec);
  } else if (isActive && (isProbe(spec) || ROLE_CHANGES.includes(operation))) {
    endOwedStop(context, resource);
  }
}

/**
 * Passes the stop that a deleted resource owes on to one with the same definition, which is the same service under a new
 * name. Returns the operation of the deleted resource, or undefined if there is none. Call it before `withOwedStop`.
 */
export function inheritOwedStop(context: StepContext, spec: OperationSpec): OperationSpec | undefined {
  const { state } = context;
  if (!isProbe(spec) || owedStopOf(state, spec.resource)) return undefined;
  for (const [former, owed] of Object.entries(state.executor.owedStops)) {
    if (findPrimitive(newestRevision(state), former) || isChangingRole(state, former)) continue;
    if (!isSameDefinition(state, owed.spec, spec)) continue;
    setOwedStop(context, spec.resource, { ...owed, spec: { ...owed.spec, resource: spec.resource } });
    setOwedStop(context, former, undefined);
    return owed.spec;
  }
  return undefined;
}

/**
 * Returns a failure if the call is a probe that has missed a resource which owes a stop, and otherwise `result`. The
 * scheduler recovers from a failed probe with a stop.
 */
export function withOwedStop(state: NodeState, call: Call, result: OperationResult): OperationResult {
  const { spec, configuredProbe } = call;
  const cause = owedStopOf(state, spec.resource)?.cause;
  if (!cause || !isProbe(spec) || !foundNothing(result) || isChangingRole(state, spec.resource)) return result;
  // An agent that rejects the probe has probably rejected the start, and its stop would only get the node fenced.
  if (cause === "starting" && result.rc !== OcfRc.notRunning) return result;
  // The stop must get the corrected definition, which the next probe brings.
  if (cause === "excused" && configuredProbe) return result;
  const exitReason = "its last operation did not succeed, so it may still be running";
  return { ...result, kind: "exited", rc: OcfRc.error, exitReason };
}

/** Lets the next probe decide about the resources that an administrator has cleaned up on this node. */
export function waiveOwedStops(context: StepContext, changes: readonly StatusChange[]): void {
  for (const change of changes) {
    if (change.kind !== "clear-operations" || change.node !== context.self || !change.isRequested) continue;
    for (const resource of Object.keys(context.state.executor.owedStops)) {
      const keys = [...ROLE_CHANGES, "monitor"].map((operation) => operationKey(resource, operation, 0));
      if (keys.some((key) => change.keys.includes(key))) endOwedStop(context, resource);
    }
  }
}

function isChangingRole({ executor }: NodeState, resource: ResourceId): boolean {
  return Object.values(executor.execution.calls).some(
    ({ spec }) => spec.resource === resource && ROLE_CHANGES.includes(spec.operation),
  );
}

function oweStop(context: StepContext, cause: OwedStopCause, spec: OperationSpec): void {
  // The probes of our own addresses, proxies and checks overlook nothing, and a fence device runs nothing.
  const isProbeReliable = traitsOf(spec.agent).requires !== undefined || spec.agent.class === "stonith";
  if (isProbeReliable && cause !== "excused") endOwedStop(context, spec.resource);
  else setOwedStop(context, spec.resource, { cause, spec });
}

function endOwedStop(context: StepContext, resource: ResourceId): void {
  const { state } = context;
  if (owedStopOf(state, resource) && !isChangingRole(state, resource)) setOwedStop(context, resource, undefined);
}

function setOwedStop(context: StepContext, resource: ResourceId, owed: OwedStop | undefined): void {
  const { executor } = context.state;
  const owedStops = withoutKey(executor.owedStops, resource);
  if (owed) owedStops[resource] = owed;
  setExecutorState(context, { owedStops });
  recordActive(context, resource, getOwn(executor.execution.active, resource));
}
