/**
 * Replicates handover data: text that the agent of a running resource saves for the next node that runs the resource.
 * Every node keeps a copy, because the current node may fail without warning.
 *
 * Delivery is best effort. A copy may be stale or missing, and no action waits for it.
 */
import { memberNames } from "../../membership/view.js";
import type { ResourceId } from "../../model/names.js";
import type { StepContext } from "./state.js";
import { setExecutorState } from "./writer.js";

export function publishHandoverData(context: StepContext, resource: ResourceId, text: string): void {
  setExecutorState(context, { handoverData: { ...context.state.executor.handoverData, [resource]: text } });
  sendToPeers(context, resource, text);
}

/** Sends this node's data again after a view change, for the members that have just joined. */
export function republishHandoverData(context: StepContext): void {
  for (const [resource, text] of Object.entries(context.state.executor.handoverData))
    sendToPeers(context, resource, text);
}

/** Stores data from another node. That node ran the resource last, so this node stops publishing its own data. */
export function receiveHandoverData(context: StepContext, resource: ResourceId, text: string): void {
  const { [resource]: _superseded, ...remaining } = context.state.executor.handoverData;
  setExecutorState(context, { handoverData: remaining });
  context.emit({ kind: "handover-data", resource, text });
}

function sendToPeers(context: StepContext, resource: ResourceId, text: string): void {
  const others = memberNames(context.state.membership.view).filter((node) => node !== context.self);
  context.send(others, { kind: "handover-data", resource, text });
}
