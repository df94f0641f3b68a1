/** Stores move, restart and fence requests in the status, where they stay until the scheduler has carried them out. */

import { type OneShotRequest, withRestartRequest } from "../../cib/status.js";
import type { StatusChange } from "../../cib/status-changes.js";
import { cause } from "../../model/trace.js";
import type { RequestOrigin } from "../../protocol/client-api.js";
import { abortTransition } from "../controller/abort.js";
import { changeStatus } from "../replication/broadcast.js";
import type { StepContext } from "./state.js";

/** Adds a request, replacing any of the same kind for the same target. Replies `message` once it is replicated. */
export function addOneShotRequest(
  context: StepContext,
  client: RequestOrigin,
  request: OneShotRequest,
  message: string,
  extraChanges: readonly StatusChange[] = [],
): void {
  const earlier = context.state.status.oneShotRequests;
  const oneShotRequests =
    request.kind === "restart"
      ? withRestartRequest(earlier, request)
      : [...earlier.filter((other) => !hasSameTarget(other, request)), request];
  changeStatus(context, [{ kind: "one-shot-requests", oneShotRequests }, ...extraChanges], {
    kind: "reply",
    to: client,
    message,
  });
  const subject = request.kind === "fence" ? request.node : request.resource;
  abortTransition(
    context,
    cause(`${request.kind}-requested`, [subject, request.kind === "move" ? request.to : undefined], message),
  );
}

function hasSameTarget(a: OneShotRequest, b: OneShotRequest): boolean {
  if (a.kind !== b.kind) return false;
  return a.kind === "fence" ? b.kind === "fence" && a.node === b.node : b.kind !== "fence" && a.resource === b.resource;
}
