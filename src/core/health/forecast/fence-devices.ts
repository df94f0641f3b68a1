/**
 * Predicts whether the fence devices of a node would work, from the results of their starts, monitors and tests.
 *
 * Never: this affects fencing itself, which tries every enabled device, or the protection of a resource.
 */

import { readRetryCount } from "../../cib/operations/failure-attributes.js";
import { isFailedOperation } from "../../cib/operations/operation-result.js";
import { newestRecord } from "../../cib/operations/retried-failures.js";
import { NEW_NODE_STATUS, type OperationRecord } from "../../cib/status.js";
import { at } from "../../model/collections.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { describeDisabled, fencingPlan } from "../../resources/fencing/plan.js";
import { findFailedQuery, findFailedTest } from "../../resources/fencing/summary.js";
import { WATCHDOG } from "../../resources/fencing/watchdog.js";
import type { ClusterView } from "../../resources/scheduler/current.js";
import type { ObservedInstance, ObservedNode } from "../../resources/scheduler/observe/observation.js";
import { nodeFencing, usableDevices, watchdogFencing } from "../../resources/scheduler/protection.js";

/**
 * Returns why the node's devices would not fence it, such as "fence device bmc has failed". Undefined if one level or the
 * watchdog is expected to work, or if the node has no device. `observed` has the results of the devices.
 */
export function whyFencingFails(view: ClusterView, target: NodeName, observed = view): string | undefined {
  if (nodeFencing(view, target).kind !== "fence-device") return undefined;
  if (watchdogFencing(view.input, target).kind === "watchdog") return undefined;
  const problemOf = (id: ResourceId) => {
    if (id === WATCHDOG) return "the watchdog is not usable";
    if (hasFailed(observed, id, target)) return `fence device ${id} has failed`;
    if (findFailedQuery(observed.input.status, id)) return `fence device ${id} did not respond to a test`;
    const test = findFailedTest(observed.input.status, id, target);
    return test && `fence device ${id} has failed to fence ${test.target}`;
  };
  const problems = usableDevices(view.input, target).levels.map((level) => level.map(problemOf).find(Boolean));
  if (problems.includes(undefined)) return undefined;
  const { disabled } = fencingPlan(view.input.configuration, target);
  return [...new Set(problems), ...(disabled.length > 0 ? [describeDisabled(disabled)] : [])].join(", and ");
}

/** Returns whether each way to fence the node needs a device that is not known to work, as after a boot or a cleanup. */
export function isFencingUntested(view: ClusterView, target: NodeName): boolean {
  if (view.input.status.imported || watchdogFencing(view.input, target).kind === "watchdog") return false;
  const isProven = (id: ResourceId) => isRunningWell(view, id) && !hasFailed(view, id, target);
  return !usableDevices(view.input, target).levels.some((level) => level.every(isProven));
}

/** Returns whether the device has started on an online node. A refresh erases that result, and only a monitor brings a new one. */
function isRunningWell(view: ClusterView, id: ResourceId): boolean {
  return (view.observation.instancesOf.get(id) ?? []).some((instance) =>
    instance.active.some(({ node: index, pending }) => {
      const node = at(view.observation.nodes, index);
      const forecast = forecastOn(view, instance, node);
      const isMonitored = instance.resource.recurring.length > 0;
      return (
        node.presence === "online" && (forecast === "works" || (forecast === "unknown" && !isMonitored && !pending))
      );
    }),
  );
}

/**
 * Returns whether failures show that the device cannot fence `target`. A device that has failed counts as broken until
 * it runs again. A node never fences itself, so the others must reach it.
 */
function hasFailed(view: ClusterView, id: ResourceId, target: NodeName): boolean {
  const instances = view.observation.instancesOf.get(id) ?? [];
  const online = view.observation.nodes.filter(({ presence }) => presence === "online");
  const nodesWhere = (verdict: DeviceForecast) =>
    online.filter((node) => instances.some((instance) => forecastOn(view, instance, node) === verdict));
  const failing = nodesWhere("fails");
  if (failing.length === 0) return false;
  const working = nodesWhere("works");
  if (working.length === 0) return true;
  if (working.some(({ name }) => name !== target)) return false;
  // If a later retry on the target has succeeded, the device was down for all nodes and has recovered.
  const lastRetry = readRetryCount(view.input.status.nodes[target]?.attributes ?? {}, id).time;
  const laterFailures = instances
    .flatMap(({ failCounts }) => failCounts)
    .filter(({ lastFailure }) => lastFailure > lastRetry);
  const isCutOff = (peer: ObservedNode) =>
    failing.includes(peer) && laterFailures.some(({ node }) => node === peer.index);
  return online.filter(({ name }) => name !== target).every(isCutOff);
}

type DeviceForecast = "works" | "fails" | "unknown";

function forecastOn({ input }: ClusterView, instance: ObservedInstance, { name, index }: ObservedNode): DeviceForecast {
  const result = newestRecord(input.status.nodes[name] ?? NEW_NODE_STATUS, instance.historyId, hasContactedDevice);
  // A ban outlives the records when the daemon restarts.
  if (!result) return instance.bans.some(({ node }) => node === index) ? "fails" : "unknown";
  if (isFailedOperation(result)) return "fails";
  return instance.active.some(({ node }) => node === index) ? "works" : "unknown";
}

/**
 * Returns whether the operation's result shows if the fence device works. A probe and a stop succeed whatever the state
 * of the device.
 */
function hasContactedDevice({ operation, interval, outcome, expectedRc }: OperationRecord): boolean {
  return outcome !== "pending" && expectedRc === OcfRc.ok && (operation === "start" || interval > 0);
}
