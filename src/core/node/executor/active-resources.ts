/**
 * Tracks which resources may be active on this node, and with which parameters they were started or found.
 *
 * The host keeps a copy until the next boot, so that the next daemon can find a resource that has been deleted from the
 * configuration but not stopped (deleted-resources.ts).
 */

import { addsAddress } from "../../cib/addresses/address-operations.js";
import { isProbe } from "../../cib/operations/operation-result.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import type { ResourceId } from "../../model/names.js";
import { type ExitCode, OcfRc } from "../../model/ocf.js";
import { getOwn, memoize, withoutKey } from "../../model/records.js";
import type { OperationResult } from "../../protocol/host-io.js";
import type { ExecutionState, StepContext } from "./state.js";
import { setExecutorState } from "./writer.js";

export const STARTS: readonly string[] = ["start", "migrate_from"];
/** Operations whose success shows that the resource is active. */
export const PROVES_ACTIVE: readonly string[] = [
  "start",
  "migrate_from",
  "monitor",
  "promote",
  "demote",
  "reload-agent",
];
/** Operations after which the resource runs with the operation's parameters. */
const APPLIES_PARAMS: readonly string[] = ["start", "migrate_from", "reload-agent"];

/** Exit codes that mean that the resource is active. */
export const ACTIVE_CODES: readonly ExitCode[] = [OcfRc.ok, OcfRc.promoted, OcfRc.degraded, OcfRc.degradedPromoted];

/**
 * Records the resource as active if the operation starts it. Call it before every operation, because the daemon may die
 * while an agent is starting the resource.
 */
export function recordStart(context: StepContext, spec: OperationSpec): void {
  if (STARTS.includes(spec.operation)) recordActive(context, spec.resource, spec);
}

/** Sets or removes the host's record of a resource. The record stays while the resource owes a stop (owed-stops.ts). */
export function recordActive(context: StepContext, resource: ResourceId, spec: OperationSpec | undefined): void {
  const owed = getOwn(context.state.executor.owedStops, resource);
  context.emit({ kind: "record-active", resource, spec: owed ? { ...owed.spec, owedStop: owed.cause } : spec });
}

/**
 * Updates whether the resource may be active here, and with which parameters. Call it with the result of every
 * operation.
 */
export function trackActiveResource(context: StepContext, spec: OperationSpec, { kind, rc }: OperationResult): void {
  const { resource, operation } = spec;
  const { execution, unreported } = context.state.executor;
  const existing = getOwn(execution.active, resource);
  if (kind === "exited" && rc === (operation === "stop" ? OcfRc.ok : OcfRc.notRunning)) {
    if (existing || getOwn(unreported.specs, resource)) setActive(context, resource, undefined);
    return;
  }
  const isActive = kind === "exited" && ACTIVE_CODES.includes(rc) && PROVES_ACTIVE.includes(operation);
  const mayBeActive = isActive || (STARTS.includes(operation) && rc !== OcfRc.notInstalled);
  // A wrong parameter may be what made a stop fail. The probe after the cleanup then brings the corrected one.
  const isCorrection = isProbe(spec) && existing?.operation === "stop";
  const hasNewParams = isActive && (APPLIES_PARAMS.includes(operation) || isCorrection);
  if (operation === "stop" || hasNewParams || (mayBeActive && !existing)) setActive(context, resource, spec);
}

/** Records the resource as active with `spec`, or as inactive if that is undefined. */
export function setActive(context: StepContext, resource: ResourceId, spec: OperationSpec | undefined): void {
  const { execution, unreported } = context.state.executor;
  const active = withoutKey(execution.active, resource);
  if (spec) active[resource] = spec;
  const specs = withoutKey(unreported.specs, resource);
  setExecutorState(context, {
    execution: { ...execution, active },
    unreported: { ...unreported, specs },
  });
  recordActive(context, resource, spec);
}

/** Returns the resources whose addresses a running operation adds. */
export const resourcesBeingAdded = memoize(
  (calls: ExecutionState["calls"]) =>
    new Set(Object.values(calls).flatMap(({ spec }) => (addsAddress(spec) ? spec.resource : []))),
);
