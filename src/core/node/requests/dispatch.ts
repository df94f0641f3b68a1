/**
 * Commands: what an administrator may ask of a cluster, carried out by its DC.
 *
 * Never: an answer "done" before every member has the change (and a revision on its disk).
 * Configuration changes need quorum; they are written one after another, in the order in which they came.
 */

import { formatVersion } from "../../cib/revision.js";
import { assertNever } from "../../model/invariant.js";
import type { Refusal } from "../../model/refusal.js";
import { type Client, type QueuedRequest, REQUEST_CLASSES, type Request } from "../../protocol/client-api.js";
import { confirmCurrent } from "../config/commit.js";
import { changeCredentials } from "../config/credentials.js";
import { cancelWaitForAll, changeLayout } from "../config/reconfiguration.js";
import type { StepContext } from "../context/step-context.js";
import { attributeChangeError } from "../controller/attribute-dampening.js";
import { changeStatus } from "../replication/broadcast.js";
import { confirmAttributes, isNoNews, setAttributes } from "./attributes.js";
import { clientOf, finish, refuse } from "./common.js";
import { edit, replaceConfiguration, secret } from "./configuration.js";
import { findEarlierAttempt, isValidRead } from "./deduplication.js";
import { confirmOff, fenceNode, tidyFencing } from "./fencing.js";
import { guardRequest } from "./guard.js";
import { failResource, forget, type MoveRequest, move, restart } from "./resources.js";
import { setRequestsDcState } from "./writer.js";

/** A command of any node's client, here at the DC. */
export function takeRequest(turn: StepContext, queued: QueuedRequest): void {
  const busy = turn.dc.phase !== "ready" || (turn.dc.writing && writesConfiguration(queued.request));
  if (busy) {
    setRequestsDcState(turn, { queue: [...turn.dc.queue, queued] });
    return;
  }
  const refusal = guardRequest(turn, queued.request, () => beginRequest(turn, queued));
  refuse(turn, clientOf(queued), refusal);
}

function beginRequest(turn: StepContext, queued: QueuedRequest): void {
  const { request } = queued;
  const client = clientOf(queued);
  const earlier = findEarlierAttempt(turn, request);
  const invalid = request.kind === "set-status-attributes" ? attributeChangeError(turn, request) : undefined;
  if (earlier !== "none") refuse(turn, client, earlier === "applied" ? confirmApplied(turn, client, request) : earlier);
  else if (invalid) refuse(turn, client, { code: "invalid", message: invalid });
  else if (request.kind === "confirm-configuration") refuse(turn, client, confirmRead(turn, client, request));
  else if (request.kind === "set-status-attributes" && isNoNews(turn, request))
    confirmAttributes(turn, client, request.node);
  else if (request.kind === "move") move(turn, queued, request);
  else finish(turn, queued, () => carryOut(turn, queued, request));
}

function confirmApplied(turn: StepContext, client: Client, request: Request): Refusal | undefined {
  const message = "the change was applied by an earlier attempt";
  if (writesConfiguration(request)) return confirmCurrent(turn, client, message);
  changeStatus(turn, [], { kind: "answer", to: client, message });
  return undefined;
}

type ConfirmRequest = Extract<Request, { kind: "confirm-configuration" }>;

function confirmRead(turn: StepContext, client: Client, request: ConfirmRequest): Refusal | undefined {
  if (isValidRead(turn, request)) return confirmCurrent(turn, client, "");
  const message = `this command read revision ${formatVersion(request.version)}, which is out of date: run it again`;
  return { code: "conflict", message };
}

/** Commands that had to wait: for the view to be ready, or for a revision to be written. */
export function takeQueued(turn: StepContext): void {
  while (turn.dc.phase === "ready" && turn.dc.queue.length > 0 && !turn.dc.writing) {
    const [first, ...queue] = turn.dc.queue;
    setRequestsDcState(turn, { queue });
    if (first) takeRequest(turn, first);
  }
}

function writesConfiguration(request: Request): boolean {
  return REQUEST_CLASSES[request.kind] === "revision" || request.kind === "confirm-configuration";
}

/** Begins it; a refusal is returned, everything else is answered when it is done. */
function carryOut(
  turn: StepContext,
  queued: QueuedRequest,
  request: Exclude<Request, MoveRequest | ConfirmRequest>,
): Refusal | undefined {
  const client = clientOf(queued);
  switch (request.kind) {
    case "get-state":
    case "get-history":
    case "get-journal":
    case "get-join-tokens":
    case "ask-device":
    case "run-by-hand":
      return { code: "invalid", message: `${request.kind} is answered by each node itself` };
    case "replace-configuration":
      return replaceConfiguration(turn, queued, request);
    case "edit":
      return edit(turn, queued, request);
    case "change-secret":
      return secret(turn, queued, request);
    case "restart":
      return restart(turn, client, request.resource);
    case "cleanup":
    case "refresh":
      return forget(turn, client, request);
    case "fail":
      return failResource(turn, queued, request);
    case "fence":
      return fenceNode(turn, queued, request);
    case "tidy-fencing":
      return tidyFencing(turn, client, request.node);
    case "confirm-off":
      return confirmOff(turn, client, request.node, queued.author);
    case "set-status-attributes":
      return setAttributes(turn, client, request);
    case "change-layout":
      return changeLayout(turn, queued, request);
    case "change-credentials":
      return changeCredentials(turn, queued, request);
    case "cancel-wait-for-all":
      return cancelWaitForAll(turn, client);
    default:
      return assertNever(request);
  }
}
