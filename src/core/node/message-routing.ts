/** Routes peer messages, and the continuations of acknowledged broadcasts, to the subsystems that handle them. */

import { findRevision } from "../cib/history.js";
import { assertNever } from "../model/invariant.js";
import type { NodeName } from "../model/names.js";
import { WRITE_IN_DOUBT } from "../protocol/host-io.js";
import type { PeerMessage } from "../protocol/peer-messages.js";
import { commitRevision, markWriteInDoubt, takenBack } from "./config/commit.js";
import { maintainCredentials } from "./config/credentials.js";
import { completed, prepared, takeTold } from "./config/reconfiguration.js";
import { answer } from "./context/reply.js";
import type { StepContext } from "./context/step-context.js";
import { takeEarlyResults, takeResult } from "./controller/action-results.js";
import { orderCalls } from "./controller/dispatch.js";
import { inherit } from "./executor/handover-data.js";
import { cancel, execute, stopForgotten } from "./executor/operations.js";
import { runFenceAgent } from "./fencer/agent-runs.js";
import { driveFencer, orderFence } from "./fencer/dispatch.js";
import { isFencedHere } from "./fencer/fence-reaction.js";
import { recallFencing } from "./fencer/history.js";
import { released, takeGuarded } from "./fencer/watchdog.js";
import { synchronised, takeReport, takeRevision, takeTable } from "./join/dc.js";
import { tellAttributes } from "./journal/alerts.js";
import { fetchJournal, takeJournalMessage } from "./journal/replication.js";
import { rejectRequest, rejectRevision } from "./peers/compatibility.js";
import { isPermittedSender } from "./peers/senders.js";
import { followVerdict } from "./quorum/quorum-status.js";
import { acknowledge, acknowledged } from "./replication/broadcast.js";
import { exchange, exchanged } from "./replication/history-sync.js";
import { writeRevision } from "./replication/revision-store.js";
import type { Continuation } from "./replication/state.js";
import { gaveBackMemory, takeRecovered } from "./replication/state-recovery.js";
import { followChanges, installSnapshot } from "./replication/status-replica.js";
import { takeQueued, takeRequest } from "./requests/dispatch.js";
import { relayResponse } from "./requests/forwarding.js";
import { completeShutdown, endFenced, exitIfOutdated, prepareShutdown } from "./shutdown.js";
import { membership } from "./view-changes.js";

export function takeMessage(turn: StepContext, from: NodeName, incarnation: number, message: PeerMessage): void {
  if (!isPermittedSender(turn.state, { node: from, incarnation }, message)) return;
  switch (message.kind) {
    case "tell-revision":
      takeTold(turn, message.revision);
      return;
    case "unreadable-revision":
      exitIfOutdated(turn, rejectRevision(turn, message));
      return;
    case "tell-fenced":
      if (isFencedHere(turn, message.incarnation)) endFenced(turn, from);
      return;
    case "bequest":
      inherit(turn, message.resource, message.text);
      return;
    case "propose":
    case "promise":
    case "refuse":
    case "install":
    case "leave":
      membership(turn, { kind: "message", from, incarnation, message });
      return;
    default:
      if (turn.actsIn(message.view)) takeViewMessage(turn, from, message);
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
      | "tell-revision"
      | "unreadable-revision"
      | "tell-fenced"
      | "bequest";
  }
>;

/** A message of the view in which this node acts. */
function takeViewMessage(turn: StepContext, from: NodeName, message: ViewMessage): void {
  switch (message.kind) {
    case "fetch-revision":
    case "fetch-table":
    case "snapshot":
    case "change-status":
    case "write-revision":
    case "recovered":
    case "execute":
    case "cancel":
    case "execute-fence":
      if (from === message.view.node) handleDcMessage(turn, message);
      return;
    case "journal":
    case "journal-spans":
    case "fetch-journal":
    case "fetched-journal":
    case "journal-notes":
      takeJournalMessage(turn, from, message);
      if (message.kind === "fetched-journal" && turn.state.dc) recallFencing(turn, message.entries);
      return;
    case "response":
      relayResponse(turn, message.id, message.response);
      return;
    case "grant-shutdown":
      if (from === message.view.node && turn.state.stopping) completeShutdown(turn);
      return;
    default:
      if (turn.state.dc) takeAsDc(turn, from, message);
  }
}

/** Messages of the DC to a member. */
type MessageFromDc = Extract<
  PeerMessage,
  {
    kind:
      | "fetch-revision"
      | "fetch-table"
      | "snapshot"
      | "change-status"
      | "write-revision"
      | "recovered"
      | "execute"
      | "cancel"
      | "execute-fence";
  }
>;

function handleDcMessage(turn: StepContext, order: MessageFromDc): void {
  const dc = order.view.node;
  switch (order.kind) {
    case "fetch-revision": {
      const revision = findRevision(turn.state.revisions, order.version);
      if (revision) turn.send([dc], { kind: "revision", view: order.view, revision });
      return;
    }
    case "fetch-table":
      turn.send([dc], { kind: "table", view: order.view, table: turn.state.table });
      return;
    case "snapshot":
      takeSnapshot(turn, order);
      return;
    case "change-status":
      takeChanges(turn, order);
      stopForgotten(turn, order.changes);
      acknowledge(turn, order, "");
      return;
    case "write-revision":
      writeRevision(turn, order);
      return;
    case "recovered":
      takeRecovered(turn, order);
      return;
    case "execute":
      execute(turn, order);
      return;
    case "cancel":
      cancel(turn, order.resource, order.operation, order.interval);
      return;
    case "execute-fence":
      runFenceAgent(turn, order);
      return;
  }
}

function takeChanges(turn: StepContext, order: Extract<MessageFromDc, { kind: "change-status" }>): void {
  const before = turn.state.table;
  // the DC itself had the change in its table before it sent it
  if (!turn.state.dc) followChanges(turn, order.changes);
  tellAttributes(turn, order.changes);
  followVerdict(turn, order, before);
}

/** The DC's table; but of its own operations a node knows more than anyone. */
function takeSnapshot(turn: StepContext, order: Extract<MessageFromDc, { kind: "snapshot" }>): void {
  const before = turn.state.table;
  installSnapshot(turn, order.table);
  followVerdict(turn, order, before);
  acknowledge(turn, order, "");
}

type MessageToDc = Extract<
  ViewMessage,
  {
    kind:
      | "report"
      | "revision"
      | "table"
      | "acknowledge"
      | "executed"
      | "executed-fence"
      | "request"
      | "unreadable-request"
      | "request-shutdown"
      | "guarded";
  }
>;

function takeAsDc(turn: StepContext, from: NodeName, message: MessageToDc): void {
  switch (message.kind) {
    case "report":
      takeReport(turn, from, message.report);
      return;
    case "revision":
      takeRevision(turn, message.revision);
      return;
    case "table":
      takeTable(turn, from, message.table);
      return;
    case "acknowledge":
      takeAcknowledgement(turn, from, message.number, message.error);
      return;
    case "executed":
      takeResult(turn, from, message.record);
      return;
    case "executed-fence":
      // one that comes too early is told again: the fencer repeats its orders as soon as the view is ready
      if (turn.dc.phase !== "ready") return;
      driveFencer(turn, { kind: "agent-finished", ticket: message.ticket, result: message.result });
      return;
    case "request":
      takeRequest(turn, { from, id: message.id, author: message.author, request: message.request });
      return;
    case "unreadable-request":
      rejectRequest(turn, from, message);
      return;
    case "request-shutdown":
      prepareShutdown(turn, from);
      return;
    case "guarded":
      takeGuarded(turn, from, message.watchdogMs);
      return;
    default:
      assertNever(message);
  }
}

export function takeAcknowledgement(turn: StepContext, from: NodeName, number: number, error: string): void {
  if (error.includes(WRITE_IN_DOUBT)) markWriteInDoubt(turn, from);
  const done = acknowledged(turn, from, number, error);
  if (done) onAllAcknowledged(turn, done.then, done.error);
}

function onAllAcknowledged(turn: StepContext, then: Continuation, error: string): void {
  switch (then.kind) {
    case "nothing":
      return;
    case "synced":
      synchronised(turn, error);
      if (turn.dc.phase !== "ready") return;
      driveFencer(turn, { kind: "changed" });
      takeEarlyResults(turn);
      for (const node of turn.dc.leaving) prepareShutdown(turn, node);
      takeQueued(turn);
      fetchJournal(turn);
      return;
    case "execute":
      orderCalls(turn, then.calls);
      return;
    case "order-fence":
      orderFence(turn, then.node, then.ticket, then.run);
      return;
    case "answer":
      answer(turn, then.to, { kind: "done", message: then.message });
      return;
    case "adopt":
      commitRevision(turn, then.to, then.revision, then.message, error);
      written(turn);
      return;
    case "prepared":
      prepared(turn, then.to, then.revision, then.message, error);
      exchange(turn);
      return;
    case "completed":
      completed(turn, then.to, then.revision, then.message, error);
      written(turn);
      return;
    case "taken-back":
      takenBack(turn, then.to, then.revision, then.error);
      written(turn);
      return;
    case "recovered":
      gaveBackMemory(turn, then.to, error);
      return;
    case "exchanged":
      exchanged(turn, then.to, then.version);
      return;
    case "released":
      released(turn, then.node);
      return;
    case "grant-shutdown":
      turn.send([then.node], { kind: "grant-shutdown", view: turn.dc.view.id });
      return;
    default:
      assertNever(then);
  }
}

/** The next writer's turn; and whoever lacks what was written is given it. */
export function written(turn: StepContext): void {
  // Before the queue, so that a stream of writes cannot starve a key rotation.
  maintainCredentials(turn);
  takeQueued(turn);
  exchange(turn);
}
