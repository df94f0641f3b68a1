/** Routes peer messages, and the continuations of acknowledged broadcasts, to the subsystems that handle them. */

import { findRevision } from "../cib/history.js";
import { assertNever } from "../model/invariant.js";
import type { NodeName } from "../model/names.js";
import { WRITE_IN_DOUBT } from "../protocol/host-io.js";
import type { PeerMessage } from "../protocol/peer-messages.js";
import { commitRevision, markWriteInDoubt, onRollbackWritten } from "./config/commit.js";
import { maintainCredentials } from "./config/credentials.js";
import { recordPreflightResult, runPreflight } from "./config/preflight.js";
import { handleRevisionNotice, onFinalRevisionWritten, onJointRevisionWritten } from "./config/reconfiguration.js";
import { replyToClient } from "./context/reply.js";
import type { StepContext } from "./context/step-context.js";
import { handleEarlyResults, handleOperationResult } from "./controller/action-results.js";
import { sendOperations } from "./controller/dispatch.js";
import { receiveHandoverData } from "./executor/handover-data.js";
import { cancelOperation, executeOperation, stopClearedMonitors } from "./executor/operations.js";
import { runFenceAgent } from "./fencer/agent-runs.js";
import { driveFencer, sendFenceAgentRun } from "./fencer/dispatch.js";
import { isNewFenceNotification } from "./fencer/fence-reaction.js";
import { restoreFencingHistory } from "./fencer/history.js";
import { completeWatchdogRelease, handleWatchdogArmed } from "./fencer/watchdog.js";
import { inspectFilesNow } from "./files/member.js";
import { queueReload } from "./files/reload.js";
import { handleFileReport } from "./files/report.js";
import { handleReloaded } from "./files/requests.js";
import {
  handleFetchedRevision,
  handleJoinReport,
  handleStatusReplica,
  onJoinBroadcastAcknowledged,
} from "./join/dc.js";
import { alertOnAttributes } from "./journal/alerts.js";
import { fetchJournal, handleJournalMessage } from "./journal/replication.js";
import { prepareActivation } from "./leases/addresses.js";
import { rejectRequest, rejectRevision } from "./peers/compatibility.js";
import { isPermittedSender } from "./peers/senders.js";
import { onQuorumStatusReceived } from "./quorum/quorum-status.js";
import { handleReadinessReport } from "./readiness/dc.js";
import { startResourceCheck } from "./readiness/proposals.js";
import { handleCheckRequest } from "./readiness/report.js";
import { acknowledge, recordAcknowledgement } from "./replication/broadcast.js";
import { onRevisionTransferred, syncHistory } from "./replication/history-sync.js";
import { writeRevision } from "./replication/revision-store.js";
import type { Continuation } from "./replication/state.js";
import { onRecoveryAcknowledged, persistRecovery } from "./replication/state-recovery.js";
import { applyStatusChanges, installSnapshot } from "./replication/status-replica.js";
import { handleDcRequest, handleQueuedRequests } from "./requests/dispatch.js";
import { relayResponse } from "./requests/forwarding.js";
import { handleRestartGranted, handleRestartRequest } from "./restart.js";
import { completeShutdown, exitIfOutdated, prepareShutdown, shutDownAfterFencing } from "./shutdown.js";
import { answerLeaseQuery, mergeLeases } from "./tickets/leases.js";
import { driveMembership } from "./view-changes.js";

export function handleMessage(context: StepContext, from: NodeName, incarnation: number, message: PeerMessage): void {
  if (!isPermittedSender(context.state, { node: from, incarnation }, message)) return;
  switch (message.kind) {
    case "notify-revision":
      handleRevisionNotice(context, message.revision);
      return;
    case "unreadable-revision":
      exitIfOutdated(context, rejectRevision(context, message));
      return;
    case "notify-fenced":
      if (isNewFenceNotification(context, message.incarnation)) shutDownAfterFencing(context, from);
      return;
    case "handover-data":
      receiveHandoverData(context, message.resource, message.text);
      return;
    case "propose":
    case "promise":
    case "refuse":
    case "install":
    case "leave":
      driveMembership(context, { kind: "message", from, incarnation, message });
      return;
    default:
      if (context.isActiveView(message.view)) handleViewMessage(context, from, message);
  }
}

type ViewMessage = Exclude<
  PeerMessage,
  {
    kind:
      | "propose"
      | "promise"
      | "refuse"
      | "install"
      | "leave"
      | "notify-revision"
      | "unreadable-revision"
      | "notify-fenced"
      | "handover-data";
  }
>;

/** Handles a message of this node's active view. */
function handleViewMessage(context: StepContext, from: NodeName, message: ViewMessage): void {
  switch (message.kind) {
    case "fetch-revision":
    case "fetch-status":
    case "snapshot":
    case "change-status":
    case "write-revision":
    case "recovered":
    case "execute":
    case "cancel":
    case "run-preflight":
    case "execute-fence":
      if (from === message.view.node) handleMessageFromDc(context, message);
      return;
    case "journal":
    case "journal-spans":
    case "fetch-journal":
    case "fetched-journal":
    case "journal-notes":
      handleJournalMessage(context, from, message);
      if (message.kind === "fetched-journal" && context.state.dc) restoreFencingHistory(context, message.entries);
      return;
    case "response":
      relayResponse(context, message.id, message.response);
      return;
    case "check-readiness":
      if (from !== message.view.node) return;
      handleCheckRequest(context, message.view, message.round);
      inspectFilesNow(context);
      return;
    case "check-resource":
      if (from === message.view.node) startResourceCheck(context, message);
      return;
    case "reload":
      if (from === message.view.node) queueReload(context, message.resource, { view: message.view, id: message.id });
      return;
    case "fetch-ticket-leases":
      answerLeaseQuery(context, from, message);
      return;
    case "ticket-leases":
      mergeLeases(context, message.leases, message.sentAt);
      return;
    case "grant-shutdown":
      if (from === message.view.node && context.state.stopping) completeShutdown(context);
      return;
    case "grant-restart":
      if (from === message.view.node) handleRestartGranted(context);
      return;
    default:
      if (context.state.dc) handleMessageToDc(context, from, message);
  }
}

type MessageFromDc = Extract<
  PeerMessage,
  {
    kind:
      | "fetch-revision"
      | "fetch-status"
      | "snapshot"
      | "change-status"
      | "write-revision"
      | "recovered"
      | "execute"
      | "cancel"
      | "run-preflight"
      | "execute-fence";
  }
>;

function handleMessageFromDc(context: StepContext, message: MessageFromDc): void {
  const dc = message.view.node;
  switch (message.kind) {
    case "fetch-revision": {
      const revision = findRevision(context.state.revisions, message.version);
      if (revision) context.send([dc], { kind: "revision", view: message.view, revision });
      return;
    }
    case "fetch-status":
      context.send([dc], { kind: "status", view: message.view, status: context.state.status });
      return;
    case "snapshot":
      handleSnapshot(context, message);
      return;
    case "change-status":
      handleStatusChanges(context, message);
      stopClearedMonitors(context, message.changes);
      acknowledge(context, message, "");
      return;
    case "write-revision":
      writeRevision(context, message);
      return;
    case "recovered":
      persistRecovery(context, message);
      return;
    case "execute":
      prepareActivation(context, message.operation);
      executeOperation(context, message);
      return;
    case "cancel":
      cancelOperation(context, message.resource, message.operation, message.interval);
      return;
    case "run-preflight":
      runPreflight(context, message);
      return;
    case "execute-fence":
      runFenceAgent(context, message);
      return;
  }
}

function handleStatusChanges(context: StepContext, message: Extract<MessageFromDc, { kind: "change-status" }>): void {
  const before = context.state.status;
  // The DC applied the changes to its own replica before it sent them.
  if (!context.state.dc) applyStatusChanges(context, message.changes);
  alertOnAttributes(context, message.changes);
  onQuorumStatusReceived(context, message, before);
}

function handleSnapshot(context: StepContext, message: Extract<MessageFromDc, { kind: "snapshot" }>): void {
  const before = context.state.status;
  installSnapshot(context, message.status);
  onQuorumStatusReceived(context, message, before);
  acknowledge(context, message, "");
}

type MessageToDc = Extract<
  ViewMessage,
  {
    kind:
      | "report"
      | "revision"
      | "status"
      | "acknowledge"
      | "executed"
      | "executed-fence"
      | "preflight-result"
      | "request"
      | "unreadable-request"
      | "request-shutdown"
      | "request-restart"
      | "readiness"
      | "file-report"
      | "reloaded"
      | "resource-checked"
      | "watchdog-armed";
  }
>;

function handleMessageToDc(context: StepContext, from: NodeName, message: MessageToDc): void {
  switch (message.kind) {
    case "report":
      handleJoinReport(context, from, message.report);
      return;
    case "revision":
      handleFetchedRevision(context, message.revision);
      return;
    case "status":
      handleStatusReplica(context, from, message.status);
      return;
    case "acknowledge":
      handleAcknowledgement(context, from, message.number, message.error);
      return;
    case "executed":
      handleOperationResult(context, from, message.record);
      return;
    case "executed-fence":
      // An early result is sent again, because the fencer repeats its requests once the view is ready.
      if (context.dc.phase !== "ready") return;
      driveFencer(context, { kind: "agent-finished", correlationId: message.correlationId, result: message.result });
      return;
    case "preflight-result":
      recordPreflightResult(context, from, message);
      return;
    case "request":
      handleDcRequest(context, { from, id: message.id, author: message.author, request: message.request });
      return;
    case "unreadable-request":
      rejectRequest(context, from, message);
      return;
    case "request-shutdown":
      prepareShutdown(context, from);
      return;
    case "request-restart":
      handleRestartRequest(context, from, message.timeoutMs);
      return;
    case "readiness":
      handleReadinessReport(context, from, message);
      return;
    case "file-report":
      handleFileReport(context, from, message.report);
      return;
    case "reloaded":
      handleReloaded(context, from, message.id, message.error);
      return;
    case "resource-checked":
      replyToClient(context, { node: message.node, id: message.id }, message.response);
      return;
    case "watchdog-armed":
      handleWatchdogArmed(context, from, message.watchdogMs);
      return;
    default:
      assertNever(message);
  }
}

export function handleAcknowledgement(context: StepContext, from: NodeName, sequence: number, error: string): void {
  if (error.includes(WRITE_IN_DOUBT)) markWriteInDoubt(context, from);
  const completed = recordAcknowledgement(context, from, sequence, error);
  if (completed) onAllAcknowledged(context, completed.then, completed.error);
}

function onAllAcknowledged(context: StepContext, continuation: Continuation, error: string): void {
  switch (continuation.kind) {
    case "nothing":
      return;
    case "join":
      onJoinBroadcastAcknowledged(context, error);
      if (context.dc.phase !== "ready") return;
      driveFencer(context, { kind: "changed" });
      handleEarlyResults(context);
      for (const node of context.dc.shutdown.earlyShutdownRequests) prepareShutdown(context, node);
      handleQueuedRequests(context);
      fetchJournal(context);
      return;
    case "execute":
      sendOperations(context, continuation.calls);
      return;
    case "execute-fence":
      sendFenceAgentRun(context, continuation.node, continuation.correlationId, continuation.run);
      return;
    case "reply":
      replyToClient(context, continuation.to, { kind: "done", message: continuation.message });
      return;
    case "commit-revision":
      commitRevision(context, continuation.to, continuation.revision, continuation.message, error);
      onRevisionWritten(context);
      return;
    case "joint-written":
      onJointRevisionWritten(context, continuation.to, continuation.revision, continuation.message, error);
      syncHistory(context);
      return;
    case "final-written":
      onFinalRevisionWritten(context, continuation.to, continuation.revision, continuation.message, error);
      onRevisionWritten(context);
      return;
    case "rollback-written":
      onRollbackWritten(context, continuation.to, continuation.revision, continuation.error);
      onRevisionWritten(context);
      return;
    case "recovered":
      onRecoveryAcknowledged(context, continuation.to, error);
      return;
    case "history-sync":
      onRevisionTransferred(context, continuation.to, continuation.version);
      return;
    case "watchdog-released":
      completeWatchdogRelease(context, continuation.node);
      return;
    case "grant-shutdown":
    case "grant-restart":
      context.send([continuation.node], { kind: continuation.kind, view: context.dc.view.id });
      return;
    default:
      assertNever(continuation);
  }
}

/** Starts the work that was waiting for a revision write: the next write, queued requests and history sync. */
export function onRevisionWritten(context: StepContext): void {
  // Before the queue, so that a stream of writes cannot starve a key rotation.
  maintainCredentials(context);
  handleQueuedRequests(context);
  syncHistory(context);
}
