/**
 * Which devices a node has. This is the one answer for the scheduler, the status and `two-node-mode=auto`.
 *
 * Never: the answer depends on a device's health. A fault would then stop resources, or weaken their protection.
 */
import type { Configuration } from "../../cib/configuration.js";
import type { ClusterStatus, NodeStatus } from "../../cib/status.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { joinPublic, type PublicText, publicText } from "../../model/public-text.js";
import { type Cause, cause } from "../../model/trace.js";
import { configuredDevices, type FenceDevice, fenceDevices, runsOnTarget, withProfile } from "./device.js";
import { knownProfiles } from "./profile.js";
import { SBD_PROBLEMS, sbdProblem } from "./sbd.js";
import { selectTarget } from "./target-parameters.js";
import { checkTarget, isDynamic, isMeantFor } from "./targets.js";
import { findTopologyLevels } from "./topology.js";

export interface FencingPlan {
  /** The levels whose devices are all enabled, in the order in which they would be tried. */
  readonly levels: readonly (readonly ResourceId[])[];
  /** The enabled devices that must be asked for their targets. */
  readonly dynamic: readonly ResourceId[];
  /** The node's disabled devices. */
  readonly disabled: readonly ResourceId[];
}

/** `status` only tells which devices are dynamic. It neither adds nor removes one. */
export function fencingPlan(configuration: Configuration, node: NodeName, status?: ClusterStatus): FencingPlan {
  const configured = configuredDevices(configuration);
  const topology = findTopologyLevels(configuration, node)?.map(({ devices }) => devices);
  const own = configured.filter((device) => topology?.flat().includes(device.id) ?? isMeantFor(device, node));
  const disabled = own.filter(({ isDisabled }) => isDisabled).map(({ id }) => id);
  if (topology)
    return { levels: topology.filter((ids) => !ids.some((id) => disabled.includes(id))), dynamic: [], disabled };
  const enabled = own
    .filter(({ isDisabled }) => !isDisabled)
    .map((device) => withProfile(device, status && knownProfiles(status).get(device.agent)));
  return {
    levels: enabled.filter((device) => !isDynamic(device)).map(({ id }) => [id]),
    dynamic: enabled.filter(isDynamic).map(({ id }) => id),
    disabled,
  };
}

export function enabledDevicesOf(configuration: Configuration, node: NodeName): readonly ResourceId[] {
  const { levels, dynamic } = fencingPlan(configuration, node);
  return [...new Set([...levels.flat(), ...dynamic])];
}

export function hasEnabledDevice(configuration: Configuration, node: NodeName): boolean {
  return enabledDevicesOf(configuration, node).length > 0;
}

/** Says why no node has a device, and names the disabled ones. */
export function describeLackOfDevices(configuration: Configuration): {
  readonly text: PublicText;
  readonly disabled: readonly ResourceId[];
} {
  const all = configuredDevices(configuration);
  const disabled = all.filter(({ isDisabled }) => isDisabled).map(({ id }) => id);
  if (all.length === 0) return { text: publicText`no fence device is configured`, disabled };
  if (disabled.length === 0) return { text: publicText`no fence device lists a node of this cluster`, disabled };
  return { text: describeDisabled(disabled), disabled };
}

export function describeDisabled(ids: readonly ResourceId[]): PublicText {
  const list = joinPublic(ids, ", ");
  return ids.length === 1
    ? publicText`fence device ${list} is disabled`
    : publicText`fence devices ${list} are disabled`;
}

/** Why an enabled device of a node cannot fence that node when it is lost. Each text is about the node. */
export const DEVICE_PROBLEMS = {
  ...SBD_PROBLEMS,
  "ambiguous-target": "the fence device always switches one machine, which may be that of another node",
  "no-host-list": "the fence device has no pcmk_host_list, and cannot list its targets",
  "runs-on-target": "the fence device works only on the node itself",
} as const;
export type DeviceProblem = keyof typeof DEVICE_PROBLEMS;

/** Returns the first problem of each of the node's enabled devices that has one. */
export function deviceProblems(
  configuration: Configuration,
  status: ClusterStatus,
  node: NodeName,
): ReadonlyMap<ResourceId, DeviceProblem> {
  const hasTopology = findTopologyLevels(configuration, node) !== undefined;
  const problemOf = (device: FenceDevice): DeviceProblem | undefined => {
    if (!hasTopology && !isMeantFor(device, node)) return undefined;
    const problem = targetProblem(device, node, status.nodes[node]);
    return problem ?? (!hasTopology && checkTarget(device, node).kind === "no" ? "no-host-list" : undefined);
  };
  return new Map(
    fenceDevices(configuration, status).flatMap((device) => {
      const problem = problemOf(device);
      return problem ? [[device.id, problem]] : [];
    }),
  );
}

function targetProblem(device: FenceDevice, node: NodeName, status: NodeStatus | undefined): DeviceProblem | undefined {
  if (selectTarget(device, node).kind === "ambiguous") return "ambiguous-target";
  return runsOnTarget(device, "reboot") ? "runs-on-target" : sbdProblem(device, status);
}

export function deviceProblemCause(device: ResourceId, node: NodeName, problem: DeviceProblem): Cause {
  return cause(problem, [device, node], `${device} cannot fence ${node}: ${DEVICE_PROBLEMS[problem]}`);
}
