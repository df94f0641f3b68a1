/** Routes each input from the host to the subsystem that handles it. Peer messages go on to message-routing.ts. */

import { maskExitReason } from "../access/secret-masking.js";
import { withoutCredentials } from "../cib/revision.js";
import { describeSchedulerError } from "../cib/status.js";
import { newestEntries } from "../journal/state.js";
import { membershipDeadline } from "../membership/membership.js";
import { assertNever } from "../model/invariant.js";
import type { SchedulerResult } from "../planner/scheduler-job.js";
import type { FileTaskResult } from "../protocol/file-tasks.js";
import type { NodeInput } from "../protocol/host-io.js";
import { markWriteInDoubt } from "./config/commit.js";
import { listJoinTokens } from "./config/credentials.js";
import { onKeyGenerated, onWitnessKeyUpdated } from "./config/key-rotation.js";
import { reportPreflight } from "./config/preflight.js";
import { onNoticedRevisionPersisted, sendRevisionToNonMember } from "./config/reconfiguration.js";
import { applyTiming, recordPeerTiming } from "./config/timing.js";
import { newestRevision } from "./context/queries.js";
import type { StepContext } from "./context/step-context.js";
import { applyDampenedChanges } from "./controller/attribute-dampening.js";
import { handleControllerTimers, handleSchedulerFailure, handleTransitionPlan } from "./controller/transition.js";
import { observeEtcdResult } from "./etcd/connection.js";
import { handleRepairResult } from "./executor/address-repair.js";
import { handleForcedResult, runForcedOperation } from "./executor/forced-operations.js";
import { publishHandoverData } from "./executor/handover-data.js";
import { runDueMonitors, triggerMonitor } from "./executor/operations.js";
import { handleProcessExit } from "./executor/process-exit.js";
import { handleFenceAgentResult } from "./fencer/agent-runs.js";
import { handleDeviceQueryResult, queryDevice } from "./fencer/device-queries.js";
import { exitIfStopped, notifyIfFenced } from "./fencer/fence-reaction.js";
import { handleMachineResponse } from "./fencer/machine-probe.js";
import { checkHeartbeatAfterExit, handleConnectionClosed } from "./fencer/restart-grace.js";
import { handleWatchdogOpened } from "./fencer/watchdog.js";
import { handleFileTaskResult } from "./files/member.js";
import { handleReloadResult } from "./files/reload.js";
import { getFile } from "./files/requests.js";
import { needsHeartbeatAcks } from "./heartbeat.js";
import { journalLocalRefusal } from "./journal/dc-events.js";
import { onJournalWritten, sendJournalIfDue, writeJournalIfDue } from "./journal/replication.js";
import { handleAddressLost, handleGateReport } from "./leases/addresses.js";
import { recordHeartbeatAcks } from "./leases/membership-lease.js";
import { handleAcknowledgement, handleMessage } from "./message-routing.js";
import { checkRequiredLevel } from "./peers/compatibility.js";
import { extendReservation, onEpochsPersisted } from "./peers/epoch-reservation.js";
import { receiveOnLink, updateCarrier } from "./peers/links.js";
import { expireHints, recordHint, recordKeyFile } from "./peers/mismatches.js";
import { recordPeerStall } from "./peers/pause-detection.js";
import { recordPeerInfo } from "./peers/peer-info.js";
import { observePeer } from "./peers/progress.js";
import { handleEtcdDeviceResult, handleWitnessOutcome } from "./quorum/witness-client.js";
import { handleNetworkChange } from "./readiness/checks.js";
import { dropDiscardedFailures, finishOperation, handleCheckResult } from "./readiness/results.js";
import { handleProbeResult } from "./readiness/two-node.js";
import { overdueWrites } from "./replication/broadcast.js";
import { handleHistorySyncTimer, onRevisionFetched } from "./replication/history-sync.js";
import { onRevisionPersisted, recordRevisionWrite } from "./replication/revision-store.js";
import { onRecoveryPersisted } from "./replication/state-recovery.js";
import { forwardToDc } from "./requests/forwarding.js";
import { guardRequest } from "./requests/guard.js";
import { handleMoveChecked } from "./requests/resources.js";
import { beginRestart } from "./restart.js";
import { beginShutdown, exitIfOutdated, grantNextShutdown } from "./shutdown.js";
import { clusterState } from "./snapshot.js";
import { handleTicketResult } from "./tickets/dc.js";
import { driveMembership, updateExclusions } from "./view-changes.js";

export function handleInput(context: StepContext, input: NodeInput): void {
  switch (input.kind) {
    case "time":
      handleTimer(context);
      return;
    case "heartbeat":
      handleHeartbeat(context, input);
      return;
    case "message":
      handleMessage(context, input.from, input.incarnation, input.message);
      return;
    case "connection-closed":
      handleConnectionClosed(context, { node: input.peer, incarnation: input.incarnation });
      return;
    case "carrier":
      updateCarrier(context, input.linksWithoutCarrier);
      return;
    case "network-changed":
      handleNetworkChange(context);
      return;
    case "readiness-checked":
      handleCheckResult(context, input.correlationId, maskExitReason(input.result, newestRevision(context.state)));
      exitIfStopped(context);
      return;
    case "network-probed":
      handleProbeResult(context, input);
      return;
    case "file-task-finished":
      handleFileTaskResult(context, input.correlationId, maskError(context, input.result));
      return;
    case "persisted":
      handlePersisted(context, input.correlationId, input.error);
      return;
    case "operation-finished": {
      const result = maskExitReason(input.result, newestRevision(context.state));
      if (
        !handleForcedResult(context, input.correlationId, result) &&
        !handleReloadResult(context, input.correlationId, result) &&
        !handleRepairResult(context, input.correlationId, result)
      )
        finishOperation(context, input.correlationId, result);
      exitIfStopped(context);
      return;
    }
    case "fence-agent-finished": {
      const result = maskExitReason(input.result, newestRevision(context.state));
      if (!handleDeviceQueryResult(context, input.correlationId, result))
        handleFenceAgentResult(context, input.correlationId, result);
      return;
    }
    case "scheduler-finished":
      if (context.state.dc) handleSchedulerResult(context, input.correlationId, input.result);
      return;
    case "watchdog-opened":
      handleWatchdogOpened(context, input.error);
      return;
    case "witness-query-finished":
      handleWitnessOutcome(context, input.number, input.outcome);
      return;
    case "etcd-finished":
      observeEtcdResult(context, input.correlationId, input.result);
      handleEtcdDeviceResult(context, input.correlationId, input.result);
      handleTicketResult(context, input.correlationId, input.result);
      return;
    case "process-exited":
      handleProcessExit(context, input.resource);
      dropDiscardedFailures(context);
      return;
    case "address-lost-carrier":
      // The token is how long the administrator wants an interruption of the network to be tolerated.
      triggerMonitor(context, input.resource, context.state.settings.tokenMs);
      return;
    case "lease-gate":
      handleGateReport(context, input.problem);
      return;
    case "address-removed":
      handleAddressLost(context, input.resource, input.description);
      return;
    case "handover-data":
      publishHandoverData(context, input.resource, input.text);
      return;
    case "request": {
      const refusal = guardRequest(context, input.request, () => handleClientRequest(context, input));
      if (refusal) context.reply(input.id, { kind: "refused", ...refusal });
      return;
    }
    case "refused":
      journalLocalRefusal(context, input);
      return;
    case "preflight-finished":
      reportPreflight(context, input.correlationId, input.problem);
      return;
    case "heartbeat-hint":
      recordHint(context, input.from, input.hint);
      return;
    case "key-file":
      recordKeyFile(context, input.key);
      return;
    case "key-generated":
      onKeyGenerated(context, input.key);
      return;
    case "witness-key-updated":
      onWitnessKeyUpdated(context, input.correlationId, input.stored);
      return;
    case "shutdown":
      beginShutdown(context);
      return;
    case "restart":
      beginRestart(context);
      return;
    case "machine-responded":
      handleMachineResponse(context, input.peer);
      return;
    default:
      assertNever(input);
  }
}

function maskError(context: StepContext, result: FileTaskResult): FileTaskResult {
  if (result.error === undefined) return result;
  return { ...result, error: maskExitReason({ exitReason: result.error }, newestRevision(context.state)).exitReason };
}

function handleSchedulerResult(context: StepContext, correlationId: number, result: SchedulerResult): void {
  if (result.kind === "decided") {
    const isIdle = handleTransitionPlan(context, correlationId, result.decision);
    if (isIdle) grantNextShutdown(context);
  } else if (result.kind === "move-checked") handleMoveChecked(context, correlationId, result.refusal);
  else if (context.dc.requests.pendingMoves[correlationId])
    handleMoveChecked(context, correlationId, { code: "failed", message: describeSchedulerError(result.error) });
  else handleSchedulerFailure(context, correlationId, result.error);
}

/** Ignores heartbeats from nodes that are not in the membership configuration. */
function handleHeartbeat(context: StepContext, input: Extract<NodeInput, { kind: "heartbeat" }>): void {
  if (!Object.hasOwn(context.state.nodeIds, input.from) || !receiveOnLink(context, input)) return;
  if (exitIfOutdated(context, checkRequiredLevel(context, input.heartbeat))) return;
  recordPeerStall(context, input.from, input.heartbeat);
  recordPeerInfo(context, input.from, input.heartbeat);
  // The heartbeat's acknowledgements must not renew a lease under an older timing than the sender's.
  if (recordPeerTiming(context, input.heartbeat) && applyTiming(context))
    driveMembership(context, { kind: "timing", timing: context.state.timing });
  if (input.heartbeat.acks || needsHeartbeatAcks(context.state))
    recordHeartbeatAcks(context, input.from, input.heartbeat);
  checkHeartbeatAfterExit(context, input.from, input.heartbeat.incarnation);
  if (observePeer(context, input)) updateExclusions(context);
  driveMembership(context, input);
  extendReservation(context, input.heartbeat.epoch);
  sendRevisionToNonMember(context, input.from, input.heartbeat);
  notifyIfFenced(context, input.from, input.heartbeat);
}

function handleTimer(context: StepContext): void {
  if (membershipDeadline(context.state.membership) <= context.now.mono) driveMembership(context, { kind: "time" });
  runDueMonitors(context);
  expireHints(context);
  writeJournalIfDue(context);
  if (context.state.dc) sendJournalIfDue(context);
  if (context.state.dc) expireWrites(context);
  if (context.state.dc?.phase !== "ready") return;
  handleHistorySyncTimer(context);
  applyDampenedChanges(context);
  handleControllerTimers(context);
}

function expireWrites(context: StepContext): void {
  for (const { from, number, error } of overdueWrites(context)) {
    markWriteInDoubt(context, from);
    handleAcknowledgement(context, from, number, error);
  }
}

function handlePersisted(context: StepContext, correlationId: number, error: string | undefined): void {
  const purpose = context.finishWrite(correlationId);
  if (!purpose) return;
  switch (purpose.kind) {
    case "epoch":
      for (const epoch of onEpochsPersisted(context, purpose, error)) {
        driveMembership(context, { kind: "epoch-persisted", epoch, ...(error === undefined ? {} : { error }) });
      }
      return;
    case "incarnation":
      driveMembership(context, { kind: "incarnation-persisted", ...(error === undefined ? {} : { error }) });
      return;
    case "revision":
      onRevisionPersisted(context, purpose, error);
      return;
    case "journal":
      onJournalWritten(context, error);
      return;
    case "recovered":
      onRecoveryPersisted(context, purpose, error);
      return;
    case "fetched":
      recordRevisionWrite(context, purpose.revision, error);
      if (!context.isActiveView(purpose.view) || !context.state.dc) return;
      onRevisionFetched(context, purpose.revision.version);
      return;
    case "notice":
      onNoticedRevisionPersisted(context, purpose.revision, error);
      return;
    default:
      assertNever(purpose);
  }
}

function handleClientRequest(context: StepContext, input: Extract<NodeInput, { kind: "request" }>): void {
  const { id, author, request } = input;
  if (request.kind === "get-state") {
    context.reply(id, { kind: "state", state: clusterState(context.state) });
    return;
  }
  if (request.kind === "get-history") {
    context.reply(id, { kind: "history", revisions: context.state.revisions.map(withoutCredentials) });
    return;
  }
  if (request.kind === "get-journal") {
    context.reply(id, { kind: "journal", entries: newestEntries(context.state.journal, request) });
    return;
  }
  if (request.kind === "get-join-tokens") {
    context.reply(id, { kind: "join-tokens", tokens: listJoinTokens(context) });
    return;
  }
  if (request.kind === "get-file") {
    context.reply(id, getFile(context.state, request));
    return;
  }
  if (request.kind === "query-device") {
    queryDevice(context, id, request);
    return;
  }
  if (request.kind === "force-operation") {
    runForcedOperation(context, id, author, request);
    return;
  }
  forwardToDc(context, input);
}
