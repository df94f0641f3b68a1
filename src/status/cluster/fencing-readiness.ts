/**
 * Assesses whether fencing can be expected to work: disabled, without a working device, never tested, or last tested
 * some time ago.
 *
 * Passwords, cabling and firmware change, so a successful test expires. The node with the oldest test determines the
 * result for the cluster. A node with an armed watchdog needs no test. Disabling fencing is safe if addresses are
 * leased (core/cluster/lease) and all other resources are declared safe to run on two nodes.
 */

import { isStateless } from "../../core/cib/agent-traits.js";
import {
  alternativeToDevice,
  describeUnprotectedPair,
  describeWaitForDevice,
  listIds,
} from "../../core/cib/validation/fencing.js";
import { whyFencingFails } from "../../core/health/forecast/fence-devices.js";
import { formatRoundedDuration } from "../../core/model/duration.js";
import { type NodeName, type ResourceId, sortedKeys } from "../../core/model/names.js";
import { shellQuote } from "../../core/model/shell.js";
import { fenceDevices } from "../../core/resources/fencing/device.js";
import { lastPassedTest, unprovenTargets } from "../../core/resources/fencing/passed-tests.js";
import { describeDisabled, describeLackOfDevices, fencingPlan } from "../../core/resources/fencing/plan.js";
import { findFailedQuery, findFailedTest } from "../../core/resources/fencing/summary.js";
import type { ClusterView } from "../../core/resources/scheduler/current.js";
import {
  allowsFailover,
  describeGap,
  nodeFencing,
  type Protection,
  type ProtectionScope,
  pairRemedies,
  protectionOf,
  survivesFencingIfPaused,
  usableDevices,
} from "../../core/resources/scheduler/protection.js";
import { needsFencing, type PrimitiveSettings } from "../../core/resources/scheduler/resolve/settings.js";
import { awaitedNodes, type StatusModel } from "../model.js";

export interface FencingReadiness {
  /** `warning`: fencing might not work. `bad`: it cannot work. */
  readonly style: "good" | "warning" | "bad";
  readonly text: string;
}

const DAY_MS = 86_400_000;
const MAX_TEST_AGE_MS = 180 * DAY_MS;

/** Assesses the whole cluster. Returns undefined if every node has a watchdog. */
export function assessClusterFencing(model: StatusModel): FencingReadiness | undefined {
  const { state, view } = model;
  if (awaitedNodes(state).length > 0) return undefined;
  if (!view.settings.options["stonith-enabled"]) {
    const isSafe = protectsAny("lease", view) && !protectsAny("nothing", view);
    return isSafe
      ? { style: "good", text: "off (not needed: addresses are leased)" }
      : { style: "bad", text: "off (unsafe)" };
  }
  if (view.resources.length === 0)
    return view.settings.hasFenceDevice
      ? undefined
      : { style: "good", text: "no device (addresses and proxies need none; add one before services that write data)" };
  if (!view.settings.hasFenceDevice) return assessWithoutDevice(view);
  const nodes = sortedKeys(state.membership.nodes);
  const gaps = describeGaps(nodes, model);
  const risks = [describePauseRisk(nodes, view) ?? [], describeUnreadAgents(model)].flat().join("; ");
  const readiness: FencingReadiness | undefined = gaps ? { style: "bad", text: gaps } : assessTests(nodes, model);
  if (!risks) return readiness;
  if (!readiness || readiness.style === "good") return { style: "warning", text: risks };
  return { style: readiness.style, text: `${readiness.text}; ${risks}` };
}

/** Names the agents whose metadata an online node cannot read. */
function describeUnreadAgents({ state, view }: StatusModel): string[] {
  const used = fenceDevices(view.input.configuration).map(({ agent }) => agent);
  const unread = view.nodes.flatMap(({ name, online }) =>
    (state.status.nodes[name]?.conditions?.machine?.fenceAgents ?? []).flatMap(({ agent, problem }) =>
      online && problem !== undefined && used.includes(agent) ? { name, text: `${agent} (${problem})` } : [],
    ),
  );
  return [...Map.groupBy(unread, ({ text }) => text)].map(
    ([text, group]) => `${group.map(({ name }) => name).join(" ")} cannot read the metadata of ${text}`,
  );
}

function assessWithoutDevice(view: ClusterView): FencingReadiness {
  const { primitives, runsWithoutDevice } = view.settings;
  const waitsForDevice = (each: PrimitiveSettings) =>
    !each.isFenceDevice && (needsFencing(each) || !(runsWithoutDevice || isStateless(each.agent)));
  const waiting = primitives.filter(waitsForDevice);
  const [first] = waiting;
  const { text: lack, disabled } = describeLackOfDevices(view.input.configuration);
  if (primitives.some(({ isFenceDevice }) => isFenceDevice)) {
    const effect = first ? `, so ${listIds(waiting)} cannot start or fail over` : "";
    const remedy = disabled.length > 0 ? enableHint(disabled) : " (correct pcmk_host_list or pcmk_host_map)";
    return { style: first ? "bad" : "warning", text: `${lack}${effect}${remedy}` };
  }
  if (!first) {
    const reason = protectsAny("lease", view) ? "addresses are leased" : "no resource requires it";
    return { style: "good", text: `no device (not needed: ${reason})` };
  }
  const [remedies] = waiting.flatMap((each) => pairRemedies(view, each) ?? []);
  if (remedies && waiting.every((each) => pairRemedies(view, each)))
    return { style: "bad", text: describeUnprotectedPair(waiting, remedies) };
  const text = describeWaitForDevice(
    waiting,
    remedies ? `or ${remedies}` : alternativeToDevice(view.input.configuration, first),
  );
  return { style: "bad", text };
}

/** Names the virtual machines that only a watchdog or SBD fences, with the remedy. Undefined if there are none. */
export function describePauseRisk(nodes: readonly NodeName[], scope: ProtectionScope): string | undefined {
  const names = nodes.filter((node) => survivesFencingIfPaused(scope, node));
  if (names.length === 0) return undefined;
  return (
    `${names.join(" ")} ${names.length === 1 ? "is a virtual machine" : "are virtual machines"}, ` +
    "which a watchdog or SBD cannot reset while paused (add a fence device for the hypervisor)"
  );
}

function assessTests(nodes: readonly NodeName[], model: StatusModel): FencingReadiness | undefined {
  const { state, view, now } = model;
  const { configuration } = view.input;
  const nodesWithDevice = nodes.filter((node) => nodeFencing(view, node).kind !== "watchdog");
  const tests = nodesWithDevice.map((node) => ({
    node,
    time: lastPassedTest(configuration, state.status, node)?.time,
  }));
  const untested = tests.flatMap(({ node, time }) => (time === undefined ? [node] : []));
  if (untested.length > 0) {
    const changed = untested.flatMap((node) =>
      unprovenTargets(configuration, state.status, node).map(
        ({ device, name }) => `; first check the ${name} of ${device}, which versions before 0.3.0 ignored`,
      ),
    );
    const text = `never tested on ${untested.join(" ")} (${adviseTest(untested, model)})${changed.join("")}`;
    return { style: "warning", text };
  }
  const oldest = tests.sort((a, b) => (a.time ?? 0) - (b.time ?? 0))[0];
  if (oldest?.time === undefined) return undefined;
  const ageMs = now - oldest.time;
  const text = `tested ${formatRoundedDuration(ageMs)} ago`;
  if (ageMs < MAX_TEST_AGE_MS) return { style: "good", text };
  return { style: "warning", text: `${text} on ${oldest.node} (${adviseTest([oldest.node], model)})` };
}

/** Returns whether a primitive has this kind of protection on at least one node. */
function protectsAny(kind: Protection["kind"], view: ClusterView): boolean {
  return view.settings.primitives.some((resource) =>
    view.nodes.some(({ name }) => protectionOf(view, resource, name).kind === kind),
  );
}

/** Names the nodes that cannot be fenced, with the reason. Empty if there are none. */
function describeGaps(nodes: readonly NodeName[], model: StatusModel): string {
  const { view } = model;
  const gaps = nodes.flatMap((node) => {
    const fencing = nodeFencing(view, node);
    return fencing.kind === "nothing" && !allowsFailover(fencing) ? { node, cause: fencing.cause } : [];
  });
  const texts = [...Map.groupBy(gaps, ({ cause }) => cause)].map(([cause, group]) => {
    const names = group.map(({ node }) => node).join(" ");
    if (cause === "device-disabled") {
      const ids = [...new Set(group.flatMap(({ node }) => fencingPlan(view.input.configuration, node).disabled))];
      return `${names} cannot be fenced, because ${describeDisabled(ids)}${enableHint(ids)}`;
    }
    return cause === "no-device" ? `no device for ${names}` : `${names} cannot be fenced (${describeGap(cause)})`;
  });
  const failures = [...Map.groupBy(nodes, (node) => whyFencingFails(view, node))].flatMap(([problem, names]) =>
    problem ? `${names.join(" ")} cannot be fenced (${problem}${adviseNewTest(names, model)})` : [],
  );
  return [...texts, ...failures].join("; ");
}

/** Names the command that repeats a failed test of the nodes' devices. Empty if no test has failed. */
function adviseNewTest(nodes: readonly NodeName[], model: StatusModel): string {
  const { input } = model.view;
  const devicesOf = (node: NodeName) => usableDevices(input, node).devices;
  const [test] = nodes.flatMap((node) => devicesOf(node).flatMap((id) => findFailedTest(input.status, id, node) ?? []));
  if (test) return `; after the repair, ${adviseTest([test.target], model)}`;
  const silent = nodes.filter((node) => devicesOf(node).some((id) => findFailedQuery(input.status, id)));
  return silent.length > 0 ? `; after the repair, ${adviseTest(silent, model)} --ask-only` : "";
}

/** Assesses one node. Returns undefined if fencing is disabled or the cluster has no fence device. */
export function assessNodeFencing(node: NodeName, { state, view, now }: StatusModel): FencingReadiness | undefined {
  if (!view.settings.options["stonith-enabled"] || !view.settings.hasFenceDevice) return undefined;
  const fencing = nodeFencing(view, node);
  if (fencing.kind === "nothing" && !allowsFailover(fencing))
    return { style: "bad", text: fencing.cause === "no-device" ? "no fence device" : describeGap(fencing.cause) };
  const problem = whyFencingFails(view, node);
  if (problem) return { style: "bad", text: problem };
  if (survivesFencingIfPaused(view, node)) return { style: "warning", text: "cannot be fenced while paused" };
  if (fencing.kind === "watchdog") return { style: "good", text: "watchdog armed" };
  const lastTest = lastPassedTest(view.input.configuration, state.status, node);
  if (!lastTest) return { style: "warning", text: "never tested" };
  const ageMs = now - lastTest.time;
  return { style: ageMs < MAX_TEST_AGE_MS ? "good" : "warning", text: `tested ${formatRoundedDuration(ageMs)} ago` };
}

/** Names the command that tests one of the nodes. The target must be online, and another node must run the command. */
function adviseTest(nodes: readonly NodeName[], { state, view }: StatusModel): string {
  const online = view.nodes.filter((node) => node.online).map(({ name }) => name);
  const candidates = [...nodes.filter((node) => online.includes(node)), ...nodes];
  const target = candidates.find((node) => node !== state.self && online.includes(node)) ?? candidates[0] ?? "NODE";
  const runner = online.find((node) => node !== target) ?? "another node";
  const place = target === state.self ? `on ${runner}, ` : "";
  const time = online.includes(target) ? "" : `when ${target} is online, `;
  return `${time}${place}run: crm fence test ${shellQuote(target)}`;
}

function enableHint([device = "DEVICE"]: readonly ResourceId[]): string {
  return ` (check that it controls the right machine, and run: crm resource start ${shellQuote(device)})`;
}
