/** A resource that needs fencing does not start while no fence device is enabled (docs/how-to/fencing.md). */
import { operationKey } from "../../src/core/cib/status.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import type { ClusterState } from "../../src/core/protocol/client-api.js";
import { proofOfStop, waitingForDevice, writtenPrimitives } from "./documented-rules.js";
import { Violation } from "./violation.js";

/** A start that was planned just before the change may still begin, until every member has the new revision. */
export function checkStartHasDevice(node: NodeName, resource: ResourceId, members: readonly ClusterState[]): void {
  const mustWait = ({ revision: { configuration }, membership }: ClusterState) => {
    const cluster = { configuration, membership };
    if (!waitingForDevice(cluster).includes(resource)) return false;
    return writtenPrimitives(configuration).some(
      (each) => each.id === resource && proofOfStop(cluster, each) === "fencing",
    );
  };
  // On a slow link, the revision can overtake a start that its DC has recorded (resources/start-before-a-new-requirement.scn).
  const wasRecordedEarlier = ({ revision, status, view }: ClusterState) => {
    const recordedAt = status.nodes[node]?.operations[operationKey(resource, "start", 0)]?.lastRcChange ?? Infinity;
    return revision.version.epoch === view?.id.epoch && recordedAt <= revision.time;
  };
  if (members.length > 0 && members.every(mustWait) && !members.every(wasRecordedEarlier))
    throw new Violation("started without an enabled fence device", { node, resource });
}
