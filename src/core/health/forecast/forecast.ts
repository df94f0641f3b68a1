/** Runs the scheduler and simulates its transitions until the cluster has settled, and records what happens. */

import { listChecks } from "../../cib/health/checks.js";
import { NO_CONDITIONS } from "../../cib/health/conditions.js";
import { preventsStart } from "../../cib/health/readiness.js";
import { stoppingMembers } from "../../cib/node-stops.js";
import { inputWithSecrets } from "../../client/scheduler-input.js";
import { at } from "../../model/collections.js";
import { type NodeName, primitiveId, type ResourceId, sortedNames } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { publicText } from "../../model/public-text.js";
import { getOwn, mapValues, memoize } from "../../model/records.js";
import type { ClusterState } from "../../protocol/client-api.js";
import { applyGraph } from "../../resources/planner/apply-graph.js";
import { StatusEditor } from "../../resources/planner/status-editor.js";
import { findStopObstacles, type StopObstacle } from "../../resources/planner/stop-obstacles.js";
import { type ClusterView, currentView, observedView } from "../../resources/scheduler/current.js";
import { findDepartures } from "../../resources/scheduler/departures.js";
import type { Action, ResourceAction } from "../../resources/scheduler/graph.js";
import { type ScheduleInput, withStatus } from "../../resources/scheduler/input.js";
import type { Observation } from "../../resources/scheduler/observe/observation.js";
import { runScheduler, type SchedulerRun } from "../../resources/scheduler/pipeline.js";
import { withAssumedResults } from "./assumed-results.js";
import { applyNodeEvents } from "./node-events.js";

/** The prediction that a primitive would not work on a node. */
export interface TrialFailure {
  /**
   * `readiness`: it cannot start. `check`: it can start, but its health check would fail. `driver`: it can start, but
   * a provider would not deliver its address.
   */
  readonly kind: "readiness" | "check" | "driver";
  readonly resource: ResourceId;
  readonly node: NodeName;
  readonly reason: string;
}

export interface Forecast {
  /** The settled cluster, after the stopping nodes that can leave have left. */
  readonly state: ClusterState;
  readonly view: ClusterView;
  /** The cluster before the first simulated action. */
  readonly observed: ClusterView;
  readonly runs: readonly SchedulerRun[];
  /** The actions that succeeded, in order. */
  readonly actions: readonly Action[];
  /** The checks that made an action fail. */
  readonly failures: readonly TrialFailure[];
  /** The resources that block the stop of a node. */
  readonly obstacles: readonly StopObstacle[];
}

/** Where a primitive runs. `serving` has only the promoted instances, if the primitive is promotable. */
export interface Location {
  readonly active: readonly NodeName[];
  readonly serving: readonly NodeName[];
}

export const NOWHERE: Location = { active: [], serving: [] };

/**
 * Returns the predicted state once the cluster has settled, with the actions and failures on the way. A start fails
 * where the node's own check or one of `checks` says so. Throws if the scheduler does.
 */
export function forecast(state: ClusterState, checks: readonly TrialFailure[], now: number): Forecast {
  const drained = settle(withoutBlocks(inputWithSecrets(state, now)), checks);
  const { status } = drained.input;
  const obstacles = stoppingMembers(status).length > 0 ? findStopObstacles(runScheduler(drained.input)) : [];
  const down = findDepartures(status, (node) => !obstacles.some((each) => each.node === node));
  const afterwards = down.length > 0 ? settle(applyNodeEvents(drained.input, state, { down }), checks) : undefined;
  const { input, view } = afterwards ?? drained;
  const phases = afterwards ? [drained, afterwards] : [drained];
  return {
    state: { ...state, status: { ...input.status, oneShotRequests: [] }, quorate: input.quorate },
    view,
    observed: observedView(at(drained.runs, 0)),
    runs: phases.flatMap(({ runs }) => runs),
    actions: phases.flatMap(({ actions }) => actions),
    failures: phases.flatMap(({ failures }) => failures),
    obstacles,
  };
}

/**
 * Returns the cluster after it has recovered from the loss of a node, assuming that fencing works. That includes the
 * retries of failed resources, whose starts succeed unless a readiness test or one of `checks` says otherwise.
 */
export function afterLoss(state: ClusterState, node: NodeName, checks: readonly TrialFailure[], now: number) {
  const input = applyNodeEvents(inputWithSecrets(state, now), state, { fail: [node] });
  let phase = settle(input, checks, "first-success");
  const failures = [...phase.failures];
  const { model, observation } = at(phase.runs, 0);
  const hadBans = observation.instances.some(({ retryable }) => retryable.length > 0);
  if (!hadBans) return { view: phase.view, failures, model };
  // A round lifts the bans of one node for each service, and the next round tries another node.
  for (let round = 0; round < phase.view.nodes.length; round++) {
    phase = settle(withRetries(phase.input, failures), checks);
    failures.push(...phase.failures);
    if (pendingRetries(at(phase.runs, phase.runs.length - 1), failures).length === 0) break;
  }
  return { view: phase.view, failures, model };
}

/** Returns the input after the retries that the scheduler plans for it, without waiting until they are due. */
function withRetries(input: ScheduleInput, failures: readonly TrialFailure[]): ScheduleInput {
  const editor = new StatusEditor(input);
  for (const retry of pendingRetries(runScheduler(input), failures))
    editor.clearHistory({ kind: "clear", id: 0, after: [], ...retry, scope: "history" });
  return editor.result();
}

/** Returns the retries that a run plans, except those that would repeat one of the simulated `failures`. */
function pendingRetries({ plan, observation }: SchedulerRun, failures: readonly TrialFailure[]) {
  return plan.retries
    .map(({ instance, node }) => ({
      resource: at(observation.instances, instance).historyId,
      node: at(observation.nodes, node).name,
    }))
    .filter(
      ({ resource, node }) => !failures.some((each) => each.resource === primitiveId(resource) && each.node === node),
    );
}

/** Returns where each primitive runs, including deleted ones. Fence devices serve no clients, and are left out. */
export function locations({ observation }: Pick<ClusterView, "observation">): ReadonlyMap<ResourceId, Location> {
  return observedLocations(observation);
}

/** Returns the nodes on which the primitive runs, in any role. */
export function activeNodes(view: Pick<ClusterView, "observation">, id: ResourceId): readonly NodeName[] {
  return locations(view).get(id)?.active ?? [];
}

const observedLocations = memoize((observation: Observation): ReadonlyMap<ResourceId, Location> => {
  const result = new Map<ResourceId, Location>();
  for (const { resource, active } of observation.instances) {
    if (resource.isFenceDevice) continue;
    const healthy = active.filter(
      ({ node, failure }) => !failure && at(observation.nodes, node).presence !== "offline",
    );
    const serving = resource.clone?.promotable ? healthy.filter(({ role }) => role === "Promoted") : healthy;
    const id = primitiveId(resource.id);
    const known = result.get(id) ?? NOWHERE;
    const add = (names: readonly NodeName[], more: typeof active) =>
      sortedNames(new Set([...names, ...more.map(({ node }) => at(observation.nodes, node).name)]));
    result.set(id, { active: add(known.active, healthy), serving: add(known.serving, serving) });
  }
  return result;
});

/**
 * Returns the outcome of simulating transitions until nothing changes, or their limit is reached. `first-success` ends
 * after the first transition without a failure, which saves a scheduler run.
 */
function settle(start: ScheduleInput, checks: readonly TrialFailure[], until: "idle" | "first-success" = "idle") {
  // Each failed start takes a further transition.
  const limit = Object.keys(start.nodeIds).length + 4;
  const runs: SchedulerRun[] = [];
  const actions: Action[] = [];
  const failures: TrialFailure[] = [];
  const execute = (action: Action) => {
    const failure = action.kind === "resource" ? findFailure(start, action, checks) : undefined;
    if (failure) failures.push(failure);
    else actions.push(action);
    return failure && OcfRc.notInstalled;
  };
  let input = withPassingResources(start);
  while (runs.length < limit) {
    const run = runScheduler(input);
    runs.push(run);
    if (run.graph.actions.every(changesNothing)) return { input, view: observedView(run), runs, actions, failures };
    const applied = applyGraph(input, run.graph, { execute });
    input = applied.input;
    if (until === "first-success" && !applied.abortedBy) break;
  }
  return { input, view: currentView(input), runs, actions, failures };
}

/**
 * Returns whether the action is a pseudo-action or a recurring operation. A probe is not among these: it may be what a
 * start is waiting for.
 */
function changesNothing(action: Action): boolean {
  return action.kind === "pseudo" || (action.kind === "resource" && action.interval > 0);
}

function findFailure(
  { status }: ScheduleInput,
  { operation, node, resource: historyId }: ResourceAction,
  checks: readonly TrialFailure[],
): TrialFailure | undefined {
  const isStart = operation === "start" || operation === "migrate_from";
  const isPromotion = operation === "promote";
  if (!isStart && !isPromotion && !operation.startsWith("reload")) return undefined;
  const resource = primitiveId(historyId);
  const problem = getOwn(status.nodes[node]?.conditions?.readiness, resource);
  if ((isStart || isPromotion) && preventsStart(problem))
    return { kind: "readiness", resource, node, reason: problem.reason };
  return isPromotion ? undefined : checks.find((check) => check.resource === resource && check.node === node);
}

/**
 * Returns the input with each `blocked` readiness problem reduced to `unready`. The scheduler then tries a blocked node
 * as a last resort. The outcome is the same, but the failure has a reason.
 */
function withoutBlocks(input: ScheduleInput): ScheduleInput {
  const nodes = mapValues(input.status.nodes, (node) => {
    const { conditions = NO_CONDITIONS } = node;
    const readiness = mapValues(conditions.readiness, (problem) =>
      problem.state === "blocked" ? { ...problem, state: "unready" as const } : problem,
    );
    return node.conditions ? { ...node, conditions: { ...conditions, readiness } } : node;
  });
  return withStatus(input, { nodes });
}

/**
 * Returns the input with a passing result for each resource's own check that has no result yet. A resource that starts
 * is expected to pass its own check.
 */
function withPassingResources(input: ScheduleInput): ScheduleInput {
  const own = listChecks(input.configuration).filter(({ owner }) => owner === "resource");
  if (own.length === 0) return input;
  const result = { state: "passing", since: input.now, reason: publicText`expected to pass` } as const;
  return withAssumedResults(input, (known) =>
    Object.fromEntries(own.map(({ id }) => [id, getOwn(known, id) ?? result])),
  );
}
