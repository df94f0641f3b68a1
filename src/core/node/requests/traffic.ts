import type { Response } from "../../protocol/client-api.js";
import type { NodeInput } from "../../protocol/host-io.js";
import type { StepContext } from "./state.js";

export function answerTrafficQuery(
  context: StepContext,
  { query: { view, node, id, resource }, traffic }: Extract<NodeInput, { kind: "traffic-read" }>,
): void {
  const response: Response = traffic
    ? { kind: "traffic", traffic }
    : { kind: "refused", code: "no-such-object", message: `${context.self} has no traffic figures for ${resource}` };
  context.send([view.node], { kind: "relayed-response", view, node, id, response });
}
