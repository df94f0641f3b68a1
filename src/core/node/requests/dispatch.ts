/**
 * Dispatches administrator requests to their handlers on the DC. Configuration changes need quorum and are written one
 * at a time, in order of arrival.
 *
 * Never: a request is answered with "done" before every member has the change (on disk, if it is a revision).
 */

import { formatVersion } from "../../cib/revisions/revision.js";
import { assertNever } from "../../model/invariant.js";
import type { Refusal } from "../../model/refusal.js";
import {
  type QueuedRequest,
  REQUEST_CLASSES,
  type Request,
  type RequestOf,
  type RequestOrigin,
} from "../../protocol/client-api.js";
import { confirmCurrentRevision, findWriteObstacle, isWriting } from "../config/commit.js";
import { changeCredentials } from "../config/credentials.js";
import { cancelWaitForAll, changeMembership } from "../config/reconfiguration.js";
import { replyToClient } from "../context/reply.js";
import { distributeContents, needsDistribution } from "../files/distribution.js";
import { changeFiles, reloadResource } from "../files/requests.js";
import { checkReadiness } from "../readiness/dc.js";
import { relayTrial } from "../readiness/trials.js";
import { changeStatus } from "../replication/broadcast.js";
import { compareStandbys } from "../standbys/schedule.js";
import { switchTicket } from "../tickets/requests.js";
import { currentActivity } from "./activity.js";
import { absorbAttributeUpdate, confirmAttributes, findAttributeError, setAttributes } from "./attributes.js";
import { answerValidation, refuse, requestClient, runJournaled } from "./common.js";
import { editConfiguration, replaceConfiguration, restoreBackup, updateSecret } from "./configuration.js";
import { findEarlierAttempt, isValidRead } from "./deduplication.js";
import { clearFencingHistory, confirmFenced, fenceNode } from "./fencing.js";
import { forceQuorum } from "./forced-quorum.js";
import { guardRequest } from "./guard.js";
import { relayToMember } from "./host-tasks.js";
import { stopNodes, withdrawStop } from "./node-stops.js";
import { clearResourceHistory, failResource, type MoveRequest, moveResource, restartResource } from "./resources.js";
import type { StepContext } from "./state.js";
import { changeTicket } from "./tickets.js";
import { setRequestsDcState } from "./writer.js";

/** Handles a request from a client on any node, or queues it until the DC is ready for it. */
export function handleDcRequest(context: StepContext, queued: QueuedRequest): void {
  if (queued.request.kind === "get-activity") {
    replyToClient(context, requestClient(queued), { kind: "activity", ...currentActivity(context) });
    return;
  }
  const busy = context.dc.phase !== "ready" || (isWriting(context) && writesConfiguration(context, queued.request));
  if (busy) {
    setRequestsDcState(context, { queue: [...context.dc.requests.queue, queued] });
    return;
  }
  const refusal = guardRequest(context, queued.request, () => beginRequest(context, queued));
  refuse(context, requestClient(queued), refusal);
}

function beginRequest(context: StepContext, queued: QueuedRequest): void {
  const { request } = queued;
  const client = requestClient(queued);
  const earlierAttempt = findEarlierAttempt(context, request);
  const attributeError = findAttributeError(context, request);
  if (earlierAttempt !== "none")
    refuse(context, client, earlierAttempt === "applied" ? confirmApplied(context, client, request) : earlierAttempt);
  else if (attributeError) refuse(context, client, { code: "invalid", message: attributeError });
  else if (request.kind === "confirm-configuration") refuse(context, client, confirmRead(context, client, request));
  else if (request.kind === "set-status-attributes" && !request.validateOnly && absorbAttributeUpdate(context, request))
    confirmAttributes(context, client, request.node);
  else if (request.kind === "check-readiness") checkReadiness(context, client);
  else if (request.kind === "compare-standbys") compareStandbys(context, client);
  else if (request.kind === "check-resource")
    refuse(context, client, relayTrial(context, client, queued.author, request));
  else if (request.kind === "read-node-file" || request.kind === "get-traffic" || request.kind === "inspect-host")
    refuse(context, client, relayToMember(context, client, request));
  else if (request.kind === "move") moveResource(context, queued, request);
  else if (request.validateOnly)
    answerValidation(
      context,
      client,
      dryRun(context, () => executeRequest(context, queued, request)),
    );
  else if (needsDistribution(context, queued) && !dryRun(context, () => executeRequest(context, queued, request)))
    distributeContents(context, queued);
  else runJournaled(context, queued, () => executeRequest(context, queued, request));
}

/** Runs the real handler and undoes everything that it did, so that validation cannot differ from execution. */
function dryRun(context: StepContext, execute: () => Refusal | undefined): Refusal | undefined {
  const rollBack = context.savepoint();
  const refusal = execute();
  rollBack();
  return refusal;
}

function confirmApplied(context: StepContext, client: RequestOrigin, request: Request): Refusal | undefined {
  const message = "the change was applied by an earlier attempt";
  if (writesConfiguration(context, request)) return confirmCurrentRevision(context, client, message);
  changeStatus(context, [], { kind: "reply", to: client, message });
  return undefined;
}

type ConfirmRequest = RequestOf<"confirm-configuration">;

function confirmRead(context: StepContext, client: RequestOrigin, request: ConfirmRequest): Refusal | undefined {
  if (isValidRead(context, request)) return confirmCurrentRevision(context, client, "");
  const message = `this command read revision ${formatVersion(request.version)}, which is out of date: run it again`;
  return { code: "conflict", message };
}

/** Handles the requests that were waiting for the join or for a revision write. */
export function handleQueuedRequests(context: StepContext): void {
  while (context.dc.phase === "ready" && context.dc.requests.queue.length > 0 && !isWriting(context)) {
    const [first, ...queue] = context.dc.requests.queue;
    setRequestsDcState(context, { queue });
    if (first) handleDcRequest(context, first);
  }
}

function writesConfiguration(context: StepContext, request: Request): boolean {
  if (request.kind === "change-ticket") return findWriteObstacle(context) === undefined;
  return REQUEST_CLASSES[request.kind] === "revision" || request.kind === "confirm-configuration";
}

/** Returns an error if the request is refused. Otherwise the handler replies when the request is complete. */
function executeRequest(
  context: StepContext,
  queued: QueuedRequest,
  request: Exclude<
    Request,
    | MoveRequest
    | ConfirmRequest
    | {
        kind:
          | "check-readiness"
          | "compare-standbys"
          | "check-resource"
          | "read-node-file"
          | "get-traffic"
          | "inspect-host";
      }
  >,
): Refusal | undefined {
  const client = requestClient(queued);
  switch (request.kind) {
    case "get-state":
    case "get-activity":
    case "get-history":
    case "get-journal":
    case "get-join-tokens":
    case "store-contents":
    case "read-contents":
    case "query-device":
    case "force-operation":
      return { code: "invalid", message: `${request.kind} is a local request and cannot be sent to the DC` };
    case "replace-configuration":
      return replaceConfiguration(context, queued, request);
    case "change-host":
      return relayToMember(context, client, request);
    case "restore-backup":
      return restoreBackup(context, queued, request);
    case "edit":
      return editConfiguration(context, queued, request);
    case "change-secret":
      return updateSecret(context, queued, request);
    case "reload":
      return reloadResource(context, client, request);
    case "roll-out-files":
    case "unregister-files":
    case "record-refused-renewal":
      return changeFiles(context, queued, request);
    case "restart":
      return restartResource(context, client, request);
    case "cleanup":
    case "refresh":
      return clearResourceHistory(context, client, request);
    case "fail":
      return failResource(context, queued, request);
    case "fence":
      return fenceNode(context, queued, request);
    case "clear-fencing-history":
      return clearFencingHistory(context, client, request.node);
    case "confirm-fenced":
      return confirmFenced(context, client, request.node, queued.author);
    case "set-status-attributes":
      return setAttributes(context, client, request);
    case "change-ticket":
      return changeTicket(context, client, request);
    case "change-membership":
      return changeMembership(context, queued, request);
    case "change-credentials":
      return changeCredentials(context, queued, request);
    case "switch-ticket":
      return switchTicket(context, client, request);
    case "force-quorum":
      return forceQuorum(context, queued, request);
    case "cancel-wait-for-all":
      return cancelWaitForAll(context, client);
    case "stop-nodes":
      return stopNodes(context, client, request);
    case "withdraw-stop":
      return withdrawStop(context, client, request);
    default:
      return assertNever(request);
  }
}
