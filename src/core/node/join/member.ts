/**
 * What every member of a view does for its DC: report what it has, follow the status, keep revisions, run fence agents.
 */

import { findRevision, isSameVersion } from "../../cib/history.js";
import { incomingMigrations } from "../../cib/migrations.js";
import type { Revision } from "../../cib/revision.js";
import { NEW_NODE_STATUS, type NodeStatus } from "../../cib/status.js";
import type { StatusChange } from "../../cib/status-changes.js";
import type { FenceAgentResult } from "../../fencing/agent-call.js";
import { actingView } from "../../membership/membership.js";
import type { Member, View } from "../../membership/view.js";
import type { MemberReport, PeerMessage } from "../../protocol/peer-messages.js";
import type { FenceRun, WritePurpose } from "../context/state.js";
import { newestRevision, type StepContext } from "../context/step-context.js";
import { withoutRunOut } from "../executor/address-leases.js";
import { cancel, execute, followChanges, highestCallId, ownOperations, stopRecurring } from "../executor/operations.js";
import { lastHeard } from "../fencer/lease-expiry.js";
import { endingReports } from "../fencer/restart-grace.js";
import { ownWatchdog } from "../fencer/watchdog.js";
import { tellAttributes } from "../journal/alerts.js";
import { followVerdict } from "../quorum/quorum-status.js";
import { isOnDisk, takeWritten, versionsOnDisk } from "../replication/revision-store.js";
import { recovered, takeRecovered } from "../replication/state-recovery.js";

/** Far more than a DC can be waiting for. */
const KEPT_FENCE_RESULTS = 100;

/** Messages of the DC to a member. */
export type Order = Extract<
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

export function reportToDc(turn: StepContext, view: View): void {
  const own = ownStatus(turn, view);
  const nodes = { ...turn.state.table.nodes, [turn.self]: own };
  turn.update({ table: { ...turn.state.table, nodes } });
  const report: MemberReport = {
    revision: newestRevision(turn.state).version,
    versions: versionsOnDisk(turn.state),
    memory: turn.state.memory,
    damage: turn.state.damage,
    own,
    highestCallId: highestCallId(turn.state.execution),
    endings: endingReports(turn.state, turn.now.mono),
    lastHeard: lastHeard(turn),
    sentHere: incomingMigrations(turn.self, nodes),
    ...(turn.state.tableView ? { tableView: turn.state.tableView } : {}),
    tableNumber: turn.state.tableNumber,
  };
  turn.send([view.id.node], { kind: "report", view: view.id, report });
}

function ownStatus(turn: StepContext, view: View): NodeStatus {
  const known = turn.state.table.nodes[turn.self] ?? NEW_NODE_STATUS;
  return {
    state: "member",
    incarnation: turn.state.settings.incarnation,
    epoch: view.id.epoch,
    wasQuorate: turn.state.tableView !== undefined,
    ...ownWatchdog(turn.state),
    attributes: known.attributes,
    ...(known.requestIds && { requestIds: known.requestIds }),
    operations: withoutRunOut(turn, ownOperations(turn)),
  };
}

export function handleDcMessage(turn: StepContext, order: Order): void {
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

/** A monitor that is forgotten is asked for again; if the old one went on, its results would count as older than the new probe. */
function stopForgotten(turn: StepContext, changes: readonly StatusChange[]): void {
  for (const change of changes) {
    if (change.kind !== "forget-operations" || change.node !== turn.self) continue;
    for (const key of change.keys) stopRecurring(turn, key);
  }
}

function takeChanges(turn: StepContext, order: Extract<Order, { kind: "change-status" }>): void {
  const before = turn.state.table;
  // the DC itself had the change in its table before it sent it
  if (!turn.state.dc) followChanges(turn, order.changes);
  tellAttributes(turn, order.changes);
  followVerdict(turn, order, before);
}

/** The DC's table; but of its own operations a node knows more than anyone. */
function takeSnapshot(turn: StepContext, order: Extract<Order, { kind: "snapshot" }>): void {
  const theirs = order.table.nodes[turn.self] ?? NEW_NODE_STATUS;
  const own = turn.state.table.nodes[turn.self]?.operations ?? {};
  const table = { ...order.table, nodes: { ...order.table.nodes, [turn.self]: { ...theirs, operations: own } } };
  const before = turn.state.table;
  turn.update({ table });
  followVerdict(turn, order, before);
  acknowledge(turn, order, "");
}

function writeRevision(turn: StepContext, order: Extract<Order, { kind: "write-revision" }>): void {
  const { view, number, revision } = order;
  if (isOnDisk(turn.state, revision.version)) {
    acknowledge(turn, order, "");
    return;
  }
  const purpose: WritePurpose = { kind: "revision", view, number, revision };
  const [ticket] = writesOf(turn, revision);
  if (ticket === undefined) turn.persist({ kind: "revision", revision }, purpose);
  else turn.update({ writes: { ...turn.state.writes, [ticket]: purpose } });
}

/** A DC that lost patience with this disk asks again, and is told when the write that is under way has ended. */
function writesOf(turn: StepContext, revision: Revision): readonly number[] {
  return Object.entries(turn.state.writes)
    .filter(([, write]) => write.kind === "revision" && isSameVersion(write.revision.version, revision.version))
    .map(([ticket]) => Number(ticket));
}

export function revisionPersisted(
  turn: StepContext,
  purpose: Extract<WritePurpose, { kind: "revision" }>,
  error: string | undefined,
): void {
  takeWritten(turn, purpose.revision, error);
  acknowledge(turn, purpose, error ?? "");
}

export function recoveryPersisted(
  turn: StepContext,
  purpose: Extract<WritePurpose, { kind: "recovered" }>,
  error: string | undefined,
): void {
  if (error === undefined) recovered(turn);
  acknowledge(turn, purpose, error ?? "");
}

function acknowledge(turn: StepContext, done: { view: View["id"]; number: number }, error: string): void {
  if (!turn.actsIn(done.view)) return;
  turn.send([done.view.node], { kind: "acknowledge", view: done.view, number: done.number, error });
}

function runFenceAgent(turn: StepContext, order: Extract<Order, { kind: "execute-fence" }>): void {
  const dc = dcOf(turn);
  if (!dc) return;
  const mine = Object.entries(turn.state.fenceRuns).filter(
    ([, run]) => !run.result || (sameMember(run.dc, dc) && run.ticket > order.ticket - KEPT_FENCE_RESULTS),
  );
  const known = mine.find(([, run]) => sameMember(run.dc, dc) && run.ticket === order.ticket)?.[1];
  if (known) {
    deliverFenceResult(turn, known);
    return;
  }
  const ticket = turn.takeTicket();
  turn.update({ fenceRuns: { ...Object.fromEntries(mine), [ticket]: { dc, ticket: order.ticket } } });
  turn.emit({ kind: "run-fence-agent", ticket, run: order.run });
}

export function fenceAgentFinished(turn: StepContext, ticket: number, result: FenceAgentResult): void {
  const run = turn.state.fenceRuns[ticket];
  if (!run) return;
  const done = { ...run, result };
  turn.update({ fenceRuns: { ...turn.state.fenceRuns, [ticket]: done } });
  deliverFenceResult(turn, done);
}

/** Between two views it waits: the DC will ask again. */
function deliverFenceResult(turn: StepContext, { dc, ticket, result }: FenceRun): void {
  const view = actingView(turn.state.membership);
  const present = dcOf(turn);
  if (!view || !result || !present || !sameMember(present, dc)) return;
  turn.send([dc.node], { kind: "executed-fence", view: view.id, ticket, result });
}

function sameMember(a: Member, b: Member): boolean {
  return a.node === b.node && a.incarnation === b.incarnation;
}

function dcOf(turn: StepContext): Member | undefined {
  const view = actingView(turn.state.membership);
  return view?.members.find((member) => member.node === view.id.node);
}
