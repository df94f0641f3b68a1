/** The cluster's work in progress. Only the DC knows it, so a client asks for it with `get-activity`. */

import { type ClusterStatus, describeSchedulerError, type OneShotRequest, pendingRequests } from "../cib/status.js";
import { type NodeName, type ResourceId, sortedKeys } from "../model/names.js";

export interface Activity {
  /** Such as `transition 7: start vip on lb2`. Empty if the cluster is idle. */
  readonly text: string;
  /** The operations that run or are planned. Absent while they are not known, as before the scheduler has run. */
  readonly operations?: readonly PlannedOperation[];
}

export interface PlannedOperation {
  /** The id in the node's operation history. */
  readonly resource: ResourceId;
  readonly operation: string;
  readonly node: NodeName;
}

/**
 * Returns the activity of a cluster whose DC has no scheduler run to make. `transition` describes the transition that
 * runs, and `planned` lists its unfinished operations.
 */
export function plannedActivity(
  status: ClusterStatus,
  transition: string | undefined,
  planned: readonly PlannedOperation[],
): Required<Activity> {
  const operations = [...pendingOperations(status), ...planned];
  const [first] = operations;
  const operation = first && `${first.operation} of ${first.resource} on ${first.node}`;
  return { text: describeRecordedWork(status) ?? transition ?? operation ?? describeWait(status) ?? "", operations };
}

function describeRecordedWork(status: ClusterStatus) {
  const { schedulerError, fencing } = status;
  const [request] = pendingRequests(status);
  if (schedulerError !== undefined) return describeSchedulerError(schedulerError);
  if (request) return describeRequest(request);
  const pending = fencing.find(({ state }) => state === "pending");
  return pending && `${pending.action} of ${pending.target}`;
}

/** Describes a wait for an absent node. The scheduler plans the recovery of its resources only afterwards. */
function describeWait({ nodes, leases, quorum }: ClusterStatus): string | undefined {
  const awaited = sortedKeys(nodes).find((node) => nodes[node]?.awaited);
  if (awaited) return `quorated on ${awaited} may still restart`;
  return quorum?.quorate && leases?.expired === false ? "the address leases of an absent node still run" : undefined;
}

function pendingOperations({ nodes }: ClusterStatus): PlannedOperation[] {
  return sortedKeys(nodes)
    .filter((node) => nodes[node]?.state === "member")
    .flatMap((node) =>
      Object.values(nodes[node]?.operations ?? {}).flatMap(({ resource, operation, outcome }) =>
        outcome === "pending" ? { resource, operation, node } : [],
      ),
    );
}

export function describeRequest(request: OneShotRequest): string {
  switch (request.kind) {
    case "move":
      return `move ${request.resource} ${request.to === undefined ? `away from ${request.from}` : `to ${request.to}`}`;
    case "restart":
      return `restart ${request.resource}`;
    case "fence":
      return `fence ${request.node}`;
  }
}
