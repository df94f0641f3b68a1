/**
 * A status picture: one node's picture of its cluster, with what the scheduler's own rules make of it. Every display is
 * made from it; none looks at a record of what an agent said and draws a conclusion of its own.
 */

import { EMPTY_CONFIGURATION } from "../core/cib/configuration.js";
import { plainProperties } from "../core/cib/options/plain-values.js";
import { extractSchedulerInput } from "../core/client/scheduler-input.js";
import { errorSummary } from "../core/model/invariant.js";
import type { ClusterState } from "../core/protocol/client-api.js";
import { checkedView } from "../core/scheduler/checked-view.js";
import { type ClusterView, currentView } from "../core/scheduler/current.js";

/** Enough to list nodes, resources, attributes and fail counts. `crm_simulate` has no daemon, and so no `state`. */
export interface ViewPicture {
  readonly view: ClusterView;
  readonly state?: ClusterState;
}

export interface StatusModel extends ViewPicture {
  readonly state: ClusterState;
  /** Wall clock at which it was taken. */
  readonly now: number;
}

/** If the scheduler cannot read the configuration, the picture shows the nodes and the error, but no resources. */
export function takePicture(state: ClusterState, now: number): StatusModel {
  const facts = extractSchedulerInput(state, now);
  try {
    const view = checkedView(facts);
    return { state, now, view };
  } catch (error) {
    const nodes = Object.entries(state.status.nodes).map(([name, node]) => [name, { ...node, operations: {} }]);
    const status = { ...state.status, nodes: Object.fromEntries(nodes), schedulerError: errorSummary(error) };
    const configuration = { ...EMPTY_CONFIGURATION, properties: plainProperties(facts.configuration) };
    const view = currentView({ ...facts, status, configuration });
    return { state: { ...state, status }, now, view };
  }
}
