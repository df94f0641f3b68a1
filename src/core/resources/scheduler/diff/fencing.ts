/**
 * Which nodes are fenced or unfenced, and what an unreachable node means for a step: it is implied, it waits for
 * fencing, or it is blocked. See `requires` in Pacemaker Explained, "Resource Meta-Attributes".
 */
import { isRoutedAddress } from "../../../cib/agent-traits.js";
import { isDown } from "../../../cib/status.js";
import { at } from "../../../model/collections.js";
import { publicText } from "../../../model/public-text.js";
import { memoize } from "../../../model/records.js";
import type { Model } from "../compile/model.js";
import { nodeReports } from "../node-reports.js";
import { describeUnclean } from "../observe/nodes.js";
import type { Activity, Observation, ObservedInstance, ObservedNode } from "../observe/observation.js";
import { protectionOf } from "../protection.js";
import { needsFencing } from "../resolve/settings.js";
import { activityOn, instanceAt, isActivation } from "./lookup.js";
import type { Blocker, Fencing, LifeCycleStep } from "./plan.js";

export function planFencing(model: Model): Fencing[] {
  const action = model.settings.options["stonith-action"] === "reboot" ? "reboot" : "off";
  return model.observation.nodes.flatMap((node): Fencing[] => {
    if (node.fence && node.unclean)
      return [{ node: node.index, action, reason: describeUnclean(node.unclean), ...priorityDelay(model, node) }];
    return node.unfence
      ? [{ node: node.index, action: "on", reason: publicText`${UNFENCING_REASONS[node.unfence.cause]}` }]
      : [];
  });
}

const UNFENCING_REASONS = {
  "never-unfenced": "it has not been unfenced since it joined",
  "device-changed": "the definition of a fence device has changed",
} as const;

/** Returns the `priority-fencing-delay` if it applies to the target (Pacemaker Explained, "Cluster Options"). */
function priorityDelay({ settings, observation }: Model, target: ObservedNode): Pick<Fencing, "delayMs"> {
  const delayMs = settings.options["priority-fencing-delay"];
  const online = observation.nodes.filter(({ presence }) => presence === "online");
  if (delayMs === 0 || online.includes(target) || online.length > observation.nodes.length / 2) return {};
  const priorities = observation.nodes.map(({ index }) => nodePriority(observation, index));
  const targetPriority = at(priorities, target.index);
  return targetPriority === Math.max(...priorities) && targetPriority > Math.min(...priorities) ? { delayMs } : {};
}

/** Returns the total priority of the instances on a node. A promoted instance with a priority counts one more. */
export function nodePriority({ instances }: Observation, node: number): number {
  return instances.reduce((total, instance) => {
    const { priority } = instance.resource;
    const role = activityOn(instance, node)?.role;
    return role && priority !== 0 ? total + priority + Number(role === "Promoted") : total;
  }, 0);
}

/**
 * Returns whether the node must be unfenced before the instance is probed or started (Pacemaker Explained,
 * "Unfencing").
 */
export function needsUnfencing(
  model: Pick<Model, "observation">,
  { resource }: ObservedInstance,
  node: number,
): boolean {
  const { unfence } = at(model.observation.nodes, node);
  return unfence !== undefined && (resource.requires === "unfencing" || resource.isFenceDevice);
}

/** Returns whether a stop or demote on the node is left to fencing instead of being executed by the agent. */
export function isStopImplied(model: Model, instance: ObservedInstance, index: number): boolean {
  const node = at(model.observation.nodes, index);
  if (node.presence !== "online") return true;
  if (node.unclean && activityOn(instance, index)?.failure?.record.operation === "stop") return true;
  // Quorate rule: a partition that fences itself for lack of quorum stops its resources anyway, as fencing may fail.
  return node.fence && node.unclean?.kind !== "no-quorum";
}

/**
 * Returns whether the step is an implied stop that nothing has to confirm, because the instance does not require
 * fencing.
 */
export function isAbandoned(model: Model, step: LifeCycleStep): boolean {
  if (!step.implied) return false;
  const instance = instanceAt(model, step.instance);
  const node = at(model.observation.nodes, step.node);
  if (instance.resource.isFenceDevice) return true;
  return node.presence === "offline" && !requiresFencing(model, instance, node);
}

/** Returns whether only the fencing of the node would prove now that the instance has stopped there. */
function requiresFencing(model: Model, instance: ObservedInstance, node: ObservedNode): boolean {
  return isLeased(model, instance, node) ? model.input.leases !== "over" : needsFencing(instance.resource);
}

function isLeased(model: Model, { resource }: ObservedInstance, { name }: ObservedNode): boolean {
  return protectionOf(model, resource, name).kind === "lease";
}

/** A node that cannot be trusted to report or stop its resources. */
interface SuspectNode {
  readonly node: ObservedNode;

  /** The history ids of the resources whose state it had reported. */
  readonly reported: ReadonlySet<string>;
}

const findSuspectNodes = memoize((model: Model): SuspectNode[] =>
  model.observation.nodes.flatMap((node) => {
    const state = nodeReports(model.input).get(node.name);
    const isOff = node.presence === "offline" && isDown(model.input.status.nodes[node.name]);
    if (!node.unclean && (node.presence === "online" || isOff)) return [];
    return [{ node, reported: new Set(state?.histories.map(({ resource }) => resource)) }];
  }),
);

/** Returns the nodes whose fencing the step waits for. */
export function awaitedFencing(model: Model, step: LifeCycleStep): number[] {
  if (step.implied) return isAbandoned(model, step) ? [] : [step.node];
  if (!isActivation(step.operation) || step.operation === "reload") return [];
  const instance = instanceAt(model, step.instance);
  // Quorate rule: a resource that runs here is restarted or moved at once if the suspect had reported it as stopped.
  const isUnrelated = ({ reported }: SuspectNode) =>
    !instance.resource.clone && reported.has(instance.historyId) && isHeldByPartition(model, instance, step);
  const isRequired = (suspect: SuspectNode) => requiresFencing(model, instance, suspect.node) && !isUnrelated(suspect);
  return findSuspectNodes(model)
    .filter((suspect) => suspect.node.fence && (isRequired(suspect) || mayRunUnnoticed(model, step, suspect)))
    .map(({ node }) => node.index);
}

/** Returns whether the step waits for the fencing of a node whose last finished attempt has failed. */
export function awaitsFailedFencing(model: Model, step: LifeCycleStep): boolean {
  const finished = model.input.status.fencing.filter(({ state }) => state !== "pending");
  const hasFailed = (node: number) =>
    finished
      .filter(({ target }) => target === at(model.observation.nodes, node).name)
      .toSorted((a, b) => a.time - b.time)
      .at(-1)?.state === "failed";
  return finished.length > 0 && awaitedFencing(model, step).some(hasFailed);
}

/** Returns why a node that is neither reachable nor fenced rules out the step. */
export function safetyBlocker(model: Model, step: LifeCycleStep): Blocker | undefined {
  if (step.implied) {
    const node = at(model.observation.nodes, step.node);
    return node.fence || isAbandoned(model, step) ? undefined : fencingBlocker(model, step, node);
  }
  const source = findSuspectNodes(model).find(({ node }) => mayBeEarlierSource(model, step, node));
  if (source) return { kind: "lease", node: source.node.index };
  if (step.operation !== "start" && step.operation !== "promote") return undefined;
  const suspect = findSuspectNodes(model).find((each) => !each.node.fence && mayRunUnnoticed(model, step, each));
  return suspect && fencingBlocker(model, step, suspect.node);
}

/**
 * Returns whether the step passes a routed address on while a lost node may still have it from the previous move. The
 * source of a move keeps such an address until its stop, so an online holder does not rule that out.
 */
function mayBeEarlierSource(model: Model, step: LifeCycleStep, node: ObservedNode): boolean {
  const instance = instanceAt(model, step.instance);
  const { agent, clone } = instance.resource;
  if (clone || !isRoutedAddress(agent) || !isHeldByPartition(model, instance, step)) return false;
  const passesOn = step.operation === "migrate_to" || (step.operation === "start" && !activityOn(instance, step.node));
  return passesOn && node.presence === "offline" && isLeased(model, instance, node) && model.input.leases === "running";
}

function fencingBlocker(model: Model, step: LifeCycleStep, node: ObservedNode): Blocker {
  const { index, presence, unclean } = node;
  const awaitsLease = isLeased(model, instanceAt(model, step.instance), node) && model.input.leases === "running";
  if (awaitsLease && presence === "offline") return { kind: "lease", node: index };
  return { kind: unclean && presence !== "awaited" ? "unfenced" : "unreachable", node: index };
}

/**
 * Returns whether the step's resource could be active on the suspect node. Quorate rule: it is then not started or
 * promoted elsewhere.
 */
function mayRunUnnoticed(model: Model, step: LifeCycleStep, { node, reported }: SuspectNode): boolean {
  const instance = instanceAt(model, step.instance);
  const { requires, isFenceDevice } = instance.resource;
  if (at(model.instances, step.instance).undiscovered.has(node.index)) return false;
  if (isHeldByPartition(model, instance, step)) return false;
  if (mayRunEverywhere(model, instance, step) && !(node.unclean && requiresFencing(model, instance, node)))
    return false;
  // A joining node will be probed shortly.
  if (node.presence === "pending" && !node.unclean)
    return model.settings.options["enable-startup-probes"] && !reported.has(instance.historyId);
  if (isFenceDevice || requires === "nothing") return false;
  if (node.presence === "awaited") return true;
  if (node.presence === "offline" && isLeased(model, instance, node)) return model.input.leases === "running";
  if (!node.unclean) return false;
  // Quorate rule: a leased address must not wait for fencing because of the stateless resources that it depends on.
  if (model.settings.recoversBeforeFencing && requires === "quorum" && node.presence === "offline") return false;
  return requiresFencing(model, instance, node) || !reported.has(instance.historyId);
}

/**
 * Returns whether an online node holds the role that the step leads to. A failed probe or migration does not count. An
 * unclean node counts only in a frozen partition, which recovers its own resources although it cannot fence the other
 * side.
 */
function isHeldByPartition(model: Model, instance: ObservedInstance, { operation }: LifeCycleStep): boolean {
  const isFrozen = !model.input.quorate && model.settings.options["no-quorum-policy"] === "freeze";
  const holds = ({ node, role, failure }: Activity) =>
    at(model.observation.nodes, node).presence === "online" &&
    (!at(model.observation.nodes, node).unclean || isFrozen) &&
    (operation !== "promote" || role === "Promoted") &&
    failure?.record.operation !== "migrate_to" &&
    !(failure?.record.operation === "monitor" && failure.record.interval === 0);
  const holders = operation === "promote" ? model.observation.instancesOf.get(instance.resource.id) : [instance];
  return holders?.some(({ active }) => active.some(holds)) ?? false;
}

/** Returns whether the step starts an instance of a clone that may be active on all nodes at once. */
function mayRunEverywhere(model: Model, { kind, resource }: ObservedInstance, { operation }: LifeCycleStep): boolean {
  return (
    kind === "anonymous" && operation === "start" && (resource.clone?.cloneMax ?? 0) >= model.settings.nodes.length
  );
}
