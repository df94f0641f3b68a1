/**
 * Starts an address for an administrator during maintenance. The node asks the DC to make it the last holder, and the
 * scheduler then restores the address here. That start waits for quorum, probes, leases and fencing like any other.
 *
 * Never: the request itself runs the agent, which would add the address without a lease.
 */

import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { findUnknownNode } from "../../cib/status.js";
import type { Millis } from "../../model/duration.js";
import type { ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { shellQuote } from "../../model/shell.js";
import type { Response } from "../../protocol/client-api.js";
import type { OperationResult } from "../../protocol/host-io.js";
import { isQuorate } from "../context/queries.js";
import { ACTIVE_CODES, resourcesBeingAdded } from "./active-resources.js";
import { isAddressInMaintenance, reportManualChange } from "./lost-addresses.js";
import type { NodeState, RequestedStart, StepContext } from "./state.js";
import { setExecutorState } from "./writer.js";

/** The time within which the scheduler must begin the start. */
const WAIT_MS: Millis = 10_000;

/** Replies to the client when the address has started, or when it is clear that it does not. */
export function requestStart(context: StepContext, requestId: number, resource: ResourceId): void {
  const { state, self, now } = context;
  const unknownNode = findUnknownNode(state.status);
  if (!isQuorate(state)) {
    const message = `cannot start ${resource}: ${self} has no quorum, so another node may answer for the address; see \`crm status\``;
    context.reply(requestId, { kind: "refused", code: "no-quorum", message });
  } else if (unknownNode !== undefined && !state.leases.holder.leased.includes(resource)) {
    const cure = `end the maintenance, or confirm that it is off with \`crm node clearstate ${shellQuote(unknownNode)}\``;
    const message = `cannot start ${resource}: ${unknownNode} is offline, and may have the address without a lease; ${cure}`;
    context.reply(requestId, { kind: "refused", code: "unsafe", message });
  } else if (isAddressInMaintenance(context, resource)) {
    const request = { requestId, resource, giveUpAt: now.mono + WAIT_MS };
    setExecutorState(context, { requestedStarts: [...state.executor.requestedStarts, request] });
    reportManualChange(context, resource, false);
  } else {
    const rule = "an address starts by hand only in maintenance, with probes and the default on-fail";
    const message = `cannot start ${resource}: ${rule}; let the cluster start it with \`crm resource start\` or \`crm resource move\``;
    context.reply(requestId, { kind: "refused", code: "unsafe", message });
  }
}

/** Passes on the result of a start, or of a probe that has found the address. Call it with every result. */
export function answerRequestedStarts(context: StepContext, spec: OperationSpec, result: OperationResult): void {
  const { kind, rc, exitReason: reason } = result;
  const isFound = spec.operation === "monitor" && spec.interval === 0 && ACTIVE_CODES.includes(rc);
  if (spec.operation !== "start" && !isFound) return;
  for (const request of context.state.executor.requestedStarts) {
    if (request.resource !== spec.resource) continue;
    answer(context, request, {
      kind: "operation",
      timedOut: kind === "timed-out",
      rc: isFound ? OcfRc.ok : rc,
      reason,
    });
  }
}

/** Fails the requests whose start has not begun in time. Called after every step. */
export function expireRequestedStarts(context: StepContext): void {
  for (const request of waitingRequests(context.state)) {
    if (request.giveUpAt > context.now.mono) continue;
    const message = `${request.resource} has not started on ${context.self}, but may still do so; \`crm why\` says what prevents it`;
    answer(context, request, { kind: "refused", code: "failed", message });
  }
}

/** Returns the monotonic time at which the next request fails, or Infinity. */
export function requestedStartDeadline(state: NodeState): number {
  return Math.min(...waitingRequests(state).map(({ giveUpAt }) => giveUpAt));
}

function waitingRequests({ executor }: NodeState): readonly RequestedStart[] {
  return executor.requestedStarts.filter(
    ({ resource }) => !resourcesBeingAdded(executor.execution.calls).has(resource),
  );
}

function answer(context: StepContext, request: RequestedStart, response: Response): void {
  setExecutorState(context, {
    requestedStarts: context.state.executor.requestedStarts.filter((each) => each !== request),
  });
  context.reply(request.requestId, response);
}
