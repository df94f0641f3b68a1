/** Relays `inspect-host` and `change-host` requests from the DC to the member that they name, and the answer back. */
import { memberNames } from "../../membership/view.js";
import type { Refusal } from "../../model/refusal.js";
import type { Request, RequestOrigin, Response } from "../../protocol/client-api.js";
import type { NodeInput } from "../../protocol/host-io.js";
import type { StepContext } from "./state.js";

export function relayHostTask(
  context: StepContext,
  client: RequestOrigin,
  { node, task, subject }: Extract<Request, { kind: "inspect-host" | "change-host" }>,
): Refusal | undefined {
  const { view } = context.dc;
  if (!memberNames(view).includes(node)) return { code: "invalid", message: `${node} is not online` };
  context.send([node], { kind: "run-host-task", view: view.id, ...client, task, subject });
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
