/** Hand-written states for the tests of the watch. */
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { planWatch, type Watch } from "../../../../src/core/change/watch.js";
import { primitivesOf } from "../../../../src/core/cib/configuration.js";
import { type CheckResults, checkAttributes } from "../../../../src/core/cib/health/check-results.js";
import { NO_CONDITIONS } from "../../../../src/core/cib/health/conditions.js";
import type { NodeStatus, OperationRecord } from "../../../../src/core/cib/status.js";
import { mapValues } from "../../../../src/core/model/records.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import { clusterState, member, NOW, running, stopped } from "../../status/cluster-states.js";

export interface NodeSituation {
  /** The primitives that run on the node. All others were found stopped. */
  readonly runs?: readonly string[];
  /** Later operations. */
  readonly records?: readonly OperationRecord[];
  readonly checks?: CheckResults;
  readonly state?: NodeStatus["state"];
}

const NODE_IDS = { lb1: 1, lb2: 2, lb3: 3 };
/** Higher than the id of any call that precedes `NodeSituation.records`. */
const LATER_CALL_ID = 1_000_000;

/** Returns a cluster of lb1 to lb3 without fencing. `text` is its configuration in crm syntax. */
export function stateOf(text: string, situations: Readonly<Record<string, NodeSituation>> = {}): ClusterState {
  const configuration = readConfiguration(["property stonith-enabled=false", text], NODE_IDS);
  const primitives = configuration.resources.flatMap(primitivesOf);
  const nodes = mapValues(NODE_IDS, (_, node) => {
    const { runs = [], records = [], checks = {}, state = "member" } = situations[node] ?? {};
    const earlier = primitives.flatMap((each) => (runs.includes(each.id) ? running(each) : stopped(each)));
    const later = records.map((each, index) => ({ ...each, callId: LATER_CALL_ID + index }));
    const conditions = { ...NO_CONDITIONS, checks };
    return member([...earlier, ...later], { state, conditions, attributes: checkAttributes(checks) });
  });
  return clusterState({ configuration, nodes });
}

/** Returns a constraint that keeps the resource off all nodes. */
export function ban(id: string): string {
  return `\nlocation ban-${id} ${id} rule -inf: defined #uname`;
}

/** Returns the watch of a change that restarts every resource. */
export function watchOfAll(state: ClusterState): Watch {
  const primitives = state.revision.configuration.resources.flatMap(primitivesOf);
  return planWatch(
    state,
    state,
    primitives.map(({ id }) => ({ kind: "restart", resource: id, nodes: [] })),
    NOW,
  );
}
