/** Forwards the requests of this node's clients to the DC, and its responses back to them. */

import { actingView } from "../../cluster/membership/membership.js";
import type { Response } from "../../protocol/client-api.js";
import type { NodeInput } from "../../protocol/host-io.js";
import { findRequestObstacle } from "../peers/compatibility.js";
import type { StepContext } from "./state.js";
import { setRequestsState } from "./writer.js";

export function forwardToDc(
  context: StepContext,
  { id, author, request }: Extract<NodeInput, { kind: "request" }>,
): void {
  const view = actingView(context.state.membership);
  if (!view) {
    const message = "this node has not joined the cluster yet: try again when `crm status` shows a DC";
    context.reply(id, { kind: "refused", code: "not-connected", message });
    return;
  }
  const obstacle = findRequestObstacle(context, view.id.node, request);
  if (obstacle) {
    context.reply(id, { kind: "refused", code: "invalid", message: obstacle });
    return;
  }
  setRequestsState(context, { forwardedRequests: [...context.state.requests.forwardedRequests, id] });
  context.send([view.id.node], { kind: "request", view: view.id, id, author, request });
}

export function relayResponse(context: StepContext, id: number, response: Response): void {
  const { forwardedRequests } = context.state.requests;
  if (forwardedRequests.includes(id)) context.reply(id, response);
  setRequestsState(context, { forwardedRequests: forwardedRequests.filter((other) => other !== id) });
}

/**
 * Answers all forwarded requests with `outcome-unknown` when the view ends. Its DC will not answer, and may or may not
 * have applied them.
 */
export function failForwardedRequests(context: StepContext): void {
  const { forwardedRequests } = context.state.requests;
  setRequestsState(context, { forwardedRequests: [] });
  const message = "the cluster membership changed before the DC answered";
  for (const id of forwardedRequests) context.reply(id, { kind: "refused", code: "outcome-unknown", message });
}
