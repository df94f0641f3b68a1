/**
 * Handles a node that was fenced but is still alive: a device reported a false success or cut off something other than
 * the machine, or an administrator wrongly confirmed that it is off. Its resources are being recovered elsewhere.
 *
 * A member of a quorate view notifies a fenced daemon whose heartbeats it still receives. It first waits for one token
 * timeout, because heartbeats sent before the fencing may still be in transit. The target of watchdog fencing receives
 * the same notification beforehand, and stops feeding its watchdog (watchdog.ts).
 *
 * The notified daemon leaves the view, stops all its resources in parallel, and exits without being restarted
 * (`fence-reaction: stop`). With `panic` it also reboots the machine; the stops cover a reboot that fails.
 *
 * Never: the notification affects a daemon that started after the fencing; a notified daemon starts any operation other
 * than these stops.
 * Source: Pacemaker Explained, "Cluster Options", fence-reaction.
 */

import { type Configuration, type Primitive, primitivesOf } from "../../cib/configuration.js";
import { mayHaveArrived, pendingMigrationsTo } from "../../cib/migrations.js";
import { clusterProperty } from "../../cib/options/registry.js";
import type { FencingRecord } from "../../cib/status.js";
import { WATCHDOG } from "../../fencing/watchdog.js";
import type { Heartbeat } from "../../membership/heartbeat.js";
import { actingView } from "../../membership/membership.js";
import { memberNames } from "../../membership/view.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { cause, traceCause } from "../../model/trace.js";
import { isQuorate, newestRevision } from "../context/queries.js";
import { hasNoRunningOperations, stopAllResources } from "../executor/operations.js";
import { journalFencing } from "../journal/dc-events.js";
import { changeStatus } from "../replication/broadcast.js";
import type { StepContext } from "./context.js";
import { setFencerState, setSharedState } from "./writer.js";

/** Interval between notifications, in token timeouts. */
const NOTIFY_INTERVAL_TOKENS = 2;

/** Called for a heartbeat from `node`. Notifies the sender if its incarnation is recorded as fenced. */
export function notifyIfFenced(context: StepContext, node: NodeName, { incarnation }: Heartbeat): void {
  const { status, settings, membership } = context.state;
  const { fencedButAlive } = context.state.fencer;
  const nodeStatus = status.nodes[node];
  if (nodeStatus?.state !== "fenced" || nodeStatus.incarnation !== incarnation || !isQuorate(context.state)) return;
  if (memberNames(actingView(membership)).includes(node)) return;
  const previousEntry = fencedButAlive[node];
  const entry =
    previousEntry?.incarnation === incarnation
      ? previousEntry
      : { incarnation, notifyAt: context.now.mono + settings.tokenMs };
  const isDue = entry.notifyAt <= context.now.mono;
  if (previousEntry === entry && !isDue) return;
  const notifyAt = isDue ? context.now.mono + NOTIFY_INTERVAL_TOKENS * settings.tokenMs : entry.notifyAt;
  setFencerState(context, { fencedButAlive: { ...fencedButAlive, [node]: { incarnation, notifyAt } } });
  if (!isDue) return;
  context.trace(
    "error",
    "fencing.target-alive",
    { node },
    `${node} was fenced but still sends heartbeats: telling it to stop all resources`,
  );
  context.send([node], { kind: "notify-fenced", incarnation });
  if (context.state.dc) recordFalseSuccess(context, node);
}

/** Changes the fencing record from succeeded to failed, to show that the device is unreliable. */
function recordFalseSuccess(context: StepContext, node: NodeName): void {
  const record = context.state.status.fencing.findLast(({ target, action }) => target === node && action !== "on");
  if (record?.state !== "succeeded") return;
  const source = record.device === "" ? record.origin : record.device;
  const evidence = source === WATCHDOG ? "its watchdog should have reset it" : `${source} reported it as off`;
  const corrected: FencingRecord = {
    ...record,
    state: "failed",
    reason: traceCause(context, cause("target-alive", [source], `${node} is still running, although ${evidence}`)),
  };
  journalFencing(context, corrected);
  changeStatus(context, [{ kind: "fencing", record: corrected }], { kind: "nothing" });
}

/** True if a fencing notification is new and addresses this incarnation. */
export function isNewFenceNotification(context: StepContext, incarnation: number): boolean {
  return incarnation === context.state.settings.incarnation && !context.state.fenced;
}

/** Applies fence-reaction after `from` has reported that this node was fenced. */
export function reactToOwnFencing(context: StepContext, from: NodeName): void {
  setSharedState(context, { fenced: true });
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
 * True if a resource may be active here without this node's knowledge: it may have migrated here, or its records may
 * have been cleared for a new probe.
 */
function mayRunUnknownResources({ state, self }: StepContext): boolean {
  const recordedResources = Object.values(state.status.nodes[self]?.operations ?? {}).map(({ resource }) => resource);
  const isKnown = ({ id, agent }: Primitive) =>
    agent?.class === "stonith" ||
    recordedResources.some((resource) => resource === id || resource.startsWith(`${id}:`));
  const { resources } = newestRevision(state).configuration;
  // A stop here does not rule out an arrival while the source is still sending.
  const isMigrationTarget =
    mayHaveArrived(state.status.nodes, self) || pendingMigrationsTo(state.status.nodes, self).length > 0;
  return isMigrationTarget || !resources.flatMap(primitivesOf).every(isKnown);
}

/** Exits once this node is fenced and all its stops have finished. */
export function exitIfStopped(context: StepContext): void {
  if (!context.state.fenced || !hasNoRunningOperations(context)) return;
  const others = sortedKeys(context.state.nodeIds).filter((node) => node !== context.self);
  // Announce a clean departure only if no resource can be active. Otherwise the peers must rely on their timeouts.
  const mayBeActive =
    Object.keys(context.state.executor.execution.active).length > 0 || mayRunUnknownResources(context);
  if (!mayBeActive) context.send(others, { kind: "leave" });
  context.emit({
    kind: "exit",
    code: "fenced",
    reason: "this node was fenced but is still running; check the fence device before you start quorated again",
    final: true,
  });
}
