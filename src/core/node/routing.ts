/** Routes each input from the host to the subsystem that handles it. Peer messages go on to message-routing.ts. */

import { maskExitReason } from "../access/secret-masking.js";
import { withoutCredentials } from "../cib/revision.js";
import { describeSchedulerError } from "../cib/status.js";
import { newestEntries } from "../journal/state.js";
import { membershipDeadline } from "../membership/membership.js";
import { assertNever } from "../model/invariant.js";
import type { SchedulerResult } from "../planner/scheduler-job.js";
import type { NodeInput } from "../protocol/host-io.js";
import { markWriteInDoubt } from "./config/commit.js";
import { listJoinTokens } from "./config/credentials.js";
import { keyGenerated, witnessKeyUpdated } from "./config/key-rotation.js";
import { sendRevisionToNonMember, toldPersisted } from "./config/reconfiguration.js";
import { newestRevision } from "./context/queries.js";
import type { StepContext } from "./context/step-context.js";
import { dampeningTime } from "./controller/attribute-dampening.js";
import { decisionTime, takeDecision, takeSchedulerFailure } from "./controller/transition.js";
import { addressGone, repairFinished } from "./executor/address-repair.js";
import { ranByHand, runByHand } from "./executor/forced-operations.js";
import { publishHandoverData } from "./executor/handover-data.js";
import { operationFinished, runDue, triggerMonitor } from "./executor/operations.js";
import { fenceAgentFinished } from "./fencer/agent-runs.js";
import { askDevice, deviceAnswered } from "./fencer/device-queries.js";
import { endIfEmptied, tellFenced } from "./fencer/fence-reaction.js";
import { connectionClosed, hearAfterEnding } from "./fencer/restart-grace.js";
import { watchdogOpened } from "./fencer/watchdog.js";
import { needsHeartbeatAcks } from "./heartbeat.js";
import { noteRefusal } from "./journal/dc-events.js";
import { journalWritten, sendJournalIfDue, writeJournalIfDue } from "./journal/replication.js";
import { takeAcknowledgement, takeMessage } from "./message-routing.js";
import { checkRequiredLevel } from "./peers/compatibility.js";
import { epochsWritten, reserveMore } from "./peers/epoch-reservation.js";
import { hearOnLink, noteCarrier } from "./peers/links.js";
import { hearStall } from "./peers/pause-detection.js";
import { hearMachine } from "./peers/peer-info.js";
import { observePeer } from "./peers/progress.js";
import { hearWatch } from "./quorum/membership-lease.js";
import { takeOutcome } from "./quorum/witness-client.js";
import { overdueWrites } from "./replication/broadcast.js";
import { exchangeTime, fetched } from "./replication/history-sync.js";
import { revisionPersisted, takeWritten } from "./replication/revision-store.js";
import { recoveryPersisted } from "./replication/state-recovery.js";
import { forwardToDc } from "./requests/forwarding.js";
import { guardRequest } from "./requests/guard.js";
import { moveJudged } from "./requests/resources.js";
import { beginShutdown, exitIfOutdated, grantNextShutdown } from "./shutdown.js";
import { clusterState } from "./snapshot.js";
import { membership, updateExclusions } from "./view-changes.js";

export function handleInput(turn: StepContext, input: NodeInput): void {
  switch (input.kind) {
    case "time":
      takeTime(turn);
      return;
    case "heartbeat":
      takeHeartbeat(turn, input);
      return;
    case "message":
      takeMessage(turn, input.from, input.incarnation, input.message);
      return;
    case "connection-closed":
      connectionClosed(turn, { node: input.peer, incarnation: input.incarnation });
      return;
    case "carrier":
      noteCarrier(turn, input.lostOn);
      return;
    case "persisted":
      takePersisted(turn, input.ticket, input.error);
      return;
    case "operation-finished": {
      const result = maskExitReason(input.result, newestRevision(turn.state));
      if (!ranByHand(turn, input.ticket, result) && !repairFinished(turn, input.ticket, result))
        operationFinished(turn, input.ticket, result);
      endIfEmptied(turn);
      return;
    }
    case "fence-agent-finished": {
      const result = maskExitReason(input.result, newestRevision(turn.state));
      if (!deviceAnswered(turn, input.ticket, result)) fenceAgentFinished(turn, input.ticket, result);
      return;
    }
    case "thought":
      if (turn.state.dc) takeThought(turn, input.ticket, input.answer);
      return;
    case "watchdog-opened":
      watchdogOpened(turn, input.error);
      return;
    case "witness":
      takeOutcome(turn, input.number, input.outcome);
      return;
    case "process-gone":
      turn.trace(
        "warn",
        "operation.process-exited",
        { resource: input.resource },
        `a process of ${input.resource} is gone`,
      );
      triggerMonitor(turn, input.resource);
      return;
    case "address-gone":
      addressGone(turn, input.resource, input.what);
      return;
    case "bequest":
      publishHandoverData(turn, input.resource, input.text);
      return;
    case "request": {
      const refusal = guardRequest(turn, input.request, () => takeClientRequest(turn, input));
      if (refusal) turn.reply(input.id, { kind: "refused", ...refusal });
      return;
    }
    case "refused":
      noteRefusal(turn, input);
      return;
    case "key-generated":
      keyGenerated(turn, input.key);
      return;
    case "witness-key-updated":
      witnessKeyUpdated(turn, input.ticket, input.stored);
      return;
    case "shutdown":
      beginShutdown(turn);
      return;
    default:
      assertNever(input);
  }
}

function takeThought(turn: StepContext, ticket: number, thought: SchedulerResult): void {
  if (thought.kind === "decided") {
    const isIdle = takeDecision(turn, ticket, thought.decision);
    if (isIdle) grantNextShutdown(turn);
  } else if (thought.kind === "move-judged") moveJudged(turn, ticket, thought.refusal);
  else if (turn.dc.moves[ticket])
    moveJudged(turn, ticket, { code: "failed", message: describeSchedulerError(thought.error) });
  else takeSchedulerFailure(turn, ticket, thought.error);
}

/** Who is not in the list of nodes, not yet or no longer, is not heard. */
function takeHeartbeat(turn: StepContext, input: Extract<NodeInput, { kind: "heartbeat" }>): void {
  if (!Object.hasOwn(turn.state.nodeIds, input.from) || !hearOnLink(turn, input)) return;
  if (exitIfOutdated(turn, checkRequiredLevel(turn, input.heartbeat))) return;
  hearStall(turn, input.from, input.heartbeat);
  hearMachine(turn, input.from, input.heartbeat);
  if (input.heartbeat.watch || needsHeartbeatAcks(turn.state)) hearWatch(turn, input.from, input.heartbeat);
  hearAfterEnding(turn, input.from, input.heartbeat.incarnation);
  if (observePeer(turn, input)) updateExclusions(turn);
  membership(turn, input);
  reserveMore(turn, input.heartbeat.epoch);
  sendRevisionToNonMember(turn, input.from, input.heartbeat);
  tellFenced(turn, input.from, input.heartbeat);
}

function takeTime(turn: StepContext): void {
  if (membershipDeadline(turn.state.membership) <= turn.now.mono) membership(turn, { kind: "time" });
  runDue(turn);
  writeJournalIfDue(turn);
  if (turn.state.dc) sendJournalIfDue(turn);
  if (turn.state.dc) expireWrites(turn);
  if (turn.state.dc?.phase !== "ready") return;
  exchangeTime(turn);
  dampeningTime(turn);
  decisionTime(turn);
}

function expireWrites(turn: StepContext): void {
  for (const { from, number, error } of overdueWrites(turn)) {
    markWriteInDoubt(turn, from);
    takeAcknowledgement(turn, from, number, error);
  }
}

function takePersisted(turn: StepContext, ticket: number, error: string | undefined): void {
  const purpose = turn.finishWrite(ticket);
  if (!purpose) return;
  switch (purpose.kind) {
    case "epoch":
      for (const epoch of epochsWritten(turn, purpose, error)) {
        membership(turn, { kind: "epoch-persisted", epoch, ...(error === undefined ? {} : { error }) });
      }
      return;
    case "incarnation":
      membership(turn, { kind: "incarnation-persisted", ...(error === undefined ? {} : { error }) });
      return;
    case "revision":
      revisionPersisted(turn, purpose, error);
      return;
    case "journal":
      journalWritten(turn, error);
      return;
    case "recovered":
      recoveryPersisted(turn, purpose, error);
      return;
    case "fetched":
      takeWritten(turn, purpose.revision, error);
      if (!turn.actsIn(purpose.view) || !turn.state.dc) return;
      fetched(turn, purpose.revision.version);
      return;
    case "told":
      toldPersisted(turn, purpose.revision, error);
      return;
    default:
      assertNever(purpose);
  }
}

function takeClientRequest(turn: StepContext, input: Extract<NodeInput, { kind: "request" }>): void {
  const { id, author, request } = input;
  if (request.kind === "get-state") {
    turn.reply(id, { kind: "state", state: clusterState(turn.state) });
    return;
  }
  if (request.kind === "get-history") {
    turn.reply(id, { kind: "history", revisions: turn.state.revisions.map(withoutCredentials) });
    return;
  }
  if (request.kind === "get-journal") {
    turn.reply(id, { kind: "journal", entries: newestEntries(turn.state.journal, request) });
    return;
  }
  if (request.kind === "get-join-tokens") {
    turn.reply(id, { kind: "join-tokens", tokens: listJoinTokens(turn) });
    return;
  }
  if (request.kind === "ask-device") {
    askDevice(turn, id, request);
    return;
  }
  if (request.kind === "run-by-hand") {
    runByHand(turn, id, author, request);
    return;
  }
  forwardToDc(turn, input);
}
