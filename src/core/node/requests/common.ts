/** Replies and errors that the request handlers share. */

import { memberNames } from "../../cluster/membership/view.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import type { Refusal } from "../../model/refusal.js";
import type { QueuedRequest, RequestOrigin } from "../../protocol/client-api.js";
import { isQuorate } from "../context/queries.js";
import { replyToClient } from "../context/reply.js";
import { journalCommand, journalRefusal } from "../journal/dc-events.js";
import type { StepContext } from "./state.js";

export function refuse(context: StepContext, client: RequestOrigin, refusal: Refusal | undefined): void {
  if (refusal) replyToClient(context, client, { kind: "refused", ...refusal });
}

export function answerValidation(context: StepContext, client: RequestOrigin, refusal: Refusal | undefined): void {
  replyToClient(context, client, refusal ? { kind: "refused", ...refusal } : { kind: "done", message: "" });
}

/** Journals the request and runs `execute`, which either returns an error or arranges for a later reply. */
export function runJournaled(context: StepContext, queued: QueuedRequest, execute: () => Refusal | undefined): void {
  const entry = journalCommand(context, queued);
  const refusal = execute();
  if (!refusal) return;
  journalRefusal(context, entry, refusal);
  refuse(context, requestClient(queued), refusal);
}

export function requestClient({ from, id }: QueuedRequest): RequestOrigin {
  return { node: from, id };
}

/**
 * Returns whether the cluster has this node. It uses `hasOwn` because the name is user input and could be
 * `constructor`.
 */
export function isNode(context: StepContext, name: string): boolean {
  return Object.hasOwn(context.state.nodeIds, name);
}

export function resourceNotFound(id: ResourceId): Refusal {
  return { code: "no-such-object", message: `Resource '${id}' not found` };
}

export function nodeNotFound(node: NodeName): Refusal {
  return { code: "no-such-object", message: `Node "${node}" is not a cluster node` };
}

/**
 * Returns a refusal if this partition has no quorum and lacks the node. The node may belong to another partition, so a
 * change of its status here would have no effect.
 */
export function refuseUnreachable(context: StepContext, node: NodeName | undefined): Refusal | undefined {
  if (node === undefined || isQuorate(context.state) || memberNames(context.dc.view).includes(node)) return undefined;
  return { code: "no-quorum", message: `this partition has no quorum, and cannot reach ${node}; see \`crm status\`` };
}
