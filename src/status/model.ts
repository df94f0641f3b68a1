/**
 * The status model: the cluster state reported by one node, interpreted by the scheduler's own rules.
 *
 * Every renderer (text, XML, HTML, JSON, the live screen, metrics, crm_simulate) reads this model, directly or through
 * the queries in this folder. Renderers never infer a resource's state from operation records themselves.
 */

import { EMPTY_CONFIGURATION } from "../core/cib/configuration.js";
import { isEmptyVersion } from "../core/cib/revisions/history.js";
import { NEW_NODE_STATUS } from "../core/cib/status.js";
import { inputWithoutSecrets } from "../core/client/scheduler-input.js";
import { errorSummary } from "../core/model/invariant.js";
import { type NodeName, sortedKeys } from "../core/model/names.js";
import type { ClusterState } from "../core/protocol/client-api.js";
import { checkedView } from "../core/resources/scheduler/checked-view.js";
import { type ClusterView, currentView } from "../core/resources/scheduler/current.js";

/** Enough to list nodes, resources, attributes and fail counts. `crm_simulate` has no daemon, and so no `state`. */
export interface BaseStatusModel {
  readonly view: ClusterView;
  readonly state?: ClusterState;
}

export interface StatusModel extends BaseStatusModel {
  readonly state: ClusterState;
  /** When the model was built, in milliseconds since the epoch. */
  readonly now: number;
}

/**
 * Returns the model from which all forms of the status are rendered. If the scheduler cannot read the configuration,
 * the model has the nodes and the error, but no resources.
 */
export function buildStatusModel(state: ClusterState, now: number): StatusModel {
  const input = inputWithoutSecrets(withAwaitedNodesOffline(state), now);
  try {
    const view = checkedView(input);
    return { state, now, view };
  } catch (error) {
    const nodes = Object.entries(state.status.nodes).map(([name, node]) => [name, { ...node, operations: {} }]);
    const status = { ...state.status, nodes: Object.fromEntries(nodes), schedulerError: errorSummary(error) };
    const configuration = { ...EMPTY_CONFIGURATION, properties: input.configuration.properties };
    const view = currentView({ ...input, status, configuration });
    return { state: { ...state, status }, now, view };
  }
}

/**
 * Returns the absent nodes, if this node has never had a configuration. A CIB file has no revision, but has a
 * configuration.
 */
export function awaitedNodes({ self, revision, membership, status }: ClusterState): readonly NodeName[] {
  if (!isEmptyVersion(revision.version) || status.imported || revision.configuration.resources.length > 0) return [];
  return sortedKeys(membership.nodes).filter((node) => node !== self && status.nodes[node]?.state !== "member");
}

/**
 * Returns the state with the awaited nodes marked as having left. Without a configuration there is no resource and no
 * fence device, so no node is unclean.
 */
function withAwaitedNodesOffline(state: ClusterState): ClusterState {
  const offline = awaitedNodes(state).map((node) => [node, { ...NEW_NODE_STATUS, state: "left" }] as const);
  if (offline.length === 0) return state;
  return { ...state, status: { ...state.status, nodes: { ...state.status.nodes, ...Object.fromEntries(offline) } } };
}
