/**
 * Resolves an address that both nodes hold after a partition in `two-node-mode=availability`, without a gap.
 *
 * The scheduler stops it on one node. The other announces it as soon as that stop is recorded as pending, and again
 * when it is done. The stop is delayed, so that the neighbours have switched before the address disappears.
 */

import { addsAddress } from "../../cib/addresses/address-operations.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { type NodeStatus, type OperationRecord, recordsOf } from "../../cib/status.js";
import type { Millis } from "../../model/duration.js";
import type { ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import type { NodeState } from "./state.js";

const STOP_DELAY_MS: Millis = 300;

/** Tells the agent that the peer may hold the address too, and asks it to delay the stop if the peer does. */
export function withDuplicateHints(state: NodeState, spec: OperationSpec): OperationSpec {
  if (state.availability.twoNode?.addresses[spec.resource] === undefined) return spec;
  if (addsAddress(spec)) return { ...spec, params: { ...spec.params, CRM_meta_availability: "true" } };
  if (spec.operation !== "stop" || holding(peerStatus(state), spec.resource) !== "holds") return spec;
  if (holding(state.status.nodes[state.settings.self], spec.resource) !== "stopping") return spec;
  return { ...spec, params: { ...spec.params, CRM_meta_stop_delay: String(STOP_DELAY_MS) } };
}

/** Returns the status of the other node, if it is a member. */
export function peerStatus({ status, settings }: NodeState): NodeStatus | undefined {
  return Object.entries(status.nodes).find(([node, { state }]) => node !== settings.self && state === "member")?.[1];
}

/** Returns whether a node has the address, by its records. `stopping` means that it has, but a stop is pending. */
export function holding(node: NodeStatus | undefined, resource: ResourceId): "holds" | "stopping" | "no" {
  const [latest, previous] = recordsOf(node, resource).toSorted((a, b) => b.callId - a.callId);
  if (latest?.operation === "stop" && latest.outcome === "pending") return showsHeld(previous) ? "stopping" : "no";
  return showsHeld(latest) ? "holds" : "no";
}

function showsHeld(record: OperationRecord | undefined): boolean {
  if (record?.outcome !== "complete" || ["stop", "migrate_to"].includes(record.operation)) return false;
  return record.rc === OcfRc.ok || record.rc === OcfRc.degraded;
}
