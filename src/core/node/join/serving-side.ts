/** Finds the node of a pair that serves the clients at a join. */

import { compareHolders } from "../../cib/health/two-node.js";
import type { Revision } from "../../cib/revisions/revision.js";
import { withSecretValues } from "../../cib/secrets/secret-values.js";
import { type ClusterStatus, NEW_NODE_STATUS } from "../../cib/status.js";
import type { NodeName } from "../../model/names.js";
import { getOwn, mapValues } from "../../model/records.js";
import { sharedResources } from "../../resources/scheduler/checked-view.js";
import type { ScheduleInput } from "../../resources/scheduler/input.js";
import { holding } from "../availability/duplicate-addresses.js";
import { EMPTY_STATUS } from "../context/state.js";
import type { StepContext } from "./state.js";

/** Returns the node that holds an address, or the one that keeps it if both do. Undefined if neither holds one. */
export function findServingSide(
  context: StepContext,
  sides: Readonly<Record<NodeName, Revision>>,
): NodeName | undefined {
  const holders = Object.entries(sides).flatMap(([node, revision]) => {
    const status = context.dc.reports[node]?.nodeStatus;
    const addresses = sharedResources(inputAlone(context, node, revision)).filter(
      ({ availability }) => availability === "address",
    );
    const resource = addresses.find(({ id }) => holding(status, id) === "holds")?.id;
    if (!status || resource === undefined) return [];
    const starts = Object.values(status.operations).filter(
      (record) => record.resource === resource && ["start", "migrate_from"].includes(record.operation),
    );
    const startCallId = Math.max(...starts.map(({ callId }) => callId));
    return { node, startCallId, ...getOwn(status.conditions?.addresses, resource) };
  });
  return holders.sort(compareHolders)[0]?.node;
}

/** Leaves out the peer, because a planned move to it, as for a preference, keeps the service up. */
export function inputAlone({ dc, state, now }: StepContext, node: NodeName, revision: Revision): ScheduleInput {
  const nodes: ClusterStatus["nodes"] = mapValues(
    state.nodeIds,
    (_, name) => (name === node && dc.reports[node]?.nodeStatus) || { ...NEW_NODE_STATUS, state: "left" },
  );
  return {
    configuration: withSecretValues(revision),
    status: { ...EMPTY_STATUS, nodes },
    nodeIds: state.nodeIds,
    quorate: true,
    twoNode: true,
    now: now.wall,
  };
}
