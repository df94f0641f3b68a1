/**
 * Arms, feeds and disarms this node's watchdog device. resources/fencing/watchdog.ts has the safety argument. The device is fed
 * only while the node holds its membership lease (leases/membership-lease.ts).
 *
 * - The device is opened only once the node holds the lease. So a node that boots alone is not reset, and a restarted
 *   daemon does not feed the device that its predecessor left armed until it has a lease of its own.
 * - A node that loses the lease and runs no resources restarts its daemon, which is as safe as a reset.
 * - When watchdog fencing is turned off, the DC releases each armed member in two steps. Once the revision is on every
 *   disk, it sets the node's `watchdogMs` in the status to 0: no member may rely on the device any more. Once all
 *   members have acknowledged that, it removes the field, and the node disarms the device. So a DC that turns the
 *   option on again does not rely on the device until the node reports it armed again.
 */

import type { Configuration } from "../../cib/configuration.js";
import { isMigrationTarget } from "../../cib/operations/migrations.js";
import { usesWatchdogFencing } from "../../cib/options/registry.js";
import type { OperationRecord } from "../../cib/status.js";
import { actingView } from "../../cluster/membership/membership.js";
import { memberNames, type View } from "../../cluster/membership/view.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import {
  checkWatchdogTiming,
  FEED_GAP_FRACTION,
  watchdogLeaseMs,
  watchdogTimeout,
} from "../../resources/fencing/watchdog.js";
import { isQuorate, newestRevision } from "../context/queries.js";
import { hasNoRunningOperations } from "../executor/operations.js";
import { isQuorumConfirmedByDc, membershipLeaseStart } from "../leases/membership-lease.js";
import { changeStatus } from "../replication/broadcast.js";
import { hasOnDisk } from "../replication/history-sync.js";
import type { NodeState, StepContext, WatchdogState } from "./state.js";
import { setFencerState, setFencerStateUntracked } from "./writer.js";

/** Fraction of the device timeout after which a node without a lease and without resources restarts its daemon. */
const RESTART_FRACTION = 0.5;

// --- Membership lease ---

/**
 * Returns true if heartbeats must carry acknowledgements: watchdog fencing is on, or this node or a peer is still
 * armed.
 */
export function watchdogNeedsAcks({
  fencer: { watchdog },
  leases: { acks },
}: Pick<NodeState, "fencer" | "leases">): boolean {
  const { timeoutMs, device } = watchdog;
  return timeoutMs > 0 || device === "armed" || Object.values(acks.peers).some(({ watchdogArmed }) => watchdogArmed);
}

/**
 * Returns true if every member acknowledges this node and the view is quorate, or if no other node can rely on its
 * reset.
 */
function mayFeed(context: StepContext): boolean {
  const view = actingView(context.state.membership);
  if (
    view === undefined ||
    membershipLeaseStart(context, view) < context.now.mono - watchdogLeaseMs(context.state.settings.tokenMs)
  )
    return false;
  return isQuorumConfirmedByDc(context, view) || haveAllOthersLeft(context, view);
}

/**
 * Returns true if all nodes outside the view have left cleanly, so that none of them relies on this node's watchdog.
 * This node must also run no resources, so that no harm is done if one of them has not really left.
 */
function haveAllOthersLeft(context: StepContext, view: View): boolean {
  const members = memberNames(view);
  const others = Object.entries(context.state.status.nodes).filter(([node]) => !members.includes(node));
  return others.every(([, { state }]) => state === "left") && runsNoResources(context);
}

// --- The device ---

/** Opens, feeds or releases the device as needed. Called after every step. */
export function updateWatchdog(context: StepContext): void {
  refreshTimeout(context);
  releaseMembers(context);
  disarmIfReleased(context);
  const { watchdog } = context.state.fencer;
  const { settings, stopping, fenced } = context.state;
  if (!settings.watchdog || fenced) return;
  if (watchdog.device === "armed") feedIfAllowed(context, settings.watchdog.timeoutMs);
  else if (
    watchdog.device === "closed" &&
    watchdog.timeoutMs > 0 &&
    !stopping &&
    isQuorate(context.state) &&
    mayFeed(context)
  ) {
    openDevice(context, settings.watchdog.timeoutMs);
  }
}

function refreshTimeout(context: StepContext): void {
  const revision = newestRevision(context.state);
  if (context.state.fencer.watchdog.revision !== revision) {
    const { tokenMs, watchdog } = context.state.settings;
    const timeoutMs = watchdogTimeout(revision.configuration, watchdog?.timeoutMs ?? 0, tokenMs);
    setWatchdogState(context, { revision, timeoutMs, lastError: "" });
  }
}

function openDevice(context: StepContext, deviceMs: Millis): void {
  const { watchdog } = context.state.fencer;
  const { settings, membershipConfig } = context.state;
  const { twoNode } = membershipConfig.quorum;
  const problem = checkWatchdogTiming({ deviceMs, tokenMs: settings.tokenMs, timeoutMs: watchdog.timeoutMs, twoNode });
  if (problem === undefined) {
    setWatchdogState(context, { device: "opening" });
    context.emit({ kind: "watchdog", action: "open" });
  } else if (problem.text !== watchdog.lastError) {
    setWatchdogState(context, { lastError: problem.text });
    context.trace(
      "error",
      "fencing.watchdog-unusable",
      { cause: problem },
      `watchdog fencing is unavailable for this node: ${problem.text}`,
    );
  }
}

export function handleWatchdogOpened(context: StepContext, error: string | undefined): void {
  if (error !== undefined) {
    setWatchdogState(context, { device: "failed" });
    context.trace(
      "error",
      "fencing.watchdog-open-failed",
      { error },
      `watchdog fencing is unavailable for this node: cannot open the device: ${error}`,
    );
    return;
  }
  const { mono } = context.now;
  setWatchdogState(context, { device: "armed", fedAt: mono, leaseHeldAt: mono });
  context.trace("info", "fencing.watchdog-armed", {}, "watchdog armed");
}

function feedIfAllowed(context: StepContext, timeoutMs: Millis): void {
  const { watchdog } = context.state.fencer;
  const { mono } = context.now;
  if (!mayFeed(context)) {
    if (mono - watchdog.leaseHeldAt >= RESTART_FRACTION * timeoutMs) handleLeaseLost(context);
    return;
  }
  recordFeeding(context, { leaseHeldAt: mono, lastError: "" });
  if (watchdog.isFeeding) {
    // The write may have been delayed, but it has happened before the next step.
    if (mono > watchdog.fedAt) recordFeeding(context, { fedAt: mono, isFeeding: false });
  } else if (mono - watchdog.fedAt >= FEED_GAP_FRACTION * timeoutMs) {
    recordFeeding(context, { fedAt: mono, isFeeding: true });
    context.emitUntracked({ kind: "watchdog", action: "feed" });
  }
  reportArmed(context, timeoutMs);
}

function handleLeaseLost(context: StepContext): void {
  if (runsNoResources(context)) {
    disarmWatchdog(context);
    context.emit({
      kind: "exit",
      code: "membership-lease-lost",
      reason: "lost quorate membership with no resources running: disarming the watchdog and restarting quorated",
    });
  } else if (context.state.fencer.watchdog.lastError === "") {
    const lastError = "lost quorate membership: no longer feeding the watchdog, which will reset this node";
    setWatchdogState(context, { lastError });
    context.trace("error", "fencing.watchdog-starved", {}, lastError);
  }
}

/** Tells the DC that the watchdog is armed, once per token timeout until the status shows it. */
function reportArmed(context: StepContext, watchdogMs: Millis): void {
  const { watchdog } = context.state.fencer;
  const { settings, status, membership } = context.state;
  const view = actingView(membership);
  const isRecorded = status.nodes[context.self]?.watchdogMs === watchdogMs;
  if (!view || isRecorded || watchdog.timeoutMs === 0 || context.now.mono - watchdog.reportedAt < settings.tokenMs)
    return;
  setWatchdogState(context, { reportedAt: context.now.mono });
  context.send([view.id.node], { kind: "watchdog-armed", view: view.id, watchdogMs });
}

/** Disarms the device after the second step of a release, which shows that every member has seen the first. */
function disarmIfReleased(context: StepContext): void {
  const { watchdog } = context.state.fencer;
  const { status } = context.state;
  if (watchdog.device !== "armed") return;
  const recordedMs = status.nodes[context.self]?.watchdogMs;
  if (watchdog.releasing && recordedMs === undefined && watchdog.timeoutMs === 0) {
    setWatchdogState(context, { device: "closed", releasing: false });
    context.emit({ kind: "watchdog", action: "disarm" });
    context.trace("info", "fencing.watchdog-disarmed", {}, "watchdog disarmed: watchdog fencing was turned off");
  } else if (watchdog.releasing !== (recordedMs === RELEASED))
    setWatchdogState(context, { releasing: recordedMs === RELEASED });
}

export function isWatchdogArmed({ fencer: { watchdog } }: Pick<NodeState, "fencer">): boolean {
  return watchdog.device === "armed";
}

/** Returns the watchdog fields of the join report. */
export function watchdogReport(state: NodeState): { readonly watchdogMs?: Millis } {
  return isWatchdogArmed(state) && state.settings.watchdog ? { watchdogMs: state.settings.watchdog.timeoutMs } : {};
}

/** Disarms the device before the daemon exits, so that the machine is not reset. */
export function disarmWatchdog(context: StepContext): void {
  if (!context.state.settings.watchdog) return;
  setWatchdogState(context, { device: "closed" });
  context.emit({ kind: "watchdog", action: "disarm", ...(runsNoResources(context) ? { empty: true as const } : {}) });
}

/**
 * Returns true if no earlier daemon left a resource running here, and every resource since was stopped or found
 * inactive.
 */
function runsNoResources(context: StepContext): boolean {
  if (!context.state.settings.watchdog?.emptyAtStart) return false;
  const anyActive = Object.values(context.state.executor.execution.active).some(
    ({ agent }) => agent.class !== "stonith",
  );
  if (!hasNoRunningOperations(context) || anyActive) return false;
  if (isMigrationTarget(context.state.status.nodes, context.self)) return false;
  const lastRecords = new Map<ResourceId, OperationRecord>();
  for (const record of Object.values(context.state.status.nodes[context.self]?.operations ?? {})) {
    if (record.interval > 0 || record.agent.class === "stonith") continue;
    if (record.callId < (lastRecords.get(record.resource)?.callId ?? 0)) continue;
    lastRecords.set(record.resource, record);
  }
  return [...lastRecords.values()].every(({ outcome, operation, rc }) => {
    return outcome === "complete" && rc === (operation === "stop" ? OcfRc.ok : OcfRc.notRunning);
  });
}

// --- On the DC ---

/** Records in the status that a member's watchdog is armed, and its device timeout. */
export function handleWatchdogArmed(context: StepContext, node: NodeName, watchdogMs: Millis): void {
  if (context.dc.phase !== "ready" || context.state.status.nodes[node]?.watchdogMs === watchdogMs) return;
  if (!usesWatchdogFencing(context.dc.replication.revision.configuration)) return;
  changeStatus(context, [{ kind: "watchdog", node, watchdogMs }], { kind: "nothing" });
}

/** Value of `watchdogMs` after the first step of a release. */
const RELEASED = 0;

function releaseMembers(context: StepContext): void {
  const { dc, status } = context.state;
  const { watchdog } = context.state.fencer;
  if (dc?.phase !== "ready" || watchdog.timeoutMs > 0 || !isQuorate(context.state)) return;
  const members = memberNames(dc.view);
  const armed = members.filter((node) => (status.nodes[node]?.watchdogMs ?? RELEASED) !== RELEASED);
  if (armed.length === 0 || usesWatchdogFencing(dc.replication.revision.configuration)) return;
  if (!members.every((node) => hasOnDisk(context, node, dc.replication.revision.version))) return;
  for (const node of armed)
    changeStatus(context, [{ kind: "watchdog", node, watchdogMs: RELEASED }], { kind: "watchdog-released", node });
}

/**
 * Takes the second step of a release, after all members have acknowledged the first. If watchdog fencing has been
 * turned on again in the meantime, the node stays armed.
 */
export function completeWatchdogRelease(context: StepContext, node: NodeName): void {
  const nodeStatus = context.state.status.nodes[node];
  if (nodeStatus?.watchdogMs !== RELEASED || usesWatchdogFencing(context.dc.replication.revision.configuration)) return;
  const { watchdogMs: _released, ...status } = nodeStatus;
  changeStatus(context, [{ kind: "node", node, status }], { kind: "nothing" });
}

/**
 * Returns an error if `configuration` sets a stonith-watchdog-timeout or a token (`targetMs`) that the devices cannot
 * meet, or if the change combines watchdog fencing with `twoNode`. Only the DC's own device and those that have been
 * armed are checked; the DC does not know the others.
 */
export function watchdogConfigError(
  context: StepContext,
  configuration: Configuration,
  targetMs: Millis,
  twoNode = context.state.membershipConfig.quorum.twoNode,
): string | undefined {
  const { settings, membershipConfig, status, timing } = context.state;
  const { watchdog } = settings;
  const tokenMs = Math.max(targetMs, timing.maxMs);
  const armedTimeoutsMs = Object.values(status.nodes).flatMap(({ watchdogMs }) => watchdogMs ?? []);
  const deviceMs = Math.max(0, watchdog?.timeoutMs ?? 0, ...armedTimeoutsMs);
  const timeoutMs = watchdogTimeout(configuration, deviceMs, tokenMs);
  const isChanged =
    (twoNode && !membershipConfig.quorum.twoNode) ||
    targetMs > timing.maxMs ||
    timeoutMs !== watchdogTimeout(context.dc.replication.revision.configuration, deviceMs, tokenMs);
  if (deviceMs === 0 || timeoutMs === 0 || !isChanged) return undefined;
  return checkWatchdogTiming({ deviceMs, tokenMs, timeoutMs, twoNode })?.text;
}

function setWatchdogState(context: StepContext, changes: Partial<WatchdogState>): void {
  setFencerState(context, { watchdog: { ...context.state.fencer.watchdog, ...changes } });
}

/**
 * Updates the watchdog's state without setting `hasChanged`. Feeding goes on while the node is at rest, and no other
 * subsystem reacts to it.
 */
function recordFeeding(context: StepContext, changes: Partial<WatchdogState>): void {
  setFencerStateUntracked(context, { watchdog: { ...context.state.fencer.watchdog, ...changes } });
}
