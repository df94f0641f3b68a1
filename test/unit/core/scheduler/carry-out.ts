/** Runs transitions on the small test clusters with `applyGraph`, against a model of what is really running. */
import type { NodeStatus, OperationRecord } from "../../../../src/core/cib/status.js";
import { OcfRc } from "../../../../src/core/model/ocf.js";
import { applyGraph } from "../../../../src/core/planner/apply-graph.js";
import type { Action } from "../../../../src/core/scheduler/graph.js";
import type { NodeStateInput } from "../../../../src/core/scheduler/input.js";
import { tableInput } from "../../../../src/core/scheduler/table-input.js";
import { actionNames, type Cluster, decide, input, withNode } from "./small-cluster.js";

/** The resources that really run, as `resource@node`. Probes report this set, and the other actions change it. */
export type World = Set<string>;

/** Runs one transition. `pick` chooses among the ready actions, and `watch` is called after each action. */
export function carryOut(
  before: Cluster,
  world: World,
  pick?: (count: number) => number,
  watch?: (action: Action) => void,
): Cluster {
  const execute = (action: Action) => {
    const rc = executeIn(world, action);
    watch?.(action);
    return rc;
  };
  const { states, wishes } = applyGraph(tableInput(input(before)), decide(before).graph, { execute, pick }).input;
  return states.reduce(
    (after, state) => withNode(after, state.name, tableRow(state, before.status.nodes[state.name])),
    { ...before, status: { ...before.status, oneShotRequests: wishes } },
  );
}

/** Runs transitions until there is nothing to do. */
export function settled(before: Cluster, world: World = new Set(), rounds = 10): Cluster {
  let now = before;
  for (let round = 0; round < rounds; round++) {
    if (decide(now).graph.actions.length === 0) return now;
    now = carryOut(now, world);
  }
  throw new Error(`not settled after ${rounds} transitions: ${actionNames(decide(now)).join(", ")}`);
}

function executeIn(world: World, action: Action): number | undefined {
  if (action.kind === "fence" && action.action !== "on") {
    for (const running of world) if (running.endsWith(`@${action.node}`)) world.delete(running);
  }
  if (action.kind !== "resource") return undefined;
  const here = `${action.resource}@${action.node}`;
  if (action.operation === "start" || action.operation === "migrate_from") world.add(here);
  if (action.operation === "stop" || action.operation === "migrate_to") world.delete(here);
  if (action.operation !== "monitor" || action.interval > 0) return undefined;
  return world.has(here) ? OcfRc.ok : OcfRc.notRunning;
}

/** The inverse of `tableInput` for one node. */
function tableRow({ expected, attributes, histories }: NodeStateInput, before?: NodeStatus): Partial<NodeStatus> {
  const operations: Record<string, OperationRecord> = {};
  for (const { resource, agent, operations: records } of histories) {
    for (const { id, key: _key, status: _status, expectedRc = 0, digest = "", lastRcChange = 0, ...rest } of records) {
      const old = before?.operations[id];
      const outcome = old?.callId === rest.callId ? old.outcome : "complete";
      const times = { lastRcChange: lastRcChange * 1000, execMs: 0, queueMs: 0 };
      operations[id] = { ...rest, ...times, resource, agent, outcome, expectedRc, digest };
    }
  }
  const fenced = expected === "down" && before?.state !== "left";
  return { attributes, operations, ...(fenced ? { state: "fenced" } : {}) };
}
