/** Quorate rule: when verification fails, the affected resources are left alone and all others are still managed. */
import { isProbe } from "../../../cib/operations/operation-result.js";
import type { Model } from "../compile/model.js";
import type { Action, TransitionGraph } from "../graph.js";
import { Precedence } from "./precedence.js";
import type { Violation } from "./replay.js";
import { verify } from "./verify.js";

/** Removing actions can make others unsafe, such as the start of a colocated resource. This limits the rounds. */
const MAX_ROUNDS = 10;

/** Returns the part of the graph that is safe to execute in spite of `violations`. */
export function safeSubgraph(model: Model, graph: TransitionGraph, violations: readonly Violation[]): TransitionGraph {
  let remaining = graph;
  let remainingViolations = violations;
  for (let round = 0; round < MAX_ROUNDS; round++) {
    const unsafe = remainingViolations.flatMap(({ action }) => action ?? []);
    if (unsafe.length === 0) return remaining;
    const affected = affectedActions(model, remaining, unsafe);
    remaining = { ...remaining, actions: remaining.actions.filter((action) => !affected.has(action)) };
    if (remaining.actions.every(({ kind }) => kind === "pseudo")) break;
    remainingViolations = verify(model, remaining, new Set());
  }
  return { ...graph, actions: [] };
}

/**
 * Returns the unsafe actions, the actions that wait for them, and the other operations of the same top-level resources.
 * Stops that only prepare for one of these are included, because they would take a service down for nothing.
 */
function affectedActions(model: Model, graph: TransitionGraph, unsafe: readonly Action[]): ReadonlySet<Action> {
  const precedence = new Precedence(graph);
  const siblings = operationsByResource(model, graph);
  const affected = new Set(unsafe);
  const visited = new Set<Action>();
  for (const action of affected) {
    for (const next of precedence.successors(action)) affected.add(next);
    if (action.kind !== "resource") continue;
    for (const sibling of siblings.get(action.resource)?.splice(0) ?? []) affected.add(sibling);
    const earlier = precedence.predecessors(action);
    for (const other of earlier) {
      if (visited.has(other)) continue;
      visited.add(other);
      if (other.kind === "pseudo") for (const before of precedence.predecessors(other)) earlier.push(before);
      if (other.kind === "resource" && ["stop", "demote"].includes(other.operation)) affected.add(other);
    }
  }
  return affected;
}

/** Returns the operations other than probes, by history id. The instances of one top-level resource share one list. */
function operationsByResource({ observation }: Model, graph: TransitionGraph): ReadonlyMap<string, Action[]> {
  const lists = new Map<string, Action[]>();
  for (const { historyId, resource } of observation.instances) {
    const { id } = resource.clone ?? resource.group ?? resource;
    lists.set(historyId, lists.getOrInsert(id, []));
  }
  for (const action of graph.actions)
    if (action.kind === "resource" && !isProbe(action)) lists.get(action.resource)?.push(action);
  return lists;
}
