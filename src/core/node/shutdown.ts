/**
 * Clean shutdown of a node.
 *
 * The node requests shutdown from the DC, which sets its `shutdown` attribute so that the scheduler moves its resources
 * away. When the cluster is idle and nothing is active on the node, the DC marks it as left and grants the request.
 */

import { pendingMigrationsTo, reprobeChanges, unconfirmedAtTarget, unconfirmedFromSource } from "../cib/migrations.js";
import type { NodeStatus } from "../cib/status.js";
import { actingView } from "../membership/membership.js";
import { memberNames } from "../membership/view.js";
import type { NodeName } from "../model/names.js";
import { cause } from "../model/trace.js";
import { tryView } from "../scheduler/checked-view.js";
import { instanceViews } from "../scheduler/current.js";
import type { StepContext } from "./context/step-context.js";
import { abortTransition } from "./controller/abort.js";
import { scheduleInput } from "./controller/scheduler-input.js";
import { lookAgainAt } from "./executor/interrupted-migrations.js";
import { beginToEnd } from "./fencer/fence-reaction.js";
import { disarm } from "./fencer/watchdog.js";
import { note, writeJournal } from "./journal/replication.js";
import { leaveSilently } from "./peers/membership.js";
import { changeStatus } from "./replication/broadcast.js";
import { leaveView, membership } from "./view-changes.js";
import { setShutdownDcState, setShutdownState } from "./writer.js";

export function beginShutdown(turn: StepContext): void {
  if (turn.state.stopping) return;
  setShutdownState(turn, { stopping: true });
  note(turn, { kind: "stopping" });
  turn.trace("info", "node.shutdown-started", {}, "stops when everything has moved away");
  const view = actingView(turn.state.membership);
  if (view) turn.send([view.id.node], { kind: "request-shutdown", view: view.id });
}

/**
 * Stops a node that cannot store the cluster's configuration. A follower lets its DC move the resources away first. Any
 * other node would have to schedule from a stale configuration, so it exits at once; then the result is true.
 */
export function exitIfOutdated(turn: StepContext, why: string | undefined): boolean {
  if (why === undefined) return false;
  const isFollower = actingView(turn.state.membership) !== undefined && !turn.state.dc;
  setShutdownState(turn, { outdated: why });
  if (isFollower) beginShutdown(turn);
  else turn.emit({ kind: "exit", code: "outdated", why, final: true });
  return !isFollower;
}

/** The node becomes a place where nothing may run; when nothing does, it is told to go. */
export function prepareShutdown(turn: StepContext, node: NodeName): void {
  if (turn.dc.phase !== "ready") {
    setShutdownDcState(turn, { leaving: [...turn.dc.leaving, node] });
    return;
  }
  const set = { shutdown: String(Math.floor(turn.now.wall / 1000)) };
  changeStatus(turn, [{ kind: "attributes", node, set, remove: [] }], { kind: "nothing" });
  abortTransition(turn, cause("shutdown", [node], `${node} wishes to stop`));
}

/** Its leave is told when nothing runs here any more. */
export function endFenced(turn: StepContext, from: NodeName): void {
  leaveView(turn);
  leaveSilently(turn);
  beginToEnd(turn, from);
  writeJournal(turn);
}

export function completeShutdown(turn: StepContext): void {
  leaveView(turn);
  membership(turn, { kind: "leave" });
  writeJournal(turn);
  turn.trace("info", "node.left", {}, "has taken leave");
  disarm(turn);
  const { outdated } = turn.state;
  turn.emit(
    outdated
      ? { kind: "exit", code: "outdated", why: outdated, final: true }
      : { kind: "exit", code: "shutdown", why: "stopped as asked" },
  );
}

/** Grants shutdown to one node on which nothing is active; the DC itself goes last. Call only when the cluster is idle. */
export function grantNextShutdown(turn: StepContext): void {
  const status = turn.state.table;
  const leaving = memberNames(turn.dc.view).filter((node) => status.nodes[node]?.attributes.shutdown !== undefined);
  const drained = leaving
    .filter((name) => isDrained(turn, name))
    .sort((a, b) => Number(a === turn.self) - Number(b === turn.self));
  const arrivals = drained.flatMap((node) => unconfirmedAtTarget(status.nodes, node));
  lookAgainAt(turn, arrivals);
  if (arrivals.length > 0) return;
  const [node] = drained.filter((name) => !isAwaitingMore(turn, name));
  if (node !== undefined) grantShutdown(turn, node);
}

function isAwaitingMore(turn: StepContext, node: NodeName): boolean {
  const coming = pendingMigrationsTo(turn.state.table.nodes, node);
  if (coming.length > 0)
    turn.trace(
      "info",
      "node.shutdown-delayed",
      { node, arriving: coming },
      `${node} cannot stop yet: ${coming.join(", ")} is on its way there`,
    );
  return coming.length > 0;
}

/**
 * Nothing of what the cluster manages can be active there. Something may be, although nothing is left to do: its stop
 * failed and the node cannot be fenced. What an administrator has taken out of our hands may stay.
 */
function isDrained(turn: StepContext, node: NodeName): boolean {
  const view = tryView(scheduleInput(turn));
  if (!view) return false;
  const left = view.resources
    .flatMap(instanceViews)
    .filter((instance) => instance.agent.class !== "stonith" && (instance.managed || instance.blocked))
    .filter((instance) => instance.on.some((active) => active.node === node));
  if (left.length > 0) {
    const ids = left.map((instance) => instance.id).join(", ");
    turn.trace(
      "warn",
      "node.shutdown-blocked",
      { node, active: left.map(({ id }) => id) },
      `${node} cannot stop: ${ids} may still be active there`,
    );
  }
  return left.length === 0;
}

/** It leaves with nothing running: when every member knows that, it may go. */
function grantShutdown(turn: StepContext, node: NodeName): void {
  const known = turn.state.table.nodes[node];
  const granted = Object.values(turn.dc.waiting).some(
    ({ then }) => then.kind === "grant-shutdown" && then.node === node,
  );
  if (granted || !known || known.state === "left") return;
  const status: NodeStatus = { ...known, state: "left", attributes: {}, operations: {} };
  // With it goes the knowledge of what it has sent away.
  const arrivals = unconfirmedFromSource(turn.state.table.nodes, known).flatMap(reprobeChanges);
  changeStatus(turn, [{ kind: "node", node, status }, ...arrivals], { kind: "grant-shutdown", node });
}
