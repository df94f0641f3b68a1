/**
 * Tests of resources that are not configured yet (`check-resource`). The DC relays the request to one member, and its
 * result back to the client. The result never enters the status. The DC journals every trial that is not inert.
 */
import { describeTrial, isInertTrial } from "../../access/trial-effects.js";
import { memberNames } from "../../cluster/membership/view.js";
import { PERMITTED_LIMITS, truncateCommand } from "../../journal/truncation.js";
import type { Refusal } from "../../model/refusal.js";
import type { RequestOf, RequestOrigin } from "../../protocol/client-api.js";
import type { ReadinessResult } from "../../protocol/host-io.js";
import type { MessageOf } from "../../protocol/peer-messages.js";
import { newestRevision } from "../context/queries.js";
import { withOtherUnits } from "../executor/other-units.js";
import { appendEntry } from "../journal/replication.js";
import type { StepContext } from "./state.js";
import { setReadinessState } from "./writer.js";

/** Configuration management may apply a file on several hosts at once. Further clients retry. */
const MAX_RUNNING = 32;
/** Resource ids and agent names become parts of file names. */
const SAFE_NAME = /^\w[\w.:@-]*$/;

export function relayTrial(
  context: StepContext,
  client: RequestOrigin,
  author: string,
  { node, operation }: RequestOf<"check-resource">,
): Refusal | undefined {
  const { view } = context.dc;
  if (!memberNames(view).includes(node)) return { code: "invalid", message: `${node} is not online` };
  const { resource, agent } = operation;
  const names = [resource, agent.type, ...(agent.class === "systemd" ? [] : [agent.provider ?? ""])];
  if (!["ocf", "systemd"].includes(agent.class) || !names.every((name) => SAFE_NAME.test(name)))
    return { code: "invalid", message: "only a resource with a valid id and an OCF agent or a unit can be checked" };
  const revision = newestRevision(context.state);
  if (!isInertTrial(operation, revision)) {
    const comment = `trial on ${node} of ${describeTrial(operation, revision)}`;
    const command = { request: "check-resource", resource, node, names: [], comment };
    appendEntry(context, { kind: "command", author, command: truncateCommand(command, PERMITTED_LIMITS) });
  }
  context.send([node], { kind: "check-resource", view: view.id, ...client, operation });
  return undefined;
}

export function startTrial(context: StepContext, { view, node, id, operation }: MessageOf<"check-resource">): void {
  const { trials } = context.state.readiness;
  if (trials.length >= MAX_RUNNING) {
    const message = `${context.self} is running too many trials: try again later`;
    const response = { kind: "refused", code: "try-again", message } as const;
    context.send([view.node], { kind: "relayed-response", view, node, id, response });
    return;
  }
  const correlationId = context.allocateCorrelationId();
  setReadinessState(context, { trials: [...trials, { correlationId, view, client: { node, id } }] });
  context.emit({ kind: "check-readiness", correlationId, operation: withOtherUnits(context.state, operation) });
}

/** Handles the result of a trial that this module has started, and ignores those of other trials. */
export function finishTrial(context: StepContext, correlationId: number, result: ReadinessResult): void {
  const { trials } = context.state.readiness;
  const trial = trials.find((each) => each.correlationId === correlationId);
  if (!trial) return;
  setReadinessState(context, { trials: trials.filter((each) => each !== trial) });
  const { view, client } = trial;
  const { kind, rc, exitReason: reason, leftover } = result;
  const response = {
    kind: "operation",
    timedOut: kind === "timed-out",
    rc,
    reason,
    ...(leftover && { leftover }),
  } as const;
  context.send([view.node], { kind: "relayed-response", view, ...client, response });
}
