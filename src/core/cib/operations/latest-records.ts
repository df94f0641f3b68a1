/** Derives the state of a node's resources from its own operation records, without running the scheduler. */

import { primitiveId, type ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { releasesResource } from "../addresses/address-agents.js";
import { isAddressAgent } from "../agent-traits.js";
import { isLastFailureKey, type NodeStatus, type OperationRecord } from "../status.js";
import { withoutDegraded } from "./operation-result.js";

const SHOWS_STATE = ["start", "migrate_from", "stop", "migrate_to", "promote", "demote", "monitor"];

/** Returns the newest operation of each primitive that says something about its state. */
export function latestRecords({ operations }: NodeStatus): Map<ResourceId, OperationRecord> {
  const latest = new Map<ResourceId, OperationRecord>();
  for (const [key, record] of Object.entries(operations)) {
    const counts = record.outcome === "pending" ? endsServiceAtOnce(record) : SHOWS_STATE.includes(record.operation);
    if (!counts || isLastFailureKey(key)) continue;
    const id = primitiveId(record.resource);
    if (record.callId >= (latest.get(id)?.callId ?? 0)) latest.set(id, record);
  }
  return latest;
}

/**
 * Returns whether the service ends as soon as the operation begins. A server refuses clients while it stops. An address
 * answers until its agent has removed it.
 */
function endsServiceAtOnce({ operation, agent }: OperationRecord): boolean {
  return (operation === "stop" || operation === "demote") && !isAddressAgent(agent);
}

/** Returns whether the resource runs after this operation, which must not have failed. */
export function showsRunning(record: OperationRecord, mustBePromoted: boolean): boolean {
  const rc = withoutDegraded(record.rc);
  if (releasesResource(record)) return false;
  if (record.operation === "monitor") return rc === OcfRc.promoted || (rc === OcfRc.ok && !mustBePromoted);
  return !mustBePromoted || record.operation === "promote";
}
