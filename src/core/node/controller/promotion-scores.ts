/**
 * Lets a move finish although it restarts a promotable clone.
 *
 * Agents delete their promotion score when they stop. If the move serves a resource that needs the promoted role, a
 * scheduler run without the score would cancel the move, and the run after the next start would begin it again. A
 * revalidation therefore ignores the deletion.
 *
 * Never: an instance is promoted because of a score that its restart has deleted.
 */

import type { Values } from "../../cib/configuration.js";
import type { ClusterStatus } from "../../cib/status.js";
import { type NodeName, primitiveId } from "../../model/names.js";
import { getOwn, memoize } from "../../model/records.js";
import { cause } from "../../model/trace.js";
import type { Action, ResourceAction, TransitionGraph } from "../../resources/scheduler/graph.js";
import { readyActions } from "../../resources/transition/transition.js";
import { abortTransition } from "./abort.js";
import type { StepContext } from "./state.js";

/** Returns the promotion scores in `planned` of the instances that the graph restarts on `node` after a move. */
export function scoresOfRestarts(graph: TransitionGraph, planned: ClusterStatus, node: NodeName): Values {
  const names = restartsAfterMoves(graph).get(node)?.flatMap(scoreNames) ?? [];
  const attributes = planned.nodes[node]?.attributes;
  return Object.fromEntries(
    names.flatMap((name) => {
      const score = getOwn(attributes, name);
      return score === undefined ? [] : [[name, score]];
    }),
  );
}

/** Aborts the transition if it is about to promote a restarted instance that has not set its score again. */
export function abortIfScoreIsMissing(context: StepContext): void {
  const { transition, lastSchedulerInput: input } = context.dc.controller;
  if (!transition || transition.aborted !== undefined || !input) return;
  if (restartsAfterMoves(transition.graph).size === 0) return;
  const lacksScore = (action: Action) => {
    if (action.kind !== "resource" || action.operation !== "promote") return false;
    const planned = scoresOfRestarts(transition.graph, input.status, action.node);
    const current = context.state.status.nodes[action.node]?.attributes;
    return scoreNames(action).some((name) => Object.hasOwn(planned, name) && getOwn(current, name) === undefined);
  };
  const [promote] = readyActions(transition, (action) => !lacksScore(action));
  if (promote?.kind !== "resource") return;
  const { instance, node } = promote;
  abortTransition(context, cause("attributes", [node], `${instance} has no promotion score on ${node}`));
}

function scoreNames({ resource }: ResourceAction): string[] {
  return [`master-${resource}`, `master-${primitiveId(resource)}`];
}

/** Returns, by node, the starts that follow a stop on the same node and wait for another instance to move. */
const restartsAfterMoves = memoize(({ actions }: TransitionGraph) => {
  const operations = actions.filter((action) => action.kind === "resource");
  const stops = Map.groupBy(
    operations.filter(({ operation }) => operation === "stop"),
    ({ instance }) => instance,
  );
  const starts = operations.filter(
    ({ operation, instance }) => (operation === "start" || operation === "migrate_from") && stops.has(instance),
  );
  const isRestart = (start: ResourceAction) => stops.get(start.instance)?.some(({ node }) => node === start.node);
  const moves = starts.filter((start) => !isRestart(start));
  const restarts = starts.filter(isRestart);
  const waiting = withSuccessors(actions, restarts.length > 0 ? moves : []);
  return Map.groupBy(
    restarts.filter(({ id }) => waiting.has(id)),
    ({ node }) => node,
  );
});

/** Returns the ids of `first` and of all actions that wait for them, directly or indirectly. */
function withSuccessors(actions: readonly Action[], first: readonly Action[]): ReadonlySet<number> {
  const reached = new Set(first.map(({ id }) => id));
  if (reached.size === 0) return reached;
  const edges = actions.flatMap(({ id, after }) => after.map((from) => ({ from, to: id })));
  const edgesFrom = Map.groupBy(edges, ({ from }) => from);
  for (const id of reached) for (const { to } of edgesFrom.get(id) ?? []) reached.add(to);
  return reached;
}
