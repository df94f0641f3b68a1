/** The sequence stage: arranges the plan as a graph in which each action waits only for those that must precede it. */

import { implementsLease } from "../../../cib/agent-traits.js";
import { at } from "../../../model/collections.js";
import type { Model, OrderSide } from "../compile/model.js";
import { awaitedFencing, isAbandoned, needsUnfencing } from "../diff/fencing.js";
import { findStepsOnSide, firstActivationStep, instanceAt, isActivation, isMigrating } from "../diff/lookup.js";
import type { LifeCycleStep, Plan, Probe } from "../diff/plan.js";
import type { TransitionGraph } from "../graph.js";
import { monitorAction } from "./actions.js";
import { addNotifications, orderClonePhases, orderStopsAfterNotifyScripts, variablesByInstance } from "./clones.js";
import type { Vertex } from "./graph-builder.js";
import { orderOwnProbes, orderProbesAfterPredecessors, orderRelatedProbes } from "./probes.js";
import { TransitionBuilder } from "./transition.js";

/** The precedence rules. Where preferred orderings contradict each other, those of the earlier rule win. */
const ORDERING_RULES: readonly ((transition: TransitionBuilder) => void)[] = [
  orderFencing,
  orderUnfencing,
  orderOwnProbes,
  orderProbesAfterPredecessors,
  addNotifications,
  orderClonePhases,
  orderDependencies,
  orderAcrossStoppedInstances,
  orderAfterNotifications,
  addMonitors,
  addCleanups,
  addRetries,
  orderSerializations,
  orderRelatedProbes,
  orderStopsAfterNotifyScripts,
];

export function sequence(model: Model, plan: Plan): TransitionGraph {
  const transition = new TransitionBuilder(model, plan, variablesByInstance(model, plan));
  for (const rule of ORDERING_RULES) rule(transition);
  const { "batch-limit": batchLimit, "migration-limit": migrationLimit } = model.settings.options;
  return {
    actions: transition.graph.build(),
    ...(batchLimit > 0 ? { batchLimit } : {}),
    ...(migrationLimit > 0 ? { migrationLimit } : {}),
  };
}

/**
 * Orders the fencing actions among themselves, and before the steps that wait for them. Quorate rule: the DC is fenced
 * last, because that ends the transition.
 */
function orderFencing(transition: TransitionBuilder): void {
  const { model, plan, graph, steps } = transition;
  const fencing = plan.fencing.filter(({ action }) => action !== "on");
  if (fencing.length === 0) return;
  const dc = fencing.filter(({ node }) => at(model.settings.nodes, node).name === model.input.dc);
  const others = transition.vertices(fencing.filter((each) => !dc.includes(each)));
  const batches = model.settings.options["concurrent-fencing"] ? [others] : others.map((vertex) => [vertex]);
  graph.preferChain([...batches, transition.vertices(dc)]);
  for (const step of steps.flat()) {
    const nodes = awaitedFencing(model, step);
    transition.require(
      fencing.filter(({ node }) => nodes.includes(node)),
      [step],
    );
  }
}

/**
 * Orders unfencing before the probes and starts that need it (Pacemaker Explained, "Unfencing"). Instances that used
 * the previous access stop before it is renewed.
 */
function orderUnfencing(transition: TransitionBuilder): void {
  const { model, plan, steps } = transition;
  for (const unfencing of plan.fencing.filter(({ action }) => action === "on")) {
    const isAffected = ({ instance, node }: Probe | LifeCycleStep) =>
      node === unfencing.node && needsUnfencing(model, instanceAt(model, instance), node);
    const affected = steps.flat().filter(isAffected);
    // The probe of an address needs no access, and a change to `requires=lease` waits for it.
    const needsAccess = ({ instance }: Probe) => !implementsLease(instanceAt(model, instance).resource.agent);
    transition.require([unfencing], plan.probes.filter(isAffected).filter(needsAccess));
    transition.require(
      [unfencing],
      affected.filter(({ operation }) => isActivation(operation)).map((step) => firstActivationStep(steps, step)),
    );
    transition.prefer(
      affected.filter(({ operation }) => operation === "stop"),
      [unfencing],
    );
  }
}

/**
 * Adds the plan's dependencies to the graph. Making room comes before optional orders, because it upholds a mandatory
 * relation.
 */
function orderDependencies(transition: TransitionBuilder): void {
  const { dependencies } = transition.plan;
  const makingRoom = dependencies.filter(({ origin }) => origin.kind === "occupied");
  const others = dependencies.filter(({ origin }) => origin.kind !== "occupied");
  for (const { earlier, later, ordering } of [...makingRoom, ...others]) {
    if (ordering === "mandatory") transition.require(earlier, later);
    if (ordering === "preferred") transition.prefer(earlier, later);
  }
}

/**
 * Carries orders across the instances that stay stopped. Quorate rule: in a chain of orders such as a group, a stopped
 * member does not lift the order between the others.
 */
function orderAcrossStoppedInstances(transition: TransitionBuilder): void {
  const { model, graph, steps } = transition;
  if (steps.every((instanceSteps) => instanceSteps.length === 0)) return;
  const placeholders = new Map<string, Vertex>();
  const placeholdersOf = (side: OrderSide): Vertex[] => {
    const isSkipped = (index: number) =>
      instanceAt(model, index).active.length === 0 &&
      findStepsOnSide(steps, { ...side, instances: [index] }).length === 0;
    if (!side.instances.every(isSkipped)) return [];
    return side.instances.map((index) => {
      const key = `${side.action} ${index}`;
      return placeholders.getOrInsertComputed(key, () => graph.barrier("barrier"));
    });
  };
  const verticesOf = (side: OrderSide) =>
    transition.vertices(findStepsOnSide(steps, side).filter((step) => !isAbandoned(model, step)));
  for (const { first, then } of model.orders) {
    const earlier = placeholdersOf(first);
    const later = placeholdersOf(then);
    if (earlier.length + later.length === 0) continue;
    graph.prefer([...earlier, ...verticesOf(first)], [...later, ...verticesOf(then)]);
  }
}

/**
 * Orders the dependents of a clone after its notifications. For other resources, a step of a clone is complete only
 * when its instances have been notified.
 */
function orderAfterNotifications(transition: TransitionBuilder): void {
  const { model, plan, graph, notified } = transition;
  if (notified.size === 0) return;
  for (const { earlier, later, origin } of plan.dependencies) {
    if (origin.kind !== "order" || at(model.orders, origin.order).source.kind === "group") continue;
    graph.prefer([...new Set(earlier.flatMap((step) => notified.get(step) ?? []))], transition.vertices(later));
  }
}

/**
 * Adds the actions that start and cancel monitors. A monitor is cancelled before the role changes, and started once the
 * role is reached and announced.
 */
function addMonitors(transition: TransitionBuilder): void {
  const { model, plan, graph, notified } = transition;
  for (const monitor of plan.monitors) {
    const vertex = graph.add(monitorAction(model, plan, monitor));
    const steps = transition.executedSteps([monitor.instance]);
    if (monitor.change === "cancel") {
      graph.require([vertex], transition.vertices(steps));
      continue;
    }
    const probes = transition.probesOf([monitor.instance]).filter(({ node }) => node === monitor.node);
    // The target of a migration serves, and needs monitoring, while the source is still stopping.
    const isServing =
      isMigrating(plan.steps, monitor.instance) || steps.every(({ cause }) => cause.kind === "migration-cleanup");
    const awaited = isServing ? steps.filter(({ node }) => node === monitor.node) : steps;
    graph.require(transition.vertices([...probes, ...awaited]), [vertex]);
    graph.require(
      steps.flatMap((step) => notified.get(step) ?? []),
      [vertex],
    );
  }
}

/**
 * Adds the actions that clear failures and history. Failures are cleared before anything new is recorded. History is
 * cleared only after the stop, because until then it is the evidence that the resource is active.
 */
function addCleanups(transition: TransitionBuilder): void {
  const { model, plan, graph } = transition;
  if (model.observation.cleanups.length === 0) return;
  const byHistoryId = Map.groupBy(model.observation.instances, ({ historyId }) => historyId);
  for (const { node, resource, scope, cause } of model.observation.cleanups) {
    const instances = (byHistoryId.get(resource) ?? []).map(({ index }) => index);
    // Without a new probe, a blocked resource would count as stopped.
    const needsProbe = scope === "history" && cause === "definition-changed";
    if (needsProbe && instances.some((index) => skipsProbe(transition, index, node))) continue;
    const steps = instances.flatMap((index) => at(plan.steps, index)).filter((step) => step.node === node);
    const stops = steps.filter(({ operation }) => scope === "history" && !isActivation(operation));
    if (stops.some(({ blocked }) => blocked)) continue;
    const probes = transition.probesOf(instances).filter((probe) => probe.node === node);
    const vertex = graph.add({ kind: "clear", node: at(model.settings.nodes, node).name, resource, scope });
    graph.require(transition.vertices(stops), [vertex]);
    graph.prefer([vertex], transition.vertices([...probes, ...steps.filter((step) => !stops.includes(step))]));
  }
}

/**
 * Adds an action for each retry that is due. A retry clears the history, so that the next scheduler run probes the node
 * and may place the resource there.
 */
function addRetries({ model: { settings, observation }, plan, graph }: TransitionBuilder): void {
  for (const { instance, node, attempt, dueAt } of plan.retries) {
    if (dueAt > settings.now) continue;
    const resource = at(observation.instances, instance).historyId;
    const retry = { count: attempt, time: Math.floor(settings.now / 1000) };
    graph.add({ kind: "clear", node: at(settings.nodes, node).name, resource, scope: "history", retry });
  }
}

/**
 * Keeps the steps of serialized resources from overlapping (`Serialize` in Pacemaker Explained, "Ordering Properties").
 */
function orderSerializations(transition: TransitionBuilder): void {
  for (const { members } of transition.model.serializations)
    transition.graph.serialize(members.map((instances) => transition.vertices(transition.executedSteps(instances))));
}

/** Returns whether the configuration rules out a probe of the configured instance on the node. */
function skipsProbe({ model }: TransitionBuilder, instance: number, node: number): boolean {
  if (at(model.observation.instances, instance).kind === "orphan") return false;
  return !model.settings.options["enable-startup-probes"] || at(model.instances, instance).undiscovered.has(node);
}
