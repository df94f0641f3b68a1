/** Forwards the requests of this node's clients to the DC, and its responses back to them. */

import { actingView } from "../../membership/membership.js";
import type { Response } from "../../protocol/client-api.js";
import type { NodeInput } from "../../protocol/host-io.js";
import type { StepContext } from "../context/step-context.js";
import { setRequestsState } from "./writer.js";

export function forwardToDc(turn: StepContext, { id, author, request }: Extract<NodeInput, { kind: "request" }>): void {
  const view = actingView(turn.state.membership);
  if (!view) {
    const message = "this node is in no view of the cluster yet: try again when `crm status` shows a DC";
    turn.reply(id, { kind: "refused", code: "not-connected", message });
    return;
  }
  setRequestsState(turn, { clients: [...turn.state.clients, id] });
  turn.send([view.id.node], { kind: "request", view: view.id, id, author, request });
}

export function relayResponse(turn: StepContext, id: number, response: Response): void {
  const { clients } = turn.state;
  if (clients.includes(id)) turn.reply(id, response);
  setRequestsState(turn, { clients: clients.filter((other) => other !== id) });
}

/** Called when the view ends: its DC will not answer, and may or may not have applied the requests. */
export function failForwardedRequests(turn: StepContext): void {
  const { clients } = turn.state;
  setRequestsState(turn, { clients: [] });
  const message = "the cluster membership changed before the DC answered";
  for (const id of clients) turn.reply(id, { kind: "refused", code: "outcome-unknown", message });
}
