/** Relays a request from the DC to the member that it names, and the answer of a host task back to the client. */
import { memberNames } from "../../membership/view.js";
import type { Refusal } from "../../model/refusal.js";
import type { RequestOf, RequestOrigin, Response } from "../../protocol/client-api.js";
import type { NodeInput } from "../../protocol/host-io.js";
import type { StepContext } from "./state.js";

export function relayToMember(
  context: StepContext,
  client: RequestOrigin,
  request: RequestOf<"inspect-host" | "change-host" | "get-traffic" | "read-node-file">,
): Refusal | undefined {
  const { view } = context.dc;
  if (!memberNames(view).includes(request.node)) return { code: "invalid", message: `${request.node} is not online` };
  const [to, origin] = [[request.node], { view: view.id, ...client }];
  if (request.kind === "read-node-file") context.send(to, { kind: "read-file", ...origin, path: request.path });
  else if (request.kind === "get-traffic")
    context.send(to, { kind: "read-traffic", ...origin, resource: request.resource, since: request.since });
  else context.send(to, { kind: "run-host-task", ...origin, task: request.task, subject: request.subject });
  return undefined;
}

export function answerHostTask(
  context: StepContext,
  { task: { view, node, id }, result: { kind, message } }: Extract<NodeInput, { kind: "host-task-finished" }>,
): void {
  const response: Response =
    kind === "done" ? { kind, message } : { kind: "refused", code: "failed", message: `${context.self}: ${message}` };
  context.send([view.node], { kind: "relayed-response", view, node, id, response });
}
