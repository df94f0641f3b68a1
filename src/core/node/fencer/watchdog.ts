/**
 * A node's watchdog: when it is started and fed (fencing/watchdog.ts says why that is safe, quorum/membership-lease.ts who is wanted).
 *
 * In: who vouches for this node, the time, whether the device could be opened.   Out: open, feed, disarm; a word to the DC that this node is guarded.
 * - The device is opened when this node is wanted for the first time, never before: a node that boots alone is not reset for it,
 *   and a daemon that was started again does not feed what the last one left running before it is wanted itself.
 * - Who is not wanted any more and has nothing running starts its daemon anew instead of being reset: that changes as much.
 * - Where the option is turned off the DC releases the guarded members, in two steps: when that revision is on every disk, all learn that nobody counts
 *   on the device (0 in place of its timeout); when all know it, the node learns that they do (nothing there), and stops its device. So whoever
 *   could turn the option on again does not take this node for guarded before it says so anew.
 */
import type { Configuration } from "../../cib/configuration.js";
import { usesWatchdogFencing } from "../../cib/options/registry.js";
import type { OperationRecord } from "../../cib/status.js";
import { checkWatchdogTiming, watchdogLeaseMs, watchdogTimeout } from "../../fencing/watchdog.js";
import { actingView } from "../../membership/membership.js";
import { memberNames, type View } from "../../membership/view.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { isQuorate, newestRevision } from "../context/queries.js";
import type { NodeState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { isEmptied } from "../executor/operations.js";
import { isQuorumConfirmedByDc, membershipLeaseStart } from "../quorum/membership-lease.js";
import { changeStatus } from "../replication/broadcast.js";
import { hasOnDisk } from "../replication/history-sync.js";
import type { WatchdogState } from "./state.js";
import { setFencerState } from "./writer.js";

/** Feedings within one timeout of the device. */
const FEEDINGS = 5;
/** Part of the device's timeout after which a node that is not wanted and runs nothing starts anew. */
const GIVES_UP = 0.5;

// --- who is wanted ----------------------------------------------------------------------------------------------------

/** This node is guarded, or a peer is, or they are to be: heartbeats say who is wanted. */
export function isWatching({ watchdog, heartbeatAcks }: Pick<NodeState, "watchdog" | "heartbeatAcks">): boolean {
  const { timeoutMs, device } = watchdog;
  return timeoutMs > 0 || device === "fed" || Object.values(heartbeatAcks.peers).some(({ watchdogArmed: fed }) => fed);
}

/** Every member of its view vouches for it, and the view is quorate; or nobody is left who could count on its reset. */
function isWanted(context: StepContext): boolean {
  const view = actingView(context.state.membership);
  if (
    view === undefined ||
    membershipLeaseStart(context, view) < context.now.mono - watchdogLeaseMs(context.state.settings.tokenMs)
  )
    return false;
  return isQuorumConfirmedByDc(context, view) || isLeftAlone(context, view);
}

/**
 * Everybody outside of the view has taken leave: no daemon is left there that knows this node as guarded. Only for who runs nothing, so
 * that it does no harm if one has not gone after all.
 */
function isLeftAlone(context: StepContext, view: View): boolean {
  const members = memberNames(view);
  const others = Object.entries(context.state.status.nodes).filter(([node]) => !members.includes(node));
  return others.every(([, { state }]) => state === "left") && isIdle(context);
}

// --- the device -----------------------------------------------------------------------------------------------------

/** After every step. */
export function tendWatchdog(context: StepContext): void {
  followTimeout(context);
  releaseMembers(context);
  followRelease(context);
  const { watchdog, settings, stopping, fenced } = context.state;
  if (!settings.watchdog || fenced) return;
  if (watchdog.device === "fed") keepFed(context, settings.watchdog.timeoutMs);
  else if (
    watchdog.device === "closed" &&
    watchdog.timeoutMs > 0 &&
    !stopping &&
    isQuorate(context.state) &&
    isWanted(context)
  ) {
    open(context, settings.watchdog.timeoutMs);
  }
}

function followTimeout(context: StepContext): void {
  const revision = newestRevision(context.state);
  if (context.state.watchdog.of !== revision) {
    const { tokenMs, watchdog } = context.state.settings;
    const timeoutMs = watchdogTimeout(revision.configuration, watchdog?.timeoutMs ?? 0, tokenMs);
    set(context, { of: revision, timeoutMs, complaint: "" });
  }
}

function open(context: StepContext, deviceMs: Millis): void {
  const { watchdog, settings, membershipConfig } = context.state;
  const { twoNode } = membershipConfig.quorum;
  const why = checkWatchdogTiming({ deviceMs, tokenMs: settings.tokenMs, timeoutMs: watchdog.timeoutMs, twoNode });
  if (why === undefined) {
    set(context, { device: "opening" });
    context.emit({ kind: "watchdog", action: "open" });
  } else if (why.text !== watchdog.complaint) {
    set(context, { complaint: why.text });
    context.trace(
      "error",
      "fencing.watchdog-unusable",
      { cause: why },
      `the watchdog is not used, so nobody will count on it: ${why.text}`,
    );
  }
}

export function watchdogOpened(context: StepContext, error: string | undefined): void {
  if (error !== undefined) {
    set(context, { device: "broken" });
    context.trace(
      "error",
      "fencing.watchdog-open-failed",
      { error },
      `the watchdog is not used, so nobody will count on it: ${error}`,
    );
    return;
  }
  const { mono } = context.now;
  set(context, { device: "fed", fedAt: mono, wantedAt: mono });
  context.trace("info", "fencing.watchdog-armed", {}, "guarded by its watchdog from now on");
}

function keepFed(context: StepContext, timeoutMs: Millis): void {
  const { watchdog } = context.state;
  const { mono } = context.now;
  if (!isWanted(context)) {
    if (mono - watchdog.wantedAt >= GIVES_UP * timeoutMs) giveUp(context);
    return;
  }
  set(context, { wantedAt: mono, complaint: "" });
  if (mono - watchdog.fedAt >= timeoutMs / FEEDINGS) {
    set(context, { fedAt: mono });
    context.emit({ kind: "watchdog", action: "feed" });
  }
  tellGuarded(context, timeoutMs);
}

function giveUp(context: StepContext): void {
  if (isIdle(context)) {
    disarm(context);
    context.emit({
      kind: "exit",
      code: "membership-lease-lost",
      reason: "nobody vouches for this node, and nothing runs on it: it starts anew, unguarded",
    });
  } else if (context.state.watchdog.complaint === "") {
    const complaint = "nobody vouches for this node: it is not fed, and its watchdog is about to reset it";
    set(context, { complaint });
    context.trace("error", "fencing.watchdog-starved", {}, complaint);
  }
}

/** Again and again, until this node reads it in the table. */
function tellGuarded(context: StepContext, watchdogMs: Millis): void {
  const { watchdog, settings, status, membership } = context.state;
  const view = actingView(membership);
  const known = status.nodes[context.self]?.watchdogMs === watchdogMs;
  if (!view || known || watchdog.timeoutMs === 0 || context.now.mono - watchdog.toldAt < settings.tokenMs) return;
  set(context, { toldAt: context.now.mono });
  context.send([view.id.node], { kind: "watchdog-armed", view: view.id, watchdogMs });
}

/** Its last step is taken when every member has taken the first. */
function followRelease(context: StepContext): void {
  const { watchdog, status } = context.state;
  if (watchdog.device !== "fed") return;
  const word = status.nodes[context.self]?.watchdogMs;
  if (watchdog.releasing && word === undefined && watchdog.timeoutMs === 0) {
    set(context, { device: "closed", releasing: false });
    context.emit({ kind: "watchdog", action: "disarm" });
    context.trace("info", "fencing.watchdog-disarmed", {}, "nobody counts on its watchdog any more: it is stopped");
  } else if (watchdog.releasing !== (word === RELEASED)) set(context, { releasing: word === RELEASED });
}

export function isWatchdogArmed({ watchdog }: Pick<NodeState, "watchdog">): boolean {
  return watchdog.device === "fed";
}

/** For the report to a new DC. */
export function ownWatchdog(state: NodeState): { readonly watchdogMs?: Millis } {
  return isWatchdogArmed(state) && state.settings.watchdog ? { watchdogMs: state.settings.watchdog.timeoutMs } : {};
}

/** This daemon ends, and is not to answer for what runs here: the machine may live without being fed. */
export function disarm(context: StepContext): void {
  if (!context.state.settings.watchdog) return;
  set(context, { device: "closed" });
  context.emit({ kind: "watchdog", action: "disarm", ...(isIdle(context) ? { empty: true as const } : {}) });
}

/** Nothing was left running here by an earlier daemon, and what this one began has been stopped, or was found not to run. */
function isIdle(context: StepContext): boolean {
  if (!context.state.settings.watchdog?.emptyAtStart) return false;
  const runs = Object.values(context.state.execution.active).some(({ agent }) => agent.class !== "stonith");
  if (!isEmptied(context) || runs) return false;
  const last = new Map<ResourceId, OperationRecord>();
  for (const record of Object.values(context.state.status.nodes[context.self]?.operations ?? {})) {
    if (record.interval > 0 || record.agent.class === "stonith") continue;
    if (record.callId < (last.get(record.resource)?.callId ?? 0)) continue;
    last.set(record.resource, record);
  }
  return [...last.values()].every(({ outcome, operation, rc }) => {
    return outcome === "complete" && rc === (operation === "stop" ? OcfRc.ok : OcfRc.notRunning);
  });
}

// --- at the DC ------------------------------------------------------------------------------------------------------

export function takeGuarded(context: StepContext, node: NodeName, watchdogMs: Millis): void {
  if (context.dc.phase !== "ready" || context.state.status.nodes[node]?.watchdogMs === watchdogMs) return;
  if (!usesWatchdogFencing(context.dc.revision.configuration)) return;
  changeStatus(context, [{ kind: "watchdog", node, watchdogMs }], { kind: "nothing" });
}

/** In place of the device's timeout: nobody counts on it. */
const RELEASED = 0;

function releaseMembers(context: StepContext): void {
  const { dc, watchdog, status } = context.state;
  if (dc?.phase !== "ready" || watchdog.timeoutMs > 0 || !isQuorate(context.state)) return;
  const members = memberNames(dc.view);
  const guarded = members.filter((node) => (status.nodes[node]?.watchdogMs ?? RELEASED) !== RELEASED);
  if (guarded.length === 0 || usesWatchdogFencing(dc.revision.configuration)) return;
  if (!members.every((node) => hasOnDisk(context, node, dc.revision.version))) return;
  for (const node of guarded)
    changeStatus(context, [{ kind: "watchdog", node, watchdogMs: RELEASED }], { kind: "watchdog-released", node });
}

/** Every member knows it. Turned on again meanwhile, the option leaves the node guarded. */
export function released(context: StepContext, node: NodeName): void {
  const row = context.state.status.nodes[node];
  if (row?.watchdogMs !== RELEASED || usesWatchdogFencing(context.dc.revision.configuration)) return;
  const { watchdogMs: _released, ...status } = row;
  changeStatus(context, [{ kind: "node", node, status }], { kind: "nothing" });
}

/** A time for which no watchdog would be used. Of a device that has never been started only its own node knows. */
export function watchdogObstacle(context: StepContext, configuration: Configuration): string | undefined {
  const { settings, membershipConfig, status } = context.state;
  const { tokenMs, watchdog } = settings;
  const known = Object.values(status.nodes).flatMap(({ watchdogMs }) => watchdogMs ?? []);
  const deviceMs = Math.max(0, watchdog?.timeoutMs ?? 0, ...known);
  const timeoutMs = watchdogTimeout(configuration, deviceMs, tokenMs);
  const isNew = timeoutMs !== watchdogTimeout(context.dc.revision.configuration, deviceMs, tokenMs);
  if (deviceMs === 0 || timeoutMs === 0 || !isNew) return undefined;
  return checkWatchdogTiming({ deviceMs, tokenMs, timeoutMs, twoNode: membershipConfig.quorum.twoNode })?.text;
}

function set(context: StepContext, changes: Partial<WatchdogState>): void {
  setFencerState(context, { watchdog: { ...context.state.watchdog, ...changes } });
}
