/**
 * Handles a node that was fenced but is still alive: a device reported a false success or cut off something other than
 * the machine, or an administrator wrongly confirmed that it is off. Its resources are being recovered elsewhere.
 *
 * The members of a quorate view name the fenced daemons in their heartbeats, and do not let them rejoin. A fenced daemon
 * thus learns of its fencing from the first heartbeat that it receives. The target of watchdog fencing also receives a
 * message beforehand, and stops feeding its watchdog (watchdog.ts).
 *
 * The notified daemon leaves the view, stops all its resources in parallel, and exits without being restarted
 * (`fence-reaction: stop`). With `panic` it also reboots the machine; the stops cover a reboot that fails. If its
 * watchdog is armed and its resources may already run elsewhere, it does not wait for the watchdog, but resets at once.
 *
 * Never: the notification affects a daemon that started after the fencing; a notified daemon starts any operation other
 * than these stops.
 * Source: Pacemaker Explained, "Cluster Options", fence-reaction.
 */

import { type Configuration, type Primitive, primitivesOf } from "../../cib/configuration.js";
import { isMigrationTarget } from "../../cib/operations/migrations.js";
import { clusterProperty } from "../../cib/options/registry.js";
import type { ClusterStatus, FencingRecord } from "../../cib/status.js";
import type { Heartbeat } from "../../cluster/membership/heartbeat.js";
import type { Member } from "../../cluster/membership/view.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { publicText } from "../../model/public-text.js";
import { cause, traceCause } from "../../model/trace.js";
import { fenceDevices, leavesRunning } from "../../resources/fencing/device.js";
import { WATCHDOG } from "../../resources/fencing/watchdog.js";
import { newestRevision } from "../context/queries.js";
import { hasNoRunningOperations, stopAllResources } from "../executor/operations.js";
import { journalFencing } from "../journal/dc-events.js";
import { recordLocalEvent } from "../journal/replication.js";
import { changeStatus } from "../replication/broadcast.js";
import type { NodeState, PeerBoot, StepContext } from "./state.js";
import { isWatchdogArmed } from "./watchdog.js";
import { setFencerState, setSharedState } from "./writer.js";

/** Returns the daemons that a heartbeat names as fenced. Undefined if there are none. */
export function fencedDaemons({ status, settings, fenced }: NodeState): readonly Member[] | undefined {
  if (fenced) return [{ node: settings.self, incarnation: settings.incarnation }];
  let daemons: Member[] | undefined;
  for (const node in status.nodes) {
    const incarnation = fencedIncarnation(status, node);
    if (incarnation) daemons = [...(daemons ?? []), { node, incarnation }];
  }
  return daemons;
}

/**
 * Returns the incarnation of the node that a quorate replica shows as fenced, if any. The replica counts until the next
 * one arrives, so that a change of view does not let a fenced daemon in.
 */
function fencedIncarnation({ nodes, quorum }: ClusterStatus, node: NodeName): number | undefined {
  return quorum?.quorate && nodes[node]?.state === "fenced" ? nodes[node].incarnation : undefined;
}

export function namesAsFenced({ fenced }: Heartbeat, node: NodeName, incarnation: number): boolean {
  return fenced?.some((daemon) => daemon.node === node && daemon.incarnation === incarnation) ?? false;
}

/** Returns whether the heartbeat comes from a daemon that was fenced. */
export function isFromFencedDaemon({ status }: NodeState, from: NodeName, heartbeat: Heartbeat): boolean {
  const { incarnation } = heartbeat;
  return fencedIncarnation(status, from) === incarnation || namesAsFenced(heartbeat, from, incarnation);
}

/**
 * Reports a fenced daemon that is still running. A heartbeat may have been in transit during the fencing, so it proves
 * that only if it shows knowledge of the fencing, or follows another by a token timeout.
 */
export function observeFencedDaemon(context: StepContext, node: NodeName, heartbeat: Heartbeat): void {
  const { state, now } = context;
  const { incarnation } = heartbeat;
  if (fencedIncarnation(state.status, node) !== incarnation) return;
  const { fencedButAlive } = state.fencer;
  const known = fencedButAlive[node]?.incarnation === incarnation ? fencedButAlive[node] : undefined;
  if (known?.isReported) return;
  const since = known?.since ?? now.mono;
  const isReported = namesAsFenced(heartbeat, node, incarnation) || now.mono >= since + state.settings.tokenMs;
  setFencerState(context, { fencedButAlive: { ...fencedButAlive, [node]: { incarnation, since, isReported } } });
  if (!isReported) return;
  const text = `${node} was counted as fenced, but is running and has not rebooted: its resources may have run twice`;
  if (!latestFencing(state.status, node)?.leavesRunning) context.trace("error", "fencing.target-alive", { node }, text);
  // The node may have answered for an address that has moved here.
  context.emit({ kind: "network-healed" });
}

/**
 * Reports a fenced node that returns with a new daemon but without a reboot. The report waits until the node has rejoined,
 * because a heartbeat may have been in transit during the fencing. The fencing record stays as it is: a device that
 * cuts off the storage is not meant to reboot the machine. A watchdog is exempt, because a daemon disarms it after it
 * has stopped all resources.
 */
export function observeBoot(context: StepContext, node: NodeName, { incarnation, peerInfo }: Heartbeat): void {
  const { status, fencer } = context.state;
  const id = peerInfo?.bootId;
  if (id === undefined) return;
  const boot = fencer.peerBoots[node];
  const setBoot = (next: PeerBoot) => setFencerState(context, { peerBoots: { ...fencer.peerBoots, [node]: next } });
  if (boot?.id === id && !boot.wasFenced && fencedIncarnation(status, node) === boot.incarnation) {
    const survivor = fencer.fencedButAlive[node];
    if (survivor?.incarnation !== boot.incarnation || !survivor.isReported) setBoot({ ...boot, wasFenced: true });
  }
  const nodeStatus = status.nodes[node];
  if (nodeStatus?.state !== "member" || nodeStatus.incarnation !== incarnation) return;
  if (boot?.id === id && boot.incarnation === incarnation) return;
  setBoot({ id, incarnation, wasFenced: false });
  if (boot?.id !== id || !boot.wasFenced || latestFencing(status, node)?.device === WATCHDOG) return;
  const message = publicText`${node} was counted as fenced, but has rejoined without a reboot: unless it was cut off from its storage, its resources may have run twice`;
  context.trace("error", "fencing.not-rebooted", { node }, message);
  if (context.state.dc) recordLocalEvent(context, { kind: "fault", peer: node, message, publicMessage: message });
}

function latestFencing({ fencing }: ClusterStatus, node: NodeName): FencingRecord | undefined {
  return fencing.findLast(({ target, action }) => target === node && action !== "on");
}

/** Corrects the fencing records of the daemons that have survived. Called after every step of a DC whose view is ready. */
export function recordFalseSuccesses(context: StepContext): void {
  const { status, fencer } = context.state;
  for (const [node, { incarnation, isReported }] of Object.entries(fencer.fencedButAlive))
    if (isReported && fencedIncarnation(status, node) === incarnation) recordFalseSuccess(context, node);
}

/** Changes the fencing record from succeeded to failed, to show that the device is unreliable. */
function recordFalseSuccess(context: StepContext, node: NodeName): void {
  const record = latestFencing(context.state.status, node);
  if (record?.state !== "succeeded" || record.leavesRunning) return;
  const source = record.device === "" ? record.origin : record.device;
  const text =
    source === WATCHDOG
      ? `${node} is still running, although its watchdog should have reset it`
      : `${source} reported success, but ${node} is still running; check the device's parameters`;
  const corrected: FencingRecord = {
    ...record,
    state: "failed",
    reason: traceCause(context, cause("target-alive", [source], text)),
    ...(record.device !== "" && record.device !== WATCHDOG && { failedDevices: [record.device] }),
  };
  journalFencing(context, corrected);
  changeStatus(context, [{ kind: "fencing", record: corrected }], { kind: "nothing" });
}

/** Returns true if a fencing notification is new and addresses this incarnation. */
export function isNewFenceNotification(context: StepContext, incarnation: number): boolean {
  return incarnation === context.state.settings.incarnation && !context.state.fenced;
}

export function markSelfFenced(context: StepContext): void {
  setSharedState(context, { fenced: true });
}

/** Applies fence-reaction after `from` has reported that this node was fenced. */
export function reactToOwnFencing(context: StepContext, from: NodeName): void {
  markSelfFenced(context);
  context.trace(
    "error",
    "fencing.self-fenced",
    { by: from },
    `${from} reports that this node was fenced: stopping all resources and exiting`,
  );
  if (isPanicConfigured(newestRevision(context.state).configuration)) panic(context);
  stopAllResources(context);
  exitIfStopped(context);
}

/** Does at once what a watchdog or sbd would do later. Call it when the others count this node as fenced. */
export function resetIfWatchdogArmed(context: StepContext): void {
  if (!isWatchdogArmed(context.state) && !context.state.fencer.machine.facts.sbd?.hasWatchdog) return;
  context.trace("error", "fencing.self-reset", {}, "resetting this node: the cluster has counted it as fenced");
  resetMachine(context);
}

/** Does what sbd would have done, for a node whose sbd has ended while the others rely on it. */
export function fenceSelf(context: StepContext): void {
  markSelfFenced(context);
  resetMachine(context);
  stopAllResources(context);
  exitIfStopped(context);
}

function resetMachine(context: StepContext): void {
  context.emit({ kind: "watchdog", action: "reset" });
  if (context.state.settings.canReboot) context.emit({ kind: "reboot" });
}

function panic(context: StepContext): void {
  if (context.state.settings.canReboot) context.emit({ kind: "reboot" });
  else context.trace("error", "fencing.cannot-reboot", {}, NO_REBOOT_MESSAGE);
}

const NO_REBOOT_MESSAGE = "cannot reboot for fence-reaction=panic: `reboot` is not set in quorate.yaml";

function isPanicConfigured(configuration: Configuration): boolean {
  return clusterProperty(configuration, "fence-reaction") === "panic";
}

/**
 * Returns an error if `configuration` enables panic and the DC has no reboot command. Other nodes cannot be checked.
 */
export function panicConfigError(context: StepContext, configuration: Configuration): string | undefined {
  const isNew = isPanicConfigured(configuration) && !isPanicConfigured(context.dc.replication.revision.configuration);
  if (!isNew || context.state.settings.canReboot) return undefined;
  return (
    `fence-reaction=panic needs a reboot command, but ${context.self} has none: ` +
    "add `reboot: systemctl reboot --force --force` to quorate.yaml on every node and restart quorated"
  );
}

/**
 * Returns true if a resource may be active here without this node's knowledge: it may have migrated here, or its
 * records may have been cleared for a new probe.
 */
function mayRunUnknownResources({ state, self }: StepContext): boolean {
  const recordedResources = Object.values(state.status.nodes[self]?.operations ?? {}).map(({ resource }) => resource);
  const isKnown = ({ id, agent }: Primitive) =>
    agent?.class === "stonith" ||
    recordedResources.some((resource) => resource === id || resource.startsWith(`${id}:`));
  const { resources } = newestRevision(state).configuration;
  return isMigrationTarget(state.status.nodes, self) || !resources.flatMap(primitivesOf).every(isKnown);
}

/** Exits once this node is fenced and all its stops have finished. */
export function exitIfStopped(context: StepContext): void {
  if (!context.state.fenced || !hasNoRunningOperations(context)) return;
  const others = sortedKeys(context.state.nodeIds).filter((node) => node !== context.self);
  // Announce a clean departure only if no resource can be active. Otherwise the peers must rely on their timeouts.
  const mayBeActive =
    Object.keys(context.state.executor.execution.active).length > 0 || mayRunUnknownResources(context);
  if (!mayBeActive) context.send(others, { kind: "leave" });
  const devices = fenceDevices(newestRevision(context.state).configuration, context.state.status);
  const reason = devices.some(leavesRunning)
    ? "this node was fenced, and may be cut off from its storage; reboot it"
    : "this node was fenced but is still running; check the fence device before you start quorated again";
  context.emit({ kind: "exit", code: "fenced", reason, final: true });
}
