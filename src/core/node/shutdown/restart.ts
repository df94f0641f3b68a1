/**
 * Announced restart of the daemon, as for an upgrade: the node's resources keep running, and it is not fenced.
 *
 * The node announces the restart to the DC. When the cluster is idle and no other node is restarting, the DC sets
 * `restartTimeoutMs` in the node's status, and grants the restart once every member has acknowledged that. The node
 * then waits for its running operations and exits. fencer/restart-grace.ts is the peers' side of the wait.
 *
 * If the resources cannot keep running, the node announces a timeout of 0, and shuts down cleanly when it is its turn.
 * A shutdown does not move an address that is in maintenance, so the node first extends its lease.
 *
 * Never: a node exits with resources running before every member of its view knows of the restart; two members of a
 * view restart at the same time.
 * Safety argument: docs/internals/restarts.md. Scenarios: test/scenario/restart/announced-*.scn
 */

import { clusterProperty } from "../../cib/options/registry.js";
import type { NodeStatus } from "../../cib/status.js";
import { heldLeases } from "../../cluster/lease/state.js";
import { EXTENDED_LEASE_MS } from "../../cluster/lease/timing.js";
import { actingView } from "../../cluster/membership/membership.js";
import type { View } from "../../cluster/membership/view.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { type Cause, cause } from "../../model/trace.js";
import { sameViewId } from "../../model/view-id.js";
import { isInMaintenance, newestRevision } from "../context/queries.js";
import { waitsOnlyForProvider } from "../controller/provider-switch.js";
import { writeJournal } from "../journal/replication.js";
import { holdsUnmanagedAddress, unextendedAddresses, usesLeases } from "../leases/addresses.js";
import { extendDuringShutdown } from "../leases/extension.js";
import { isAwaitingSwitch } from "../providers/addresses.js";
import { strandedBy } from "../quorum/departures.js";
import { grantedWitnessVotes } from "../quorum/witness-client.js";
import { changeStatus } from "../replication/broadcast.js";
import { prepareTicketsForRestart } from "../tickets/requests.js";
import { beginShutdown } from "./shutdown.js";
import type { RestartRequest, StepContext } from "./state.js";
import { setShutdownDcState, setShutdownState } from "./writer.js";

/** A cluster may never become idle, and a node that left may never return. After this time, neither is waited for. */
const IDLE_TIMEOUT_MS: Millis = 30_000;
/** How long a restart waits for the nodes that its peers need for quorum. */
const QUORUM_TIMEOUT_MS: Millis = 90_000;
/** In token timeouts: the time that the other members get to extend their leases, and the limit for this node's own. */
const PEER_EXTENSION_TOKENS = 1;
const OWN_EXTENSION_TOKENS = 5;

// --- On the restarting node ---

export function beginRestart(context: StepContext): void {
  if (!context.state.shutdown.restart) setShutdownState(context, { restart: {} });
}

/** Announces a requested restart in each new view, and exits when that is allowed. Called after every step. */
export function advanceRestart(context: StepContext): void {
  const { restart } = context.state.shutdown;
  const { stopping, fenced, membership } = context.state;
  const view = actingView(membership);
  if (!restart || !view || stopping || fenced) return;
  if (!sameViewId(restart.view, view.id)) announceRestart(context, view);
  else if (restart.grantedAt !== undefined && mayExit(context, restart.grantedAt)) {
    if (restartsByShutdown(context)) shutDownWithExtension(context);
    else exitForRestart(context);
  }
}

export function handleRestartGranted(context: StepContext): void {
  const { restart } = context.state.shutdown;
  if (!restart) return;
  if (restartsByShutdown(context) && !holdsUnmanagedAddress(context)) beginShutdown(context);
  else setShutdownState(context, { restart: { ...restart, grantedAt: context.now.mono } });
}

function restartsByShutdown({ state, self }: StepContext): boolean {
  return state.status.nodes[self]?.restartTimeoutMs === 0;
}

function shutDownWithExtension(context: StepContext): void {
  extendDuringShutdown(context);
  beginShutdown(context);
}

function announceRestart(context: StepContext, view: View): void {
  const obstacle = findObstacle(context);
  if (obstacle) {
    const text = `the resources will be moved away for the restart: ${obstacle.text}`;
    context.trace("info", "node.restart-moves-resources", { cause: obstacle }, text);
  }
  const timeoutMs = obstacle ? 0 : restartTimeoutMs(context);
  setShutdownState(context, { restart: { view: view.id } });
  context.trace("info", "node.restart-announced", { timeoutMs }, "restarting: waiting for the DC's permission");
  context.send([view.id.node], { kind: "request-restart", view: view.id, timeoutMs });
}

/** Returns why the resources cannot keep running, or undefined if they can. */
function findObstacle(context: StepContext): Cause | undefined {
  if (restartTimeoutMs(context) === 0) return cause("disabled", [], "daemon-restart-timeout is 0");
  // The next daemon would not know of the move, and the DC would recover from it by stopping the source.
  if (isAwaitingSwitch(context.state)) return cause("provider", [], "a move to this node waits for the provider");
  // An armed watchdog would reset a slow node. Without it, the peers could not recover from a failed restart.
  const { watchdog } = context.state.fencer;
  const { settings } = context.state;
  const usesWatchdog = watchdog.device === "armed" || (settings.watchdog !== undefined && watchdog.timeoutMs > 0);
  return usesWatchdog ? cause("watchdog", [], "this node relies on watchdog fencing") : undefined;
}

/**
 * Returns how long the peers should wait for this daemon to restart. Once a leased address has expired the service is
 * down, so its holder asks the peers to wait no longer than that.
 */
function restartTimeoutMs(context: StepContext): Millis {
  const { state, self } = context;
  const { configuration } = newestRevision(state);
  const timeoutMs = clusterProperty(configuration, "daemon-restart-timeout");
  const holdsLease = heldLeases(state.leases.holder).length > 0;
  return holdsLease && !isInMaintenance(state, self) ? Math.min(timeoutMs, EXTENDED_LEASE_MS) : timeoutMs;
}

/**
 * Returns whether the daemon may exit for its restart now. Agents are killed when the daemon exits. That is harmless
 * only for recurring monitors.
 */
function mayExit(context: StepContext, grantedAt: number): boolean {
  const { execution, forcedOperations } = context.state.executor;
  const { fenceRuns } = context.state.fencer;
  const { settings } = context.state;
  const isBusy =
    Object.values(execution.calls).some(({ spec }) => spec.interval === 0) ||
    Object.values(fenceRuns).some(({ result }) => result === undefined) ||
    Object.keys(forcedOperations).length > 0;
  if (isBusy || !usesLeases(context.state)) return !isBusy;
  const waitTokens = unextendedAddresses(context).length > 0 ? OWN_EXTENSION_TOKENS : PEER_EXTENSION_TOKENS;
  return context.now.mono >= grantedAt + waitTokens * settings.tokenMs;
}

function exitForRestart(context: StepContext): void {
  for (const resource of unextendedAddresses(context)) {
    const text = `${resource} may expire during the restart: too few nodes are online to extend its lease`;
    context.trace("warn", "operation.lease-not-extended", { resource }, text);
  }
  context.leaveView();
  context.driveMembership({ kind: "leave" });
  writeJournal(context);
  context.emit({ kind: "exit", code: "restart", reason: "announced restart; the resources keep running" });
}

// --- On the DC ---

export function handleRestartRequest(context: StepContext, node: NodeName, timeoutMs: Millis): void {
  const request = { node, timeoutMs, receivedAt: context.now.mono };
  setShutdownDcState(context, { restartRequests: [...context.dc.shutdown.restartRequests, request] });
  warnAboutQuorum(context, node);
}

/** Grants the oldest request that disturbs nothing. Called after every step of a DC whose view is ready. */
export function grantNextRestart(context: StepContext): void {
  const { restartRequests } = context.dc.shutdown;
  const request = restartRequests.find((each) => isQuiet(context, each) && !mustWaitForNodes(context, each));
  if (!request || !prepareTicketsForRestart(context, request.timeoutMs)) return;
  setShutdownDcState(context, { restartRequests: restartRequests.filter((each) => each !== request) });
  const { node, timeoutMs } = request;
  const status = context.state.status.nodes[node];
  if (status?.state !== "member") return;
  context.trace("info", "dc.restart-granted", { node }, `quorated on ${node} may restart`);
  const change = { kind: "node", node, status: { ...status, restartTimeoutMs: timeoutMs } } as const;
  changeStatus(context, [change], { kind: "grant-restart", node });
}

function isQuiet(context: StepContext, { timeoutMs, receivedAt }: RestartRequest): boolean {
  const { state, dc, now } = context;
  const { transition, schedulerRun, rescheduleReason } = dc.controller;
  const nodes = Object.values(state.status.nodes);
  if (nodes.some(isLeavingOrAwaited) || dc.config.writing) return false;
  if (transition && !waitsOnlyForProvider(context, transition)) return false;
  const isIdle = !transition && schedulerRun === undefined && rescheduleReason === undefined;
  // A node that has left may be restarting too, and will be needed to take the resources.
  const mayLackTargets = timeoutMs === 0 && nodes.some((node) => node.state === "left");
  return (isIdle && !mayLackTargets) || now.mono - receivedAt >= IDLE_TIMEOUT_MS;
}

function isLeavingOrAwaited({ state, attributes, awaited, restartTimeoutMs }: NodeStatus): boolean {
  if (state !== "member") return awaited !== undefined;
  return restartTimeoutMs !== undefined || attributes.shutdown !== undefined;
}

/**
 * Returns whether the DC must postpone the restart. A restart that costs members with an armed watchdog their quorum
 * stops all resources, so it first waits for more nodes. It cannot be refused: systemd would eventually kill the
 * daemon, and then every node would be reset. Only maintenance prolongs the wait, because resources that keep running
 * would get their node reset.
 */
function mustWaitForNodes(context: StepContext, { node, receivedAt }: RestartRequest): boolean {
  const stranded = strandedBy(context, [node], grantedWitnessVotes(context));
  if (stranded.length === 0) return false;
  return (
    context.now.mono - receivedAt < QUORUM_TIMEOUT_MS || stranded.some((each) => isInMaintenance(context.state, each))
  );
}

function warnAboutQuorum(context: StepContext, node: NodeName): void {
  const stranded = strandedBy(context, [node], grantedWitnessVotes(context));
  if (stranded.length === 0) return;
  const outcome = stranded.some((each) => isInMaintenance(context.state, each))
    ? "or end maintenance"
    : `or all resources will be stopped for the restart in ${QUORUM_TIMEOUT_MS / 1000} s`;
  const text = `restart of ${node} delayed: ${stranded.join(", ")} would lose quorum; start the offline nodes, ${outcome}`;
  context.trace("warn", "dc.restart-delayed", { node, stranded }, text);
}
