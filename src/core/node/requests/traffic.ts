/** Relays a `get-traffic` request from the DC to the member that it names, and the answer back to the client. */
import { memberNames } from "../../membership/view.js";
import type { Refusal } from "../../model/refusal.js";
import type { Request, RequestOrigin, Response } from "../../protocol/client-api.js";
import type { NodeInput } from "../../protocol/host-io.js";
import type { StepContext } from "./state.js";

export function relayTrafficQuery(
  context: StepContext,
  client: RequestOrigin,
  { node, resource, since }: Extract<Request, { kind: "get-traffic" }>,
): Refusal | undefined {
  const { view } = context.dc;
  if (!memberNames(view).includes(node)) return { code: "invalid", message: `${node} is not online` };
  context.send([node], { kind: "read-traffic", view: view.id, ...client, resource, since });
  return undefined;
}

export function answerTrafficQuery(
  context: StepContext,
  { query: { view, node, id, resource }, traffic }: Extract<NodeInput, { kind: "traffic-read" }>,
): void {
  const response: Response = traffic
    ? { kind: "traffic", traffic }
    : { kind: "refused", code: "no-such-object", message: `${context.self} has no traffic figures for ${resource}` };
  context.send([view.node], { kind: "relayed-response", view, node, id, response });
}
