/** Runs transitions on the small test clusters with `applyGraph`, against a model of what is really running. */
import { OcfRc } from "../../../../../src/core/model/ocf.js";
import { applyGraph } from "../../../../../src/core/resources/planner/apply-graph.js";
import type { Action } from "../../../../../src/core/resources/scheduler/graph.js";
import { actionNames, type Cluster, scheduleFor, toSnapshot } from "./small-cluster.js";

/** The resources that really run, as `resource@node`. Probes report this set, and the other actions change it. */
export type RunningResources = Set<string>;

/** Runs one transition. `pick` chooses among the ready actions, and `watch` is called after each action. */
export function runTransition(
  before: Cluster,
  running: RunningResources,
  pick?: (count: number) => number,
  watch?: (action: Action) => void,
): Cluster {
  const execute = (action: Action) => {
    const rc = simulateAction(running, action);
    watch?.(action);
    return rc;
  };
  const { status } = applyGraph(toSnapshot(before), scheduleFor(before).graph, { execute, pick }).input;
  return { ...before, status };
}

/** Runs transitions until there is nothing to do. */
export function converged(before: Cluster, running: RunningResources = new Set(), rounds = 10): Cluster {
  let current = before;
  for (let round = 0; round < rounds; round++) {
    if (scheduleFor(current).graph.actions.length === 0) return current;
    current = runTransition(current, running);
  }
  throw new Error(`not converged after ${rounds} transitions: ${actionNames(scheduleFor(current)).join(", ")}`);
}

function simulateAction(running: RunningResources, action: Action): number | undefined {
  if (action.kind === "fence" && action.action !== "on") {
    for (const entry of running) if (entry.endsWith(`@${action.node}`)) running.delete(entry);
  }
  if (action.kind !== "resource") return undefined;
  const key = `${action.resource}@${action.node}`;
  if (action.operation === "start" || action.operation === "migrate_from") running.add(key);
  if (action.operation === "stop" || action.operation === "migrate_to") running.delete(key);
  if (action.operation !== "monitor" || action.interval > 0) return undefined;
  return running.has(key) ? OcfRc.ok : OcfRc.notRunning;
}
