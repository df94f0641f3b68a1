/** The order of steps within a clone, and its notifications (Pacemaker Administration, "Clone Notifications"). */

import { waitsForDrain } from "../../../cib/agent-traits.js";
import type { Values } from "../../../cib/configuration.js";
import { at } from "../../../model/collections.js";
import { primitiveId } from "../../../model/names.js";
import type { CloneScope, Model } from "../compile/model.js";
import { findSteps, instanceAt, instanceLabel, isActivation } from "../diff/lookup.js";
import type { LifeCycleStep, Plan, StepOperation } from "../diff/plan.js";
import { resourceAction } from "./actions.js";
import type { Vertex } from "./graph-builder.js";
import { type NotifiedInstance, notificationVariables, notifyVariables } from "./notification-variables.js";
import { isPlannedCloneStop, runsMasterCommand } from "./notify-scripts.js";
import type { TransitionBuilder } from "./transition.js";

/** Agents interpret the notification variables on the assumption that a clone's steps run in these phases. */
const PHASES = ["demote", "stop", "start", "promote"] as const;

export function orderClonePhases(transition: TransitionBuilder): void {
  const { model, graph, steps } = transition;
  for (const { replicas, ordered, promotable } of model.clones) {
    const phased = replicas.filter((replica) => ordered || promotable || !isLeavingProxy(transition, replica));
    const lists = PHASES.flatMap((phase) => {
      const byReplica = phased.map((replica) => transition.vertices(findSteps(steps, replica, phase)));
      // See `ordered` in Pacemaker Explained, "Clone Options".
      if (!ordered) return [byReplica.flat()];
      return isActivation(phase) ? byReplica : byReplica.reverse();
    });
    graph.preferChain(lists);
  }
}

/**
 * Returns whether the replica has a proxy that stops and does not start again. Quorate rule: the other replicas do not
 * wait for that stop, which can last as long as a drain. `clone-max` and notifications have orderings of their own.
 */
function isLeavingProxy({ model, steps }: TransitionBuilder, replica: readonly number[]): boolean {
  const proxies = replica.filter((index) => waitsForDrain(instanceAt(model, index).resource.agent));
  return findSteps(steps, proxies, "stop").length > 0 && findSteps(steps, replica, "start").length === 0;
}

/**
 * Orders planned stops after the notify scripts of other nodes (notify-scripts.ts). It must come after all other orderings,
 * to see which actions wait for a stop.
 */
export function orderStopsAfterNotifyScripts(transition: TransitionBuilder): void {
  const { model, graph } = transition;
  const steps = transition.steps.flat();
  if (!steps.some((step) => runsMasterCommand(model, step))) return;
  const stopsByNode = Map.groupBy(
    steps.filter((step) => isPlannedCloneStop(model, step)),
    ({ node }) => node,
  );
  for (const [node, stops] of stopsByNode) {
    const activations = steps.filter((step) => step.node !== node && isActivation(step.operation));
    const urgent = graph.predecessorsOf(transition.vertices(activations));
    graph.prefer(
      transition.vertices(activations.filter((step) => runsMasterCommand(model, step))),
      transition.vertices(stops).filter((vertex) => !urgent.has(vertex)),
    );
  }
}

/**
 * Adds the notify actions of all clones that ask for them. Each phase is announced to the instances that are active
 * before it, and confirmed to those that are active after.
 */
export function addNotifications(transition: TransitionBuilder): void {
  for (const clone of transition.model.clones) if (clone.notify) notifyClone(transition, clone);
}

type Recipient = Pick<LifeCycleStep, "instance" | "node">;

function notifyClone(transition: TransitionBuilder, clone: CloneScope): void {
  const { model, graph } = transition;
  const instances = clone.replicas.flat();
  let recipients = instances.flatMap((instance) => recipientsOf(model, instance));
  let previous = transition.vertices(transition.probesOf(instances));
  for (const phase of PHASES) {
    const steps = findSteps(transition.steps, instances, phase);
    if (steps.length === 0) continue;
    const vertices = transition.vertices(steps);
    const preNotifications = recipients.map((recipient) => notify(transition, recipient, "pre", phase));
    if (phase === "start") recipients = [...recipients, ...steps];
    if (phase === "stop") recipients = recipients.filter((each) => !steps.some((step) => isSameRecipient(step, each)));
    const postNotifications = recipients.map((recipient) => notify(transition, recipient, "post", phase));
    const done = graph.barrier(`${clone.id} notified of ${phase}`, [...vertices, ...postNotifications]);
    graph.require(previous, preNotifications);
    graph.require([...preNotifications, ...vertices], postNotifications);
    graph.prefer([...previous, ...preNotifications], vertices);
    for (const step of steps) transition.notified.set(step, done);
    previous = [done];
  }
}

function isSameRecipient(a: Recipient, b: Recipient): boolean {
  return a.instance === b.instance && a.node === b.node;
}

function recipientsOf(model: Model, instance: number): Recipient[] {
  if (at(model.instances, instance).fixed) return [];
  return instanceAt(model, instance).active.flatMap(({ node, pending }) => {
    const { presence, unclean } = at(model.observation.nodes, node);
    return presence === "online" && !unclean && pending !== "start" && pending !== "stop" ? [{ instance, node }] : [];
  });
}

/**
 * Adds one notify action, and returns its vertex. A confirmation is sent even if the transition is aborted, because no
 * later transition would send it.
 */
function notify(
  transition: TransitionBuilder,
  { instance, node }: Recipient,
  type: "pre" | "post",
  phase: string,
): Vertex {
  const { model, plan, graph, variables } = transition;
  const notification = notifyVariables(variables.get(instance) ?? {}, type, phase);
  const action = resourceAction(model, plan, { instance, node, operation: "notify", notification });
  return graph.add(type === "post" ? { ...action, urgent: true } : action);
}

/** Returns the notification variables of each instance whose clone has notifications and changes in this transition. */
export function variablesByInstance(model: Model, plan: Plan): Map<number, Values> {
  const variables = new Map<number, Values>();
  const allNodes = model.settings.nodes.map(({ name }) => name);
  for (const clone of model.clones) {
    const members = clone.replicas.flat();
    if (!clone.notify || members.every((index) => at(plan.steps, index).length === 0)) continue;
    const candidates = members.flatMap((index) => at(model.problem.variables, index).candidates);
    const shared = notificationVariables({
      promotable: clone.promotable,
      instances: (clone.isDeleted ? deletedInstances : notifiedInstances)(model, plan, clone),
      availableNodes: allNodes.filter((_, index) => candidates.some(({ node }) => node === index)),
      allNodes,
    });
    for (const index of members) variables.set(index, shared);
  }
  return variables;
}

/**
 * Returns a clone's instances as notifications describe them. Agents know instances by number, up to `clone-max`. A
 * replica that stops and its replacement share theirs.
 */
function notifiedInstances(model: Model, plan: Plan, { replicas }: CloneScope): NotifiedInstance[] {
  const byLabel = Map.groupBy(
    replicas.flat().filter((index) => plan.numbers[index] !== undefined),
    (index) => instanceLabel(model, plan, index),
  );
  const labels = (replicas[0] ?? []).flatMap((index) => {
    const { id, clone } = instanceAt(model, index).resource;
    return Array.from({ length: Math.min(clone?.cloneMax ?? 0, replicas.length) }, (_, number) => `${id}:${number}`);
  });
  const nameOf = ({ node }: { node: number }) => at(model.settings.nodes, node).name;
  return [...new Set([...labels, ...byLabel.keys()])].map((label) => {
    const instances = byLabel.get(label) ?? [];
    const nodesOf = (operation: StepOperation) =>
      findSteps(plan.steps, instances, operation)
        .filter(({ blocked }) => !blocked)
        .map(nameOf);
    const active = instances.flatMap((index) => instanceAt(model, index).active);
    return {
      label,
      current: active.map((activity) => ({ node: nameOf(activity), promoted: activity.role === "Promoted" })),
      start: nodesOf("start")[0],
      promote: nodesOf("promote")[0],
      stop: nodesOf("stop"),
      demote: nodesOf("demote"),
    };
  });
}

/** Returns the instances of a deleted clone as notifications describe them: one for each node on which it is active. */
function deletedInstances(model: Model, plan: Plan, { replicas }: CloneScope): NotifiedInstance[] {
  return replicas.flat().flatMap((index) => {
    const { historyId, active } = instanceAt(model, index);
    return active.map(({ node, role }, number) => {
      const { name } = at(model.settings.nodes, node);
      const nodesOf = (operation: StepOperation) =>
        findSteps(plan.steps, [index], operation).flatMap((step) => (step.node === node && !step.blocked ? name : []));
      return {
        label: historyId === primitiveId(historyId) ? `${historyId}:${number}` : historyId,
        current: [{ node: name, promoted: role === "Promoted" }],
        stop: nodesOf("stop"),
        demote: nodesOf("demote"),
      };
    });
  });
}
