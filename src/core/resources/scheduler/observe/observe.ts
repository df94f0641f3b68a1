/**
 * The observe stage: derives the current state of nodes and resource instances from the status.
 *
 * Membership gives each node's state (nodes.ts). Each history is attributed to an instance (instances.ts) and folded on
 * its own (history.ts, local-status.ts). This file combines the results across nodes and across resources.
 */

import type { Values } from "../../../cib/configuration.js";
import type { ResourceId } from "../../../model/names.js";
import { hasGlobalCallIds, hasLeftCleanly, type ScheduleInput } from "../input.js";
import { nodeReports } from "../node-reports.js";
import { computeDigest } from "../resolve/digest.js";
import type { NodeSettings, PrimitiveSettings, Settings } from "../resolve/settings.js";
import { publicDigest } from "./drift.js";
import { type ReportedInstance, reportedInstances } from "./instances.js";
import { keepFailures } from "./kept-failures.js";
import { isRejectionOutdated, type LocalStatus, retryableFailure } from "./local-status.js";
import { locateInstance } from "./migration.js";
import { canFence, isAttributeSet, joinDeadline, observeNode } from "./nodes.js";
import type {
  Cleanup,
  FailureBan,
  Monitor,
  NodeIndex,
  Observation,
  ObservedInstance,
  ObservedNode,
  UncleanCause,
  Unfencing,
} from "./observation.js";

interface ShutdownLock {
  readonly node: ObservedNode;
  /** Milliseconds since the epoch, possibly in the past. Infinity without a `shutdown-lock-limit`. */
  readonly expiresAt: number;
}

export function observe(input: ScheduleInput, settings: Settings): Observation {
  const states = nodeReports(input);
  const reporting = settings.nodes.map((nodeSettings) => {
    const state = states.get(nodeSettings.name);
    return { node: observeNode(input, settings, nodeSettings, state), nodeSettings, state };
  });
  const reported = keepFailures(input, reportedInstances(input, settings, reporting));
  const nodes = escalateFailures(
    input,
    reporting.map(({ node }) => node),
    reported,
  );
  const online = nodes.filter(({ presence }) => presence === "online").map(({ index }) => index);
  const context = { input, settings, nodes, online, cloneBans: cloneWideBans(reported) };
  const instances = reported
    .filter((instance) => !isStoppedOrphan(input, instance))
    .map((instance, index) => observeInstance(context, instance, index));
  return {
    nodes: decideFencing(context, instances),
    instances,
    instancesOf: groupByResource(settings, instances),
    cleanups: reported.flatMap((instance) => findCleanups(context, instance)),
    recheckAt: nextTimeout(context, reported),
  };
}

interface ObserveContext {
  readonly input: ScheduleInput;
  readonly settings: Settings;
  readonly nodes: readonly ObservedNode[];
  readonly online: readonly NodeIndex[];
  readonly cloneBans: ReadonlyMap<ResourceId, FailureBan>;
}

/** Applies `on-fail=fence` and `on-fail=standby`, and distrusts a node that went offline with resources active. */
function escalateFailures(
  input: ScheduleInput,
  nodes: readonly ObservedNode[],
  instances: readonly ReportedInstance[],
): ObservedNode[] {
  const unclean: UncleanCause[] = [];
  const standby: ResourceId[] = [];
  for (const instance of instances) {
    const { historyId: resource, statuses } = instance;
    for (const { report, state, activity } of statuses) {
      const { index, name, presence, maintenance } = report.node;
      // Quorate rule: planned work fences no node, so a resource that it left running waits for its return.
      if (presence === "awaited" || hasLeftCleanly(input, name)) continue;
      if (presence === "offline") {
        if (activity && instance.resource.managed && !maintenance)
          unclean[index] ??= { kind: "active-while-offline", resource };
        continue;
      }
      for (const { record, recovery } of state.failures) {
        if (recovery === "fence") unclean[index] ??= { kind: "failure", resource, operation: record.operation };
        if (recovery === "standby") standby[index] ??= resource;
      }
    }
  }
  return nodes.map((node, index) => ({
    ...node,
    unclean: node.unclean ?? unclean[index],
    standby: node.standby || standby[index] !== undefined,
    standbyOnFail: standby[index],
    available: node.available && !unclean[index] && standby[index] === undefined,
  }));
}

function decideFencing(
  { input, settings, nodes }: ObserveContext,
  instances: readonly ObservedInstance[],
): ObservedNode[] {
  const devices = instances.filter(({ resource, kind }) => resource.providesUnfencing && kind !== "orphan");
  return nodes.map((node) => {
    if (node.unclean) return { ...node, fence: canFence(input, settings, nodes, node) };
    const nodeSettings = settings.nodes[node.index];
    if (!settings.unfencing || node.presence !== "online" || !nodeSettings) return node;
    return { ...node, unfence: observeUnfencing(nodeSettings, devices) };
  });
}

/**
 * Returns the bans that apply to whole anonymous clones, by primitive. The instances of an anonymous clone are
 * identical, so a failure that bans one from every node bans them all.
 */
function cloneWideBans(instances: readonly ReportedInstance[]): ReadonlyMap<ResourceId, FailureBan> {
  const bans = new Map<ResourceId, FailureBan>();
  for (const { kind, resource, statuses } of instances) {
    const ban = kind === "anonymous" && statuses[0]?.penalties?.bans.find(({ everywhere }) => everywhere);
    if (ban) bans.set(resource.id, ban);
  }
  return bans;
}

/** Quorate rule: a deleted resource that its node is probing does not count as stopped, because others may wait for it. */
function isStoppedOrphan({ deletions }: ScheduleInput, { kind, statuses }: ReportedInstance): boolean {
  const isProbing = ({ state, report }: LocalStatus) => state.pending && report.node.presence === "online";
  return kind === "orphan" && !statuses.some((status) => status.activity || (deletions && isProbing(status)));
}

function observeInstance(context: ObserveContext, instance: ReportedInstance, index: number): ObservedInstance {
  const { input, settings, nodes, cloneBans } = context;
  const { kind, resource, number, node, statuses } = instance;
  const { active, migration, danglingSources } = locateInstance(resource, statuses, hasGlobalCallIds(input));
  const { unprobed, probing, monitors } = observeMonitoring(instance, context);
  const failed = statuses.filter(({ penalties }) => penalties);
  const bans = failed.flatMap(({ penalties }) => penalties?.bans ?? []);
  const cloneBan = cloneBans.get(resource.id);
  const lock = findShutdownLock(settings, instance);
  // A node that fails before it has stopped the resource was not shut down cleanly. A later failure leaves the lock.
  const failsWhileActive = active.some(({ node }) => nodes[node]?.unclean);
  return {
    index,
    kind,
    resource,
    historyId:
      statuses.find((each) => each.activity || each.monitors.length > 0)?.report.history?.resource ??
      instance.historyId,
    number,
    node,
    active,
    unprobed,
    probing,
    monitors,
    failCounts: failed.flatMap(({ penalties }) => penalties?.failCount ?? []),
    bans: cloneBan && !bans.includes(cloneBan) ? [...bans, cloneBan] : bans,
    retryable: failed.flatMap((status) => retryableFailure(resource, status) ?? []),
    blocked: active.some(({ failure, node }) => failure?.recovery === "block" && !nodes[node]?.unclean),
    migration,
    danglingSources,
    lockedTo: lock && lock.expiresAt > settings.now && !failsWhileActive ? lock.node.index : undefined,
  };
}

function observeMonitoring({ kind, node, statuses, neverStarted }: ReportedInstance, { online }: ObserveContext) {
  const probed = [...neverStarted];
  const probing: NodeIndex[] = [];
  const monitors: Monitor[] = [];
  for (const { report, state, monitors: armed } of statuses) {
    if (report.node.presence === "offline") continue;
    monitors.push(...armed);
    const isProbing = state.pending?.operation === "monitor";
    if (isProbing) probing.push(report.node.index);
    if (isProbing || state.known) probed.push(report.node.index);
  }
  const unprobed =
    kind === "orphan" ? [] : online.filter((index) => (node ?? index) === index && !probed.includes(index));
  return { unprobed, probing, monitors };
}

function groupByResource({ primitives }: Settings, instances: readonly ObservedInstance[]): Observation["instancesOf"] {
  const groups = new Map<ResourceId, ObservedInstance[]>(primitives.map(({ id }) => [id, []]));
  for (const instance of instances) if (instance.kind !== "orphan") groups.get(instance.resource.id)?.push(instance);
  return groups;
}

function findCleanups({ input, settings, nodes }: ObserveContext, instance: ReportedInstance): readonly Cleanup[] {
  const cleanups: Cleanup[] = [];
  const { historyId: resource, statuses } = instance;
  const obsolete = isStoppedOrphan(input, instance);
  for (const status of statuses) {
    const { report, penalties } = status;
    const { index: node, presence } = report.node;
    if (presence !== "online" || nodes[node]?.unclean) continue;
    if (obsolete) cleanups.push({ node, resource, scope: "history", cause: "orphan" });
    else if (isRejectionOutdated(status))
      cleanups.push({ node, resource, scope: "history", cause: "definition-changed" });
    else if (penalties?.reset) cleanups.push({ node, resource, scope: "failures", cause: penalties.reset });
  }
  const lock = findShutdownLock(settings, instance);
  if (lock && lock.expiresAt <= settings.now && lock.node.presence === "offline")
    cleanups.push({ node: lock.node.index, resource, scope: "history", cause: "lock-expired" });
  return cleanups;
}

function nextTimeout({ input, settings }: ObserveContext, instances: readonly ReportedInstance[]): number | undefined {
  let earliest = Infinity;
  const consider = (time = Infinity) => {
    if (time > settings.now) earliest = Math.min(earliest, time);
  };
  for (const { imported } of nodeReports(input).values()) consider(joinDeadline(settings, imported?.partial));
  for (const instance of instances) {
    consider(findShutdownLock(settings, instance)?.expiresAt);
    for (const { penalties } of instance.statuses) if (penalties) consider(penalties.expiresAt);
  }
  return earliest < Infinity ? earliest : undefined;
}

/**
 * Returns the lock that ties the instance to a node that was shut down cleanly, if any (Pacemaker Explained, "Cluster
 * Options", `shutdown-lock`).
 *
 * An active resource is locked while its node shuts down. A stopped one is locked if its history says so.
 */
function findShutdownLock({ options }: Settings, instance: ReportedInstance): ShutdownLock | undefined {
  if (!options["shutdown-lock"] || instance.kind !== "primitive" || instance.resource.isFenceDevice) return undefined;
  const active = instance.statuses.filter(({ activity }) => activity);
  const holder = (active.length > 0 ? active : instance.statuses).find((status) => lockedSinceSeconds(status) > 0);
  if (!holder || active.length > 1) return undefined;
  const limitMs = options["shutdown-lock-limit"];
  return { node: holder.report.node, expiresAt: limitMs > 0 ? lockedSinceSeconds(holder) * 1000 + limitMs : Infinity };
}

/** Returns when the lock began, in seconds since the epoch, or 0 if this node holds none. */
function lockedSinceSeconds({ activity, report: { node, nodeSettings, history } }: LocalStatus): number {
  if (!activity) return history?.shutdownLock ?? 0;
  return node.presence === "online" ? Number(nodeSettings.attributes.shutdown) || 0 : 0;
}

/**
 * Returns why the node must be unfenced, or undefined if it need not be (Pacemaker Explained, "Unfencing" and "Special
 * node attributes"). `instances` are those of the fence devices that provide unfencing.
 */
function observeUnfencing(node: NodeSettings, instances: readonly ObservedInstance[]): Unfencing | undefined {
  const devices = [...new Set(instances.map(({ resource }) => resource))];
  const all = digestEntries(devices, node, computeDigest);
  const digests = { all: all.join(""), secure: digestEntries(devices, node, publicDigest).join("") };
  if (!isAttributeSet(node.attributes["#node-unfenced"])) return { cause: "never-unfenced", digests };
  // Entries of cloned devices may carry an instance number.
  const recorded = node.attributes["#digests-all"]?.replace(/:\d+:/g, ":");
  const changed = recorded
    ? all.some((entry) => !`,${recorded}`.includes(`,${entry}`))
    : instances.some(({ active }) => active.some((activity) => activity.node === node.index && activity.drift));
  return changed ? { cause: "device-changed", digests } : undefined;
}

function digestEntries(devices: readonly PrimitiveSettings[], node: NodeSettings, digest: (values: Values) => string) {
  return devices.map((device) => `${device.id}:${device.agent.type}:${digest(device.parametersOn(node))},`);
}
