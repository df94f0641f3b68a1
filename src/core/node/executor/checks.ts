/**
 * Decides which health checks run on this node, and keeps their results. The host repeats the attempts by itself and
 * reports only changes. See docs/internals/service-health.md.
 *
 * Never: a result outlives its check; a restart of the daemon removes a result that the status has.
 */

import { HELD_CONNECTIONS_ATTRIBUTE } from "../../addresses/handover/settings.js";
import { mayBeUnit } from "../../cib/agent-traits.js";
import type { Values } from "../../cib/configuration.js";
import { peerSeries } from "../../cib/health/check-evidence.js";
import type { CheckResult, CheckResults } from "../../cib/health/check-results.js";
import { type CheckRun, checkAgentType, parseCheck } from "../../cib/health/check-settings.js";
import { type ConfiguredCheck, findCheck, listChecks } from "../../cib/health/checks.js";
import { provesInactive } from "../../cib/operations/operation-result.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { isSecretName } from "../../cib/secrets/passwords.js";
import { withSecretValues } from "../../cib/secrets/secret-values.js";
import { lastFailureKey, type NodeStatus, type OperationRecord, operationKey } from "../../cib/status.js";
import { deepEqual } from "../../model/deep-equal.js";
import { primitiveId, type ResourceId } from "../../model/names.js";
import { areIdentical, getOwn, memoize } from "../../model/records.js";
import { newestRevision } from "../context/queries.js";
import { peerListeners, withListenerHints } from "./check-listeners.js";
import { logCheckResult } from "./local-log.js";
import { checkFailure } from "./monitor-tolerance.js";
import { restartMonitors } from "./operations.js";
import { updateExpiredStartPeriods, withStartPeriod } from "./start-period.js";
import type { NodeState, StepContext } from "./state.js";
import { setExecutorState } from "./writer.js";

const ENDS_SERVICE: readonly string[] = ["stop", "migrate_to"];
const STARTS_OR_ENDS: readonly string[] = ["start", ...ENDS_SERVICE];

/** This node's operations that start or end a resource, and its active resources, by the id of the primitive. */
type LocalSpecs = Readonly<Record<"running" | "active", ReadonlyMap<ResourceId, readonly OperationSpec[]>>>;

const byPrimitive = (specs: readonly OperationSpec[]) => Map.groupBy(specs, ({ resource }) => primitiveId(resource));

/** Starts, changes and ends the host's checks. Called after every step. */
export function updateChecks(context: StepContext): void {
  const { execution, unreported, checks } = context.state.executor;
  const revision = newestRevision(context.state);
  const { status } = context.state;
  const running = Object.values(execution.calls).flatMap(({ spec }) =>
    STARTS_OR_ENDS.includes(spec.operation) ? spec : [],
  );
  const inputs = [
    revision,
    execution.active,
    unreported.specs,
    ...Object.values(status.nodes).map(evidenceOf),
    ...running,
  ];
  if (areIdentical(inputs, checks.inputs)) return;
  const onlyUnreported = Object.values(unreported.specs).filter(({ resource }) => !getOwn(execution.active, resource));
  const specs: LocalSpecs = {
    running: byPrimitive(running),
    active: byPrimitive([...Object.values(execution.active), ...onlyUnreported]),
  };
  const runs = runsOfDeletedChecks(context.state, specs);
  const listeners = peerListeners(context, listChecks(revision.configuration));
  for (const check of listChecks(revision.configuration)) {
    const spec = runningSpec(specs, check);
    const plain = spec && checkRun(context.state, check, spec.params);
    if (!plain) continue;
    const run = withListenerHints(plain, check, spec, getOwn(listeners, check.id));
    const runsDependent = (node: NodeStatus) => check.dependents.some(({ resource }) => mayServe(node, resource));
    runs[check.id] = check.isCompared
      ? { ...run, peers: peerSeries(status, context.self, check.id, runsDependent) }
      : run;
  }
  for (const resource of new Set([...Object.keys(checks.runs), ...Object.keys(runs)])) {
    const run = getOwn(runs, resource);
    if (deepEqual(run, getOwn(checks.runs, resource))) continue;
    const isDeleted = !run && !findCheck(revision.configuration, resource);
    context.emit({
      kind: "set-check",
      resource,
      run,
      resumes: checks.inputs.length === 0,
      ...(isDeleted && { isDeleted }),
    });
  }
  const kept = Object.entries(checks.results).filter(([resource]) => Object.hasOwn(runs, resource));
  const results = kept.length === Object.keys(checks.results).length ? checks.results : Object.fromEntries(kept);
  const expiredStartPeriods = Object.fromEntries(
    Object.entries(checks.expiredStartPeriods).filter(([id]) => findCheck(revision.configuration, id)),
  );
  setExecutorState(context, { checks: { inputs, runs, results, expiredStartPeriods, listeners } });
}

/** Returns the part of a node's status that `peerSeries` depends on. */
function evidenceOf(node: NodeStatus): object | undefined {
  const results = node.state === "member" ? node.conditions?.checks : undefined;
  return results && failures(results).length > 0 ? node : results;
}

const failures = memoize((results: CheckResults) => Object.values(results).filter(({ state }) => state === "failing"));

/**
 * Returns the names of the attributes that show a drain. An address may depend on a check through another resource, so
 * every drain counts.
 */
const drainsIn = memoize((attributes: Values) =>
  Object.keys(attributes).filter((name) => name.startsWith(HELD_CONNECTIONS_ATTRIBUTE)),
);

/** Returns false only if the records prove that the resource is stopped on the node, and the node drains nothing. */
function mayServe({ operations, attributes }: NodeStatus, resource: ResourceId): boolean {
  let latest: OperationRecord | undefined;
  for (const operation of ["monitor", "start", "migrate_from", "stop"]) {
    const record = operations[operationKey(resource, operation, 0)];
    if (record && record.callId >= (latest?.callId ?? 0)) latest = record;
  }
  const hasFailed = (operations[lastFailureKey(resource)]?.callId ?? -1) >= (latest?.callId ?? 0);
  return !latest || hasFailed || !provesInactive(latest) || drainsIn(attributes).length > 0;
}

/**
 * Returns paused runs for the check agents that are deleted but still active, so that they keep their results until
 * they are stopped. This node has a revision before the DC commits it, and until then the old rules would take the
 * missing attribute for a failure.
 */
function runsOfDeletedChecks(state: NodeState, specs: LocalSpecs): Record<ResourceId, CheckRun> {
  const { configuration } = newestRevision(state);
  const isActive = (id: ResourceId) => (["check", "ping"] as const).some((owner) => runningSpec(specs, { id, owner }));
  return Object.fromEntries(
    Object.entries(state.executor.checks.runs)
      .filter(([id]) => !findCheck(configuration, id) && isActive(id))
      .map(([id, run]) => [id, { ...run, isPaused: true }]),
  );
}

/**
 * Returns the operation with whose parameters the check's resource runs here. A check agent counts from the beginning
 * of its start, which waits for the first result. Any other resource counts from the end of its start until a stop
 * begins.
 */
function runningSpec(
  specs: LocalSpecs,
  { id, owner }: Pick<ConfiguredCheck, "id" | "owner">,
): OperationSpec | undefined {
  const isOwn = ({ agent }: OperationSpec) => (checkAgentType(agent) ?? "resource") === owner;
  const running = specs.running.get(id)?.filter(isOwn) ?? [];
  const active = specs.active.get(id)?.find(isOwn);
  const start = running.find(({ operation }) => operation === "start");
  if (owner !== "resource") return start ?? active;
  const isEnding = [...running, active].some((spec) => spec && ENDS_SERVICE.includes(spec.operation));
  return start || isEnding ? undefined : active;
}

/**
 * Restarts the resource's check if it is failing, because the administrator may have repaired the service since its
 * last attempts. Call it before a monitor is armed, as when maintenance ends.
 */
export function restartFailingCheck(context: StepContext, { resource: instance, interval }: OperationSpec): void {
  const { checks } = context.state.executor;
  const resource = primitiveId(instance);
  const running = getOwn(checks.runs, resource);
  if (interval === 0 || !running || !checkFailure(checks, instance)) return;
  forgetCheckResult(context, resource);
  // With the shortest start period, one pass or `fall` failures decide.
  const fresh = { ...running, settings: { ...running.settings, startPeriodMs: 1 } };
  for (const run of [undefined, fresh]) context.emit({ kind: "set-check", resource, run, resumes: false });
}

export function forgetCheckResult(context: StepContext, resource: ResourceId): void {
  const { checks } = context.state.executor;
  const { [resource]: _result, ...results } = checks.results;
  setExecutorState(context, { checks: { ...checks, results } });
}

/** Returns the check as it runs here, or else as it is configured. */
export function findCheckRun(state: NodeState, id: ResourceId): CheckRun | undefined {
  const check = findCheck(withSecretValues(newestRevision(state)), id);
  return getOwn(state.executor.checks.runs, id) ?? (check && checkRun(state, check, check.params));
}

/**
 * Returns what the host needs to run the check, or undefined if its settings are invalid. `params` are those of the
 * resource, with the values of its secrets.
 */
function checkRun(state: NodeState, check: ConfiguredCheck, params: Values): CheckRun | undefined {
  const stored = getOwn(newestRevision(state).secrets, check.id);
  let parsed = parsedRuns.get(params);
  if (parsed?.check !== check || parsed.stored !== stored) {
    parsed = { check, stored, run: parseRun(check, params, stored) };
    parsedRuns.set(params, parsed);
  }
  const { run } = parsed;
  return run && { ...run, settings: withStartPeriod(state, check, run.settings) };
}

/** The last result of `parseRun` for each set of parameters. Every step of a failover needs those of all checks. */
const parsedRuns = new WeakMap<
  Values,
  { check: ConfiguredCheck; stored: Values | undefined; run: CheckRun | undefined }
>();

/** Returns the parsed check, or undefined if its settings are invalid. `stored` has the secrets of the resource. */
function parseRun(check: ConfiguredCheck, params: Values, stored: Values = {}): CheckRun | undefined {
  const { id: resource, owner, isPaused } = check;
  const parsed = parseCheck(owner, resource, owner === "resource" ? check.params : params, check.monitorMs);
  if (!parsed.ok) return undefined;
  const own = Object.entries(params).filter(([name]) => !name.startsWith("CRM_meta_"));
  const secrets = own.flatMap(([name, value]) => (isSecretName(name) || Object.hasOwn(stored, name) ? value : []));
  return { resource, settings: parsed.settings, params: Object.fromEntries(own), secrets, isPaused };
}

export function handleCheckChanged(context: StepContext, resource: ResourceId, result: CheckResult): void {
  const { checks, execution } = context.state.executor;
  if (!Object.hasOwn(checks.runs, resource)) return;
  logCheckResult(context, resource, result);
  const wasFailing = checkFailure(checks, resource) !== undefined;
  const expiredStartPeriods = updateExpiredStartPeriods(checks, resource, result, context.now.wall);
  const changed = { ...checks, expiredStartPeriods, results: { ...checks.results, [resource]: result } };
  setExecutorState(context, { checks: changed });
  const failure = checkFailure(changed, resource);
  if (wasFailing === (failure !== undefined)) return;
  // A check that could not be made for long fails too, which is not the fault of the resource.
  const known = failure && context.state.executor.shortage ? { ...failure, notReady: true } : failure;
  // The check of a unit also fails during `systemctl restart`, which only its monitor can tell.
  for (const [instance, { agent }] of Object.entries(execution.active))
    if (primitiveId(instance) === resource) restartMonitors(context, instance, mayBeUnit(agent) ? undefined : known);
}

/**
 * Returns the results to report. A check that an earlier daemon started keeps its `stored` result until it has a new
 * one.
 */
export function ownCheckResults({ executor: { checks } }: NodeState, stored: CheckResults): CheckResults {
  if (Object.keys(checks.results).length === Object.keys(checks.runs).length) return checks.results;
  const inherited = Object.entries(stored).filter(([id]) => getOwn(checks.runs, id) && !getOwn(checks.results, id));
  return inherited.length === 0 ? checks.results : { ...checks.results, ...Object.fromEntries(inherited) };
}
