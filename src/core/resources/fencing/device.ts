/**
 * Fence devices: the `stonith:` resources of a configuration, and their per-action parameters.
 *
 * Rules: pacemaker-fenced(7), `pcmk_ACTION_action`, `_timeout`, `_retries`, `pcmk_action_limit`, `pcmk_host_argument`.
 */

import { type Configuration, childResources, type Resource, type Values } from "../../cib/configuration.js";
import type { FenceAgentProfile } from "../../cib/health/fence-agents.js";
import { effectiveValues, primitiveValues } from "../../cib/options/attribute-sets.js";
import { readOption } from "../../cib/options/option.js";
import { clusterProperty, FENCE_DEVICE_PARAMS, RESOURCE_META } from "../../cib/options/registry.js";
import type { ClusterStatus } from "../../cib/status.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { memoize } from "../../model/records.js";
import { deviceDelay } from "./delay.js";
import { hasProfile, knownProfiles } from "./profile.js";
import { isSbdDevice } from "./sbd.js";

export interface FenceDevice {
  readonly id: ResourceId;
  readonly agent: string;
  readonly params: Values;
  /** The device has `target-role=Stopped`, and is never used. */
  readonly isDisabled?: boolean;
  /** The device has `provides=unfencing`, or its agent declares that a node needs unfencing. */
  readonly unfences: boolean;
  /** Absent if no node has read the agent's metadata. */
  readonly profile?: FenceAgentProfile | undefined;
  /** Present if the fencing topology has the device for this node alone. */
  readonly topologyNode?: NodeName | undefined;
}

export type DeviceAction = "reboot" | "off" | "on" | "list" | "status" | "monitor";

/**
 * Returns all devices, in configuration order. A device in a group or clone is one device, and inherits the options of
 * its parents.
 */
export const configuredDevices = memoize((configuration: Configuration): readonly FenceDevice[] =>
  configuration.resources.flatMap((resource) => devicesIn(resource, configuration, { params: {}, meta: {} })),
);

/** Returns the enabled devices. With `status`, they have their profiles. */
export function fenceDevices(configuration: Configuration, status?: ClusterStatus): readonly FenceDevice[] {
  return configuredDevices(configuration)
    .filter(({ isDisabled }) => !isDisabled)
    .map((device) => withProfile(device, status && knownProfiles(status).get(device.agent)));
}

export function withProfile(device: FenceDevice, profile: FenceAgentProfile | undefined): FenceDevice {
  return profile ? { ...device, profile, unfences: device.unfences || profile.unfences } : device;
}

function devicesIn(
  resource: Resource,
  configuration: Configuration,
  inherited: { readonly params: Values; readonly meta: Values },
): readonly FenceDevice[] {
  if (resource.kind === "primitive" && resource.agent.class !== "stonith") return [];
  const own =
    resource.kind === "primitive"
      ? primitiveValues(resource, configuration)
      : {
          params: effectiveValues(resource.params),
          meta: effectiveValues(resource.meta),
        };
  const params = { ...inherited.params, ...own.params };
  const meta = { ...inherited.meta, ...own.meta };
  if (resource.kind !== "primitive")
    return childResources(resource).flatMap((child) => devicesIn(child, configuration, { params, meta }));
  const isDisabled = readOption(RESOURCE_META, meta, "target-role") === "Stopped";
  const unfences = readOption(RESOURCE_META, meta, "provides") === "unfencing";
  const levels = configuration.fencingTopology.filter(({ devices }) => devices.includes(resource.id));
  const topologyNode = levels.every(({ target }) => target === levels[0]?.target) ? levels[0]?.target : undefined;
  const device = { id: resource.id, agent: resource.agent.type, params, unfences };
  return [{ ...device, ...(isDisabled && { isDisabled }), ...(topologyNode && { topologyNode }) }];
}

/** Returns whether the action can be asked for. That is assumed without metadata, and if the device renames the action. */
export function hasAction({ params, profile }: Pick<FenceDevice, "params" | "profile">, action: DeviceAction): boolean {
  return !profile || profile.actions.includes(action) || Object.hasOwn(params, `pcmk_${action}_action`);
}

/** Returns whether the target must run the action itself. A node always unfences itself, to register with its storage. */
export function runsOnTarget(device: FenceDevice, action: DeviceAction): boolean {
  if (action === "on" && device.unfences) return true;
  return device.profile?.onTarget.includes(agentAction(device, action)) ?? false;
}

/** Returns whether the device only cuts a node off from its storage or network, and leaves it running. */
export function leavesRunning({ unfences, profile }: FenceDevice): boolean {
  return unfences && profile !== undefined && !profile.actions.includes("reboot");
}

/** Returns whether the device's `status` tells if a machine has power. For storage it tells something else. */
export function reportsPower(device: FenceDevice): boolean {
  return hasProfile(device.agent) && hasAction(device, "status") && !device.unfences && !isSbdDevice(device);
}

/** Returns the number of times an action is tried before the fencer moves on to the next device. */
export function maxTries(device: FenceDevice, action: DeviceAction): number {
  return actionTries(device.params, action);
}

/**
 * Returns the number of actions that the device may run concurrently. Unlike in Pacemaker, the default is unlimited: if
 * two nodes fail together, a hang on the first must not delay the second. Devices that allow one session must set the
 * limit.
 */
export function actionLimit(device: FenceDevice): number {
  const limit = readOption(FENCE_DEVICE_PARAMS, device.params, "pcmk_action_limit");
  return limit >= 1 ? limit : Number.POSITIVE_INFINITY;
}

/** Returns true if `reboot` becomes the device's `off` action. The fencer then does not power the node on again. */
export function rebootsAsOff(device: FenceDevice): boolean {
  return agentAction(device, "reboot") === agentAction(device, "off");
}

/** Returns the longest time that one try of the device takes to fence `target`, including its delay. */
export function longestFencingMs(device: FenceDevice, configuration: Configuration, target: NodeName): Millis {
  const timeoutOf = (action: DeviceAction) => actionTimeout(device.params, action) ?? stonithTimeout(configuration);
  return deviceDelay(device.params, target, 1) + Math.max(timeoutOf("reboot"), timeoutOf("off"));
}

/** Returns the `stonith-timeout` cluster property: the default timeout of a fencing action. */
export function stonithTimeout(configuration: Configuration): Millis {
  return clusterProperty(configuration, "stonith-timeout");
}

export function agentAction(device: Pick<FenceDevice, "params" | "profile">, action: DeviceAction): string {
  const isRemapped = action === "reboot" && !hasAction(device, "reboot") && hasAction(device, "off");
  return readOption(FENCE_DEVICE_PARAMS, device.params, `pcmk_${isRemapped ? "off" : action}_action`);
}

export function actionTimeout(params: Values, action: DeviceAction): Millis | undefined {
  return readOption(FENCE_DEVICE_PARAMS, params, `pcmk_${action}_timeout`);
}

export function actionTries(params: Values, action: DeviceAction): number {
  return readOption(FENCE_DEVICE_PARAMS, params, `pcmk_${action}_retries`);
}
