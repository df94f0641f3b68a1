/** Keeps a request from crashing the node that receives it or the DC that executes it. */
import { sizeError } from "../../cib/validation/limits.js";
import { errorSummary } from "../../model/invariant.js";
import type { Refusal } from "../../model/refusal.js";
import type { Request } from "../../protocol/client-api.js";
import type { StepContext } from "./state.js";

/** Runs `handle` unless the request is too large. If it throws, its changes are undone and the request is refused. */
export function guardRequest(context: StepContext, request: Request, handle: () => void): Refusal | undefined {
  const tooLarge = sizeError("the request", request);
  if (tooLarge) return { code: "invalid", message: tooLarge };
  const rollBack = context.savepoint();
  try {
    handle();
    return undefined;
  } catch (error) {
    rollBack();
    const message = `the ${request.kind} request could not be processed and changed nothing: ${errorSummary(error)}`;
    context.trace("error", "node.request-failed", { request: request.kind }, message);
    return { code: "failed", message };
  }
}
