/**
 * Announced restart of the daemon, as for an upgrade: the node's resources keep running, and it is not fenced.
 *
 * The node announces the restart to the DC. When the cluster is idle and no other node is restarting, the DC sets
 * `restartTimeoutMs` in the node's status, and grants the restart once every member has acknowledged that. The node
 * then waits for its running operations and exits. fencer/restart-grace.ts is the peers' side of the wait.
 *
 * If the restart cannot be announced, the node shuts down cleanly instead, which moves its resources away.
 *
 * Never: a node exits with resources running before every member of its view knows of the restart; two members of a
 * view restart at the same time.
 * Safety argument: docs/internals/restarts.md. Scenarios: test/scenario/restart/announced-*.scn
 */

import { ANNOUNCED_RESTART_LEVEL, BASE_FEATURE_LEVEL } from "../cib/feature-level.js";
import { clusterProperty } from "../cib/options/registry.js";
import { EXTENDED_LEASE_MS } from "../lease/lease.js";
import { actingView } from "../membership/membership.js";
import { memberNames, type View } from "../membership/view.js";
import type { Millis } from "../model/duration.js";
import type { NodeName } from "../model/names.js";
import { type Cause, cause } from "../model/trace.js";
import { sameViewId } from "../model/view-id.js";
import { isAttributeSet } from "../scheduler/observe/nodes.js";
import { newestRevision } from "./context/queries.js";
import type { StepContext } from "./context/step-context.js";
import { unextendedAddresses, usesLeases } from "./executor/address-leases.js";
import { writeJournal } from "./journal/replication.js";
import { changeStatus } from "./replication/broadcast.js";
import { beginShutdown } from "./shutdown.js";
import { driveMembership, leaveView } from "./view-changes.js";
import { setShutdownDcState, setShutdownState } from "./writer.js";

/** A cluster that retries a failing operation is never idle. After this time, a gap between transitions suffices. */
const IDLE_TIMEOUT_MS: Millis = 30_000;
/** In token timeouts: the time that the other members get to extend their leases, and the limit for this node's own. */
const PEER_EXTENSION_TOKENS = 1;
const OWN_EXTENSION_TOKENS = 5;

// --- On the restarting node ---

export function beginRestart(context: StepContext): void {
  if (!context.state.restart) setShutdownState(context, { restart: {} });
}

/** Announces a requested restart in each new view, and exits when that is allowed. Called after every step. */
export function advanceRestart(context: StepContext): void {
  const { restart, stopping, fenced, membership } = context.state;
  const view = actingView(membership);
  if (!restart || !view || stopping || fenced) return;
  if (!sameViewId(restart.view, view.id)) announceRestart(context, view);
  else if (restart.grantedAt !== undefined && mayExit(context, restart.grantedAt)) exitForRestart(context);
}

export function handleRestartGranted(context: StepContext): void {
  const { restart } = context.state;
  if (restart) setShutdownState(context, { restart: { ...restart, grantedAt: context.now.mono } });
}

function announceRestart(context: StepContext, view: View): void {
  const obstacle = findObstacle(context, view);
  if (obstacle) {
    const text = `cannot leave the resources running during the restart: ${obstacle.text}`;
    context.trace("info", "node.restart-not-announced", { cause: obstacle }, text);
    beginShutdown(context);
    return;
  }
  const timeoutMs = restartTimeoutMs(context);
  setShutdownState(context, { restart: { view: view.id } });
  context.trace("info", "node.restart-announced", { timeoutMs }, "restarting: waiting until the cluster is idle");
  context.send([view.id.node], { kind: "request-restart", view: view.id, timeoutMs });
}

function findObstacle(context: StepContext, view: View): Cause | undefined {
  const { peerInfo, watchdog } = context.state;
  if (restartTimeoutMs(context) === 0) return cause("disabled", [], "daemon-restart-timeout is 0");
  // An armed watchdog would reset a slow node. Without it, the peers could not recover from a failed restart.
  if (watchdog.device === "armed" || watchdog.device === "opening")
    return cause("watchdog", [], "this node relies on watchdog fencing");
  const older = memberNames(view).filter(
    (node) => node !== context.self && (peerInfo[node]?.featureLevel ?? BASE_FEATURE_LEVEL) < ANNOUNCED_RESTART_LEVEL,
  );
  return older.length > 0 ? cause("older-members", [older], `Quorate on ${older.join(", ")} is too old`) : undefined;
}

/** Once a leased address has expired the service is down, so its holder asks the peers to wait no longer than that. */
function restartTimeoutMs({ state, self }: StepContext): Millis {
  const { configuration } = newestRevision(state);
  const timeoutMs = clusterProperty(configuration, "daemon-restart-timeout");
  const attributes = { ...configuration.nodes[self]?.attributes, ...state.status.nodes[self]?.attributes };
  const inMaintenance = isAttributeSet(attributes.maintenance) || clusterProperty(configuration, "maintenance-mode");
  const holdsLease = Object.keys(state.leases.held).length > 0;
  return holdsLease && !inMaintenance ? Math.min(timeoutMs, EXTENDED_LEASE_MS) : timeoutMs;
}

/** Agents are killed when the daemon exits. That is harmless only for recurring monitors. */
function mayExit(context: StepContext, grantedAt: number): boolean {
  const { execution, fenceRuns, forcedOperations, settings } = context.state;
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
  leaveView(context);
  driveMembership(context, { kind: "leave" });
  writeJournal(context);
  context.emit({ kind: "exit", code: "restart", reason: "announced restart; the resources keep running" });
}

// --- On the DC ---

export function handleRestartRequest(context: StepContext, node: NodeName, timeoutMs: Millis): void {
  const request = { node, timeoutMs, receivedAt: context.now.mono };
  setShutdownDcState(context, { restartRequests: [...context.dc.restartRequests, request] });
}

/** Grants the oldest request if that disturbs nothing. Called after every step of a DC whose view is ready. */
export function grantNextRestart(context: StepContext): void {
  const [request, ...restartRequests] = context.dc.restartRequests;
  if (!request || !isQuiet(context, request.receivedAt)) return;
  setShutdownDcState(context, { restartRequests });
  const { node, timeoutMs } = request;
  const status = context.state.status.nodes[node];
  if (status?.state !== "member") return;
  context.trace("info", "dc.restart-granted", { node }, `quorated on ${node} may restart`);
  const change = { kind: "node", node, status: { ...status, restartTimeoutMs: timeoutMs } } as const;
  changeStatus(context, [change], { kind: "grant-restart", node });
}

function isQuiet({ state, dc, now }: StepContext, waitingSince: number): boolean {
  const isAbsenceExpected = Object.values(state.status.nodes).some(
    ({ awaited, restartTimeoutMs }) => awaited !== undefined || restartTimeoutMs !== undefined,
  );
  if (isAbsenceExpected || dc.writing || dc.transition) return false;
  const isIdle = dc.schedulerRun === undefined && dc.rescheduleReason === undefined;
  return isIdle || now.mono - waitingSince >= IDLE_TIMEOUT_MS;
}
