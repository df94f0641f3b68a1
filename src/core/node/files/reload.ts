/**
 * Reloads the active instances of a resource on this node, and monitors each afterwards. Neither result enters the
 * status: if the resource has really failed, its recurring monitor reports that.
 *
 * Never: an instance that is stopped or stopping is reloaded. Some agents would start it.
 */

import { isDrainingStop, traitsOf } from "../../cib/agent-traits.js";
import { configuredOptions, withTimeoutFrom } from "../../cib/operations/configured-operations.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { actingView } from "../../cluster/membership/membership.js";
import { primitiveId, type ResourceId } from "../../model/names.js";
import { describeExitCode, OcfRc } from "../../model/ocf.js";
import { getOwn } from "../../model/records.js";
import type { OperationResult } from "../../protocol/host-io.js";
import { newestRevision } from "../context/queries.js";
import { computePlan } from "../context/readiness-plan.js";
import { ACTIVE_CODES } from "../executor/active-resources.js";
import { isMigratingAway } from "../executor/address-repair.js";
import { findUnmanaged } from "../executor/lost-addresses.js";
import { CANCELS_MONITORS, runOperation } from "../executor/operations.js";
import type { NodeState, Reload, StepContext } from "./state.js";
import { setFilesState } from "./writer.js";

export function queueReload(context: StepContext, resource: ResourceId, request?: Reload["request"]): void {
  setFilesState(context, {
    reloads: [...context.state.files.reloads, { resource, done: [], ...(request && { request }) }],
  });
}

/** Starts the next operation of the first reload, if it can. Removes and returns that reload once it has ended. */
export function advanceReloads(context: StepContext): Reload | undefined {
  const [reload, ...others] = context.state.files.reloads;
  if (!reload || reload.running || !actingView(context.state.membership)) return undefined;
  if (reload.error === undefined && (isBusy(context.state, reload.resource) || startNextInstance(context, reload)))
    return undefined;
  setFilesState(context, { reloads: others });
  return reload;
}

/**
 * Returns the parameters of the primitive's instances that may be active here. A proxy that is stopping does not count: it
 * accepts no clients, and reads its files at its next start.
 */
export function activeInstances(
  { executor: { execution } }: NodeState,
  resource: ResourceId,
): readonly OperationSpec[] {
  const isStopping = (instance: ResourceId) =>
    Object.values(execution.calls).some(({ spec }) => spec.resource === instance && isDrainingStop(spec));
  return Object.values(execution.active).filter(
    (spec) => primitiveId(spec.resource) === resource && !isStopping(spec.resource),
  );
}

/** Returns whether an operation is running whose result can change which instances are active. */
function isBusy({ executor: { execution } }: NodeState, resource: ResourceId): boolean {
  return Object.values(execution.calls).some(
    ({ spec }) => spec.interval === 0 && primitiveId(spec.resource) === resource && !isDrainingStop(spec),
  );
}

function startNextInstance(context: StepContext, reload: Reload): boolean {
  const active = activeInstances(context.state, reload.resource).find(
    ({ resource }) => !reload.done.includes(resource) && !isMigratingAway(context, resource),
  );
  if (active) {
    run(context, reload, mayHaveBeenMovedByHand(context, active) ? "presence" : "reload", active);
    return true;
  }
  // After a restart of the daemon, the resource may be running although the DC has not probed it yet.
  const records = Object.values(context.state.status.nodes[context.self]?.operations ?? {});
  const isProbed = records.some(
    (each) => primitiveId(each.resource) === reload.resource && (each.outcome !== "pending" || isDrainingStop(each)),
  );
  if (isProbed || reload.done.length > 0) return false;
  // A resource in maintenance keeps running while the daemon is stopped, so probe it before the reload is skipped.
  const target = getOwn(computePlan(context, "eventually").targets, reload.resource);
  if (target) run(context, reload, "probe", target.spec);
  return target !== undefined;
}

/** Returns whether a reload could start a second instance. Some agents start a resource that their reload finds stopped. */
function mayHaveBeenMovedByHand(context: StepContext, { resource, agent }: OperationSpec): boolean {
  return traitsOf(agent).requires === undefined && findUnmanaged(context, resource) !== undefined;
}

type Step = NonNullable<Reload["running"]>["step"];

function run(context: StepContext, reload: Reload, step: Step, spec: OperationSpec): void {
  const correlationId = context.allocateCorrelationId();
  replaceFirst(context, { ...reload, running: { step, correlationId, spec } });
  runOperation(context, correlationId, buildOperation(context.state, step, spec));
}

function buildOperation(state: NodeState, step: Step, spec: OperationSpec): OperationSpec {
  // Agents are more lenient in a probe, so the health check is the recurring monitor if there is one.
  const recurring = Object.values(state.executor.execution.recurring)
    .map(({ call }) => call.spec)
    .find(({ resource, operation }) => resource === spec.resource && operation === "monitor");
  if (step === "monitor" && recurring) return recurring;
  const operation = step === "reload" ? "reload" : "monitor";
  const options = configuredOptions(newestRevision(state).configuration, primitiveId(spec.resource), operation);
  const meta = { CRM_meta_name: operation, CRM_meta_interval: "0" };
  return withTimeoutFrom(options, { ...spec, operation, interval: 0, params: { ...spec.params, ...meta } });
}

/** Returns false if the operation was not part of a reload. */
export function handleReloadResult(context: StepContext, correlationId: number, result: OperationResult): boolean {
  const [first] = context.state.files.reloads;
  if (first?.running?.correlationId !== correlationId) return false;
  const { running, ...reload } = first;
  const { step, spec } = running;
  const succeeded = hasSucceeded(step, result);
  const isChanging = Object.values(context.state.executor.execution.calls).some(
    (call) => call.spec.resource === spec.resource && CANCELS_MONITORS.has(call.spec.operation),
  );
  if (step === "reload") {
    const text = `reload of ${spec.resource}: ${succeeded ? "ok" : describeFailure(result)}`;
    context.trace(succeeded ? "info" : "warn", "operation.reloaded", { resource: spec.resource, rc: result.rc }, text);
  }
  if (step !== "probe" && !succeeded) {
    const action = step === "monitor" ? "the health check after the reload" : "the reload";
    replaceFirst(context, { ...reload, error: `${action} of ${spec.resource} failed: ${describeFailure(result)}` });
  } else if (!succeeded || step === "monitor" || isChanging)
    replaceFirst(context, { ...reload, done: [...reload.done, spec.resource] });
  else if (actingView(context.state.membership)) run(context, reload, step === "reload" ? "monitor" : "reload", spec);
  // A node without a view starts no operation. The instance is reloaded again in the next view.
  else replaceFirst(context, reload);
  return true;
}

function hasSucceeded(step: Step, { kind, rc }: OperationResult): boolean {
  // A reload may be the cure for an instance that runs but fails its monitor.
  if (step === "presence") return rc !== OcfRc.notRunning;
  // A reload that leaves the old configuration active reports the resource as degraded.
  return kind === "exited" && (step === "reload" ? rc === OcfRc.ok : ACTIVE_CODES.includes(rc));
}

function describeFailure({ kind, rc, exitReason }: OperationResult): string {
  if (kind === "exited" && rc === OcfRc.unimplemented) return "the agent does not support this action";
  const outcome = kind === "timed-out" ? "timed out" : describeExitCode(rc);
  return exitReason ? `${exitReason} (${outcome})` : outcome;
}

function replaceFirst(context: StepContext, reload: Reload): void {
  setFilesState(context, { reloads: [reload, ...context.state.files.reloads.slice(1)] });
}
