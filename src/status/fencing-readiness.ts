/**
 * Assesses whether fencing can be expected to work: disabled, without a device, never tested, or last tested some time
 * ago.
 *
 * Passwords, cabling and firmware change, so a successful test expires. The node with the oldest test determines the
 * result for the cluster. A node with an armed watchdog needs no test. Disabling fencing is safe if addresses are
 * leased (core/lease) and all other resources are declared safe to run on two nodes.
 */

import { describeWaitForDevice } from "../core/cib/validation/fencing.js";
import { fencingPlan, lastConfirmedFencing } from "../core/fencing/summary.js";
import { formatRoundedDuration } from "../core/model/duration.js";
import { type NodeName, sortedKeys } from "../core/model/names.js";
import type { ClusterState } from "../core/protocol/client-api.js";
import { needsFencing, type PrimitiveSettings, type Settings } from "../core/scheduler/resolve/settings.js";
import { hasArmedWatchdog } from "./membership.js";
import type { StatusModel } from "./model.js";
import { usesAvailabilityMode } from "./two-node.js";

export interface FencingReadiness {
  /** `warning`: fencing might not work. `bad`: it cannot work. */
  readonly style: "good" | "warning" | "bad";
  readonly text: string;
}

const DAY_MS = 86_400_000;
const MAX_TEST_AGE_MS = 180 * DAY_MS;

export const NO_DEVICE_MESSAGE =
  "no device (resources cannot be started or recovered); " +
  "add one: crm configure primitive fence-NODE stonith:AGENT params ...";

/** Assesses the whole cluster. Returns undefined if there are no resources or if every node has a watchdog. */
export function assessClusterFencing(model: StatusModel): FencingReadiness | undefined {
  const { state, view, now } = model;
  if (!view.settings.options["stonith-enabled"]) {
    return isSafeWithoutFencing(view.settings)
      ? { style: "good", text: "off (not needed: addresses are leased)" }
      : { style: "bad", text: "off (unsafe)" };
  }
  if (view.resources.length === 0) return undefined;
  if (view.settings.leasesReplaceFencing) {
    const waiting = view.settings.primitives.filter(needsFencing).map(({ id }) => id);
    const reason = usesAvailabilityMode(model) ? "no resource requires it" : "addresses are leased";
    return waiting.length === 0
      ? { style: "good", text: `no device (not needed: ${reason})` }
      : { style: "bad", text: describeWaitForDevice(waiting) };
  }
  if (!view.settings.hasFenceDevice) return { style: "bad", text: NO_DEVICE_MESSAGE };
  const nodesWithoutWatchdog = sortedKeys(state.membership.nodes).filter((node) => !hasArmedWatchdog(node, state));
  const withoutDevice = nodesWithoutWatchdog.filter((node) => !hasDevice(node, state));
  if (withoutDevice.length > 0) return { style: "bad", text: `no device for ${withoutDevice.join(" ")}` };
  const tests = nodesWithoutWatchdog.map((node) => ({
    node,
    time: lastConfirmedFencing(state.status.fencing, node)?.time,
  }));
  const untested = tests.flatMap(({ node, time }) => (time === undefined ? [node] : []));
  if (untested.length > 0)
    return { style: "warning", text: `never tested on ${untested.join(" ")}${testHint(untested)}` };
  const oldest = tests.sort((a, b) => (a.time ?? 0) - (b.time ?? 0))[0];
  if (oldest?.time === undefined) return undefined;
  const ageMs = now - oldest.time;
  if (ageMs < MAX_TEST_AGE_MS) return { style: "good", text: `tested ${formatRoundedDuration(ageMs)} ago` };
  return {
    style: "warning",
    text: `tested ${formatRoundedDuration(ageMs)} ago on ${oldest.node}${testHint([oldest.node])}`,
  };
}

function isSafeWithoutFencing({ primitives }: Settings): boolean {
  const isLeased = ({ requires }: PrimitiveSettings) => requires === "lease";
  const mayRunOnTwoNodes = ({ meta }: PrimitiveSettings) =>
    ["quorum", "nothing"].includes(meta.requires?.toLowerCase() ?? "");
  return (
    primitives.some(isLeased) && primitives.every((primitive) => isLeased(primitive) || mayRunOnTwoNodes(primitive))
  );
}

/** Assesses one node. Returns undefined if fencing is disabled or the cluster has no fence device. */
export function assessNodeFencing(node: NodeName, { state, view, now }: StatusModel): FencingReadiness | undefined {
  if (!view.settings.options["stonith-enabled"] || !view.settings.hasFenceDevice) return undefined;
  if (hasArmedWatchdog(node, state)) return { style: "good", text: "watchdog armed" };
  if (!hasDevice(node, state)) return { style: "bad", text: "no fence device" };
  const lastTest = lastConfirmedFencing(state.status.fencing, node);
  if (!lastTest) return { style: "warning", text: "fencing never tested" };
  const ageMs = now - lastTest.time;
  return {
    style: ageMs < MAX_TEST_AGE_MS ? "good" : "warning",
    text: `fencing tested ${formatRoundedDuration(ageMs)} ago`,
  };
}

function testHint([node]: readonly NodeName[]): string {
  return ` (run: crm fence test ${node})`;
}

function hasDevice(node: NodeName, { revision }: ClusterState): boolean {
  const { levels, dynamic } = fencingPlan(revision.configuration, node);
  return levels.length + dynamic.length > 0;
}
