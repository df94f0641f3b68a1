/** Handles the events that concern several subsystems in an order of their own, or that need the whole state. */

import { withoutCredentials } from "../cib/revisions/revision.js";
import { describeSchedulerError } from "../cib/status.js";
import type { Heartbeat } from "../cluster/membership/heartbeat.js";
import { membershipDeadline } from "../cluster/membership/membership.js";
import { newestEntries } from "../journal/state.js";
import type { NodeName } from "../model/names.js";
import { REQUEST_CLASSES, type Request } from "../protocol/client-api.js";
import type { NodeInput } from "../protocol/host-io.js";
import type { SchedulerResult } from "../resources/planner/scheduler-job.js";
import { withoutConflictCheck } from "./availability/addresses.js";
import { withDuplicateHints } from "./availability/duplicate-addresses.js";
import { listJoinTokens, maintainCredentials } from "./config/credentials.js";
import { sendRevisionToNonMember } from "./config/reconfiguration.js";
import { applyTiming, recordPeerTiming } from "./config/timing.js";
import type { Handlers } from "./context/subsystem.js";
import { handleSchedulerFailure, handleTransitionPlan } from "./controller/transition.js";
import { restartFailingCheck } from "./executor/checks.js";
import { trackIncomingMigrations } from "./executor/definitions.js";
import { handleClearedHistory, probeDeletedResources } from "./executor/deleted-resources.js";
import { runForcedOperation } from "./executor/forced-operations.js";
import { executeOperation, stopClearedMonitors, withPreviousAddresses } from "./executor/operations.js";
import { waiveOwedStops } from "./executor/owed-stops.js";
import { queryDevice } from "./fencer/device-queries.js";
import {
  isFromFencedDaemon,
  isNewFenceNotification,
  markSelfFenced,
  namesAsFenced,
  observeBoot,
  observeFencedDaemon,
  resetIfWatchdogArmed,
} from "./fencer/fence-reaction.js";
import { checkHeartbeatAfterExit } from "./fencer/restart-grace.js";
import { serveContentRequest } from "./files/served-tasks.js";
import { needsHeartbeatAcks, sendHeartbeat } from "./heartbeat.js";
import { onJoinBroadcastAcknowledged } from "./join/dc.js";
import { alertOnAttributes } from "./journal/alerts.js";
import { prepareActivation } from "./leases/addresses.js";
import { recordHeartbeatAcks } from "./leases/membership-lease.js";
import { checkRequiredLevel } from "./peers/compatibility.js";
import { extendReservation } from "./peers/epoch-reservation.js";
import { recordKeptGeneration } from "./peers/forced-boots.js";
import { recordGeneration } from "./peers/generations.js";
import { receiveOnLink } from "./peers/links.js";
import { recordPeerStall } from "./peers/pause-detection.js";
import { recordPeerInfo } from "./peers/peer-info.js";
import { observePeer } from "./peers/progress.js";
import { describeRemoval } from "./peers/rejection-reports.js";
import { isRemoved } from "./peers/removal.js";
import { trustsKey } from "./peers/retired-key.js";
import { isPermittedSender } from "./peers/senders.js";
import { onQuorumStatusReceived } from "./quorum/quorum-status.js";
import { acknowledge } from "./replication/broadcast.js";
import { syncHistory } from "./replication/history-sync.js";
import { applyStatusChanges, installSnapshot } from "./replication/status-replica.js";
import { handleQueuedRequests } from "./requests/dispatch.js";
import { forwardToDc } from "./requests/forwarding.js";
import { guardRequest } from "./requests/guard.js";
import { handleMoveChecked } from "./requests/resources.js";
import { exitIfOutdated, grantNextShutdown, shutDownAfterFencing } from "./shutdown/shutdown.js";
import { clusterState } from "./snapshot.js";
import type { NodeState, StepContext } from "./subsystems.js";
import { driveMembership, resumeAfterJoin, updateExclusions } from "./view-changes.js";

export const SHARED_HANDLERS = {
  inputs: {
    time(context) {
      if (membershipDeadline(context.state.membership) <= context.now.mono) driveMembership(context, { kind: "time" });
    },
    heartbeat: handleHeartbeat,
    "scheduler-finished"(context, { correlationId, result }) {
      if (context.state.dc) handleSchedulerResult(context, correlationId, result);
    },
    request(context, input) {
      const refusal = guardRequest(context, input.request, () => handleClientRequest(context, input));
      if (refusal) context.reply(input.id, { kind: "refused", ...refusal });
    },
  },
  messagesFromDc: {
    snapshot(context, message) {
      const before = context.state.status;
      installSnapshot(context, message.status);
      onQuorumStatusReceived(context, message, before);
      // The DC must learn of these probes before it plans, which it does after the last acknowledgement.
      probeDeletedResources(context);
      acknowledge(context, message, "");
    },
    "change-status"(context, message) {
      const before = context.state.status;
      // The DC applied the changes to its own replica before it sent them.
      if (!context.state.dc) applyStatusChanges(context, message.changes);
      alertOnAttributes(context, message.changes);
      onQuorumStatusReceived(context, message, before);
      stopClearedMonitors(context, message.changes);
      handleClearedHistory(context, message.changes);
      waiveOwedStops(context, message.changes);
      trackIncomingMigrations(context, message.changes);
      probeDeletedResources(context);
      acknowledge(context, message, "");
    },
    execute(context, message) {
      const operation = withPreviousAddresses(context, message.operation);
      prepareActivation(context, operation);
      restartFailingCheck(context, operation);
      executeOperation(context, { ...message, operation }, (spec) =>
        withoutConflictCheck(context, withDuplicateHints(context.state, spec)),
      );
    },
  },
  continuations: {
    join(context, _, error) {
      onJoinBroadcastAcknowledged(context, error);
      if (context.dc.phase === "ready") resumeAfterJoin(context);
    },
  },
} as const satisfies Handlers<NodeState>;

/** Handles a heartbeat, unless its sender is not in the membership configuration. */
function handleHeartbeat(context: StepContext, input: Extract<NodeInput, { kind: "heartbeat" }>): void {
  if (!trustsKey(context.state) || isRemoved(context.state)) return;
  if (!Object.hasOwn(context.state.nodeIds, input.from) || !receiveOnLink(context, input)) return;
  // Even from a daemon that counts as fenced: the partition that fenced it may be the one that was overruled.
  recordGeneration(context, input.from, input.heartbeat);
  if (handleFencingEvidence(context, input.from, input.heartbeat)) return;
  if (exitIfOutdated(context, checkRequiredLevel(context, input.heartbeat))) return;
  recordKeptGeneration(context, input.from, input.heartbeat);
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
}

function handleSchedulerResult(context: StepContext, correlationId: number, result: SchedulerResult): void {
  if (result.kind === "merged") return;
  if (result.kind === "decided") {
    const isIdle = handleTransitionPlan(context, correlationId, result.decision);
    if (isIdle) grantNextShutdown(context);
  } else if (result.kind === "move-checked") handleMoveChecked(context, correlationId, result.refusal);
  else if (context.dc.requests.pendingMoves[correlationId])
    handleMoveChecked(context, correlationId, { code: "failed", message: describeSchedulerError(result.error) });
  else handleSchedulerFailure(context, correlationId, result.error);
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
  if (request.kind === "store-contents" || request.kind === "read-contents") {
    serveContentRequest(context, id, request);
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
  if (isRemoved(context.state) && isRefusedAfterRemoval(request)) {
    context.reply(id, { kind: "refused", code: "unsafe", message: describeRemoval(context.state) });
    return;
  }
  forwardToDc(context, input);
}

/**
 * Returns whether a node that was removed refuses the request. Stopping resources must still work: agents set
 * attributes meanwhile, and a failed stop needs a cleanup.
 */
function isRefusedAfterRemoval({ kind }: Request): boolean {
  return REQUEST_CLASSES[kind] !== "read" && kind !== "set-status-attributes" && kind !== "cleanup";
}

/** Starts the work that was waiting for a revision write: the next write, queued requests and history sync. */
export function resumeAfterWrite(context: StepContext): void {
  // Before the queue, so that a stream of writes cannot starve a key rotation.
  maintainCredentials(context);
  handleQueuedRequests(context);
  syncHistory(context);
}

/**
 * Handles the heartbeats that show that a daemon has survived its fencing. See fencer/fence-reaction.ts.
 *
 * Returns true if the sender or this node was fenced. The heartbeat must then have no other effect.
 */
function handleFencingEvidence(context: StepContext, from: NodeName, heartbeat: Heartbeat): boolean {
  if (isFromFencedDaemon(context.state, from, heartbeat)) {
    observeFencedDaemon(context, from, heartbeat);
    return true;
  }
  observeBoot(context, from, heartbeat);
  if (!reportsOwnFencing(context, from, heartbeat)) return false;
  markSelfFenced(context);
  // This last heartbeat lets the others journal that the node has survived.
  sendHeartbeat(context, context.state.membership.roster.others);
  resetIfWatchdogArmed(context);
  shutDownAfterFencing(context, from);
  return true;
}

function reportsOwnFencing(context: StepContext, from: NodeName, heartbeat: Heartbeat): boolean {
  const { state, self } = context;
  const { incarnation } = state.settings;
  // A daemon that has never had a view was not fenced. It has reused an incarnation after the loss of its disk.
  if (!namesAsFenced(heartbeat, self, incarnation) || !state.membership.view) return false;
  const sender = { node: from, incarnation: heartbeat.incarnation };
  const notification = { kind: "notify-fenced", incarnation } as const;
  return isNewFenceNotification(context, incarnation) && isPermittedSender(state, sender, notification);
}
