/** Reads a transition graph back: which actions belong to which instance, and in which state they leave it. */

import { isProbe } from "../../../cib/operations/operation-result.js";
import type { Model } from "../compile/model.js";
import { type Action, describeAction, type FenceAction, type ResourceAction, type TransitionGraph } from "../graph.js";
import type { ObservedInstance, ObservedNode } from "../observe/observation.js";
import { excludesSecondInstance, protectionOf } from "../protection.js";
import type { NodeAndRole } from "../solve/problem.js";
import { Precedence } from "./precedence.js";

/** An action that changes the role of an instance on a node. */
export interface RoleChange {
  readonly action: ResourceAction;
  readonly node: number;
  readonly effect: "start" | "stop" | "promote" | "demote";
}

export interface Timeline {
  readonly instance: ObservedInstance;
  /** In an order that the graph allows. */
  readonly changes: readonly RoleChange[];
  readonly probes: readonly ResourceAction[];
  /** Where the instance is active after the transition. */
  readonly final: readonly NodeAndRole[];
}

export interface Replay {
  readonly model: Model;
  readonly precedence: Precedence;
  /** Parallel to the instances of the observation. */
  readonly timelines: readonly Timeline[];
  /** The timelines that have changes. */
  readonly changing: readonly Timeline[];
  /** The action that fences, or unfences, each node. */
  readonly fencing: readonly (FenceAction | undefined)[];
  readonly unfencing: readonly (FenceAction | undefined)[];
  /** Operations for an unknown instance, or on a node that is not online. */
  readonly undeliverable: readonly ResourceAction[];
}

const EFFECTS = new Map<string, RoleChange["effect"]>([
  ["start", "start"],
  ["migrate_from", "start"],
  ["stop", "stop"],
  ["migrate_to", "stop"],
  ["promote", "promote"],
  ["demote", "demote"],
]);

export function replayGraph(model: Model, graph: TransitionGraph): Replay {
  const { nodes, instances } = model.observation;
  const precedence = new Precedence(graph);
  const fencing: FenceAction[] = [];
  const unfencing: FenceAction[] = [];
  const undeliverable: ResourceAction[] = [];
  const drafts = instances.map((instance) => ({
    instance,
    changes: [] as RoleChange[],
    probes: [] as ResourceAction[],
  }));
  const findInstance = instanceFinder(instances);
  for (const action of graph.actions) {
    if (action.kind === "pseudo" || action.kind === "clear") continue;
    const node = model.settings.nodesByName.get(action.node)?.index ?? -1;
    if (action.kind === "fence") {
      (action.action === "on" ? unfencing : fencing)[node] = action;
      continue;
    }
    const draft = drafts[findInstance(action.resource, node) ?? -1];
    const effect = EFFECTS.get(action.operation);
    if (!draft || nodes[node]?.presence !== "online") undeliverable.push(action);
    else if (effect) draft.changes.push({ action, node, effect });
    else if (isProbe(action)) draft.probes.push(action);
  }
  const timelines = drafts.map(({ instance, changes, probes }) => {
    changes.sort((a, b) => precedence.depth(a.action.id) - precedence.depth(b.action.id));
    // A fixed instance counts as active until a later run sees that its node has been fenced.
    const isFixed = model.instances[instance.index]?.fixed !== undefined;
    const initial = instance.active
      .filter(({ node }) => isFixed || !(fencing[node] || isPresumedStopped(model, instance, nodes[node])))
      .map(({ node, role }): NodeAndRole => ({ node, promoted: role === "Promoted" }));
    return { instance, changes, probes, final: changes.reduce(applyChange, initial) };
  });
  const changing = timelines.filter(({ changes }) => changes.length > 0);
  return { model, precedence, timelines, changing, fencing, unfencing, undeliverable };
}

/**
 * Returns a function that finds an instance's index by history id and node. Instances of an anonymous clone share their
 * history id, and differ by node.
 */
function instanceFinder(instances: readonly ObservedInstance[]): (id: string, node: number) => number | undefined {
  const byId = new Map<string, Map<number | undefined, number>>();
  for (const { historyId, node, index } of instances)
    byId.set(historyId, (byId.get(historyId) ?? new Map()).set(node, index));
  return (id, node) => byId.get(id)?.get(node) ?? byId.get(id)?.get(undefined);
}

function applyChange(placements: NodeAndRole[], { node, effect }: RoleChange): NodeAndRole[] {
  const others = placements.filter((placement) => placement.node !== node);
  return effect === "stop" ? others : [...others, { node, promoted: effect === "promote" }];
}

/**
 * Returns whether the instance may be recovered from a node without a stop or fencing: its lease has expired, or its
 * protection does not ask for fencing (Pacemaker Explained, "Resource Meta-Attributes").
 */
export function isPresumedStopped(
  model: Model,
  { resource }: ObservedInstance,
  node: ObservedNode | undefined,
): boolean {
  if (node?.unclean && resource.isFenceDevice) return true;
  if (node?.presence !== "offline") return false;
  const protection = protectionOf(model, resource, node.name);
  if (protection.kind === "lease") return model.input.leases !== "running";
  return node.unclean !== undefined && !excludesSecondInstance(protection);
}

/** Returns the changes that start or promote the instance. */
export function activations({ changes }: Timeline): RoleChange[] {
  return changes.filter(({ effect }) => effect === "start" || effect === "promote");
}

export function timelinesOf({ timelines }: Replay, instances: readonly number[]): Timeline[] {
  return instances.map((index) => timelines[index] as Timeline);
}

export function nodeName({ model }: Replay, node: number): string {
  return model.observation.nodes[node]?.name ?? "";
}

// The verifier's findings.

export interface Violation {
  /** Names resources, nodes and actions, never parameter values. */
  readonly message: string;
  /** The action that is unsafe to execute. Absent if the fault is that an action is missing. */
  readonly action?: Action;
}

/** Returns a violation that blames the action. `problem` continues a sentence whose subject is the action. */
export function unsafeAction(action: Action, problem: string): Violation {
  return { action, message: `"${describeAction(action)}" ${problem}` };
}

export function missingOrdering(first: Action, then: Action): Violation {
  return unsafeAction(then, `does not wait for "${describeAction(first)}"`);
}

/** Returns whether the instance's only change is that a lost address starts on the holder that the status names. */
export function isRestoration(replay: Replay, { instance, changes }: Timeline): boolean {
  const [change] = changes;
  const { instances, input } = replay.model;
  if (changes.length > 1 || change?.effect !== "start" || instances[instance.index]?.restoreOn !== change.node)
    return false;
  return (input.status.addressHolders ?? []).some(
    ({ resource, node, isTakenDown }) =>
      resource === instance.historyId && node === nodeName(replay, change.node) && !isTakenDown,
  );
}
