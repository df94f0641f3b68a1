/**
 * Fence devices: the `stonith:` resources of a configuration, and their per-action parameters.
 *
 * Rules: pacemaker-fenced(7), `pcmk_ACTION_action`, `_timeout`, `_retries`, `pcmk_action_limit`, `pcmk_host_argument`.
 */

import { type Configuration, childResources, type Resource, type Values } from "../cib/configuration.js";
import type { OperationSpec } from "../cib/operations/operation-spec.js";
import { effectiveValues, primitiveValues } from "../cib/options/attribute-sets.js";
import { readOption } from "../cib/options/option.js";
import { clusterProperty, FENCE_DEVICE_PARAMS, RESOURCE_META } from "../cib/options/registry.js";
import type { Millis } from "../model/duration.js";
import type { NodeName, ResourceId } from "../model/names.js";
import type { FenceAgentSpec } from "./agent-call.js";
import { deviceDelay } from "./delay.js";

export interface FenceDevice {
  readonly id: ResourceId;
  readonly agent: string;
  readonly params: Values;
  /** The device supports unfencing (meta attribute `provides=unfencing`). */
  readonly unfences: boolean;
}

export type DeviceAction = "reboot" | "off" | "on" | "list" | "status" | "monitor";

/**
 * Returns the devices that are not disabled by `target-role: Stopped`, in configuration order. A device in a group or
 * clone is one device, and inherits the options of its parents.
 */
export function fenceDevices(configuration: Configuration): readonly FenceDevice[] {
  return configuration.resources.flatMap((resource) => devicesIn(resource, configuration, { params: {}, meta: {} }));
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
  if (readOption(RESOURCE_META, meta, "target-role") === "Stopped") return [];
  const unfences = readOption(RESOURCE_META, meta, "provides") === "unfencing";
  return [{ id: resource.id, agent: resource.agent.type, params, unfences }];
}

/** Builds the invocation of a device's fence agent. `target` is omitted for `list` and `monitor`. */
export function buildAgentSpec(
  device: FenceDevice,
  action: DeviceAction,
  configuration: Configuration,
  target?: { readonly node: NodeName; readonly port: string },
): FenceAgentSpec {
  return {
    device: device.id,
    agent: device.agent,
    action: agentAction(device.params, action),
    timeoutMs: actionTimeout(device.params, action) ?? stonithTimeout(configuration),
    params: { ...targetParams(device.params, target), ...agentParams(device.params), ...nodeNameParam(target?.node) },
  };
}

/** Builds the invocation for a monitor operation on a device. `timeoutMs` covers all tries together. */
export function buildMonitorSpec(spec: OperationSpec): { readonly run: FenceAgentSpec; readonly tries: number } {
  const { resource: device, agent, params } = spec;
  const timeoutMs = actionTimeout(params, "monitor") ?? spec.timeoutMs;
  const action = agentAction(params, "monitor");
  return {
    run: { device, agent: agent.type, action, timeoutMs, params: agentParams(params) },
    tries: actionTries(params, "monitor"),
  };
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

/** Returns true if the device maps `reboot` to its `off` action. The fencer then does not power the node on again. */
export function rebootsAsOff(device: FenceDevice): boolean {
  return agentAction(device.params, "reboot") === agentAction(device.params, "off");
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

function agentAction(params: Values, action: DeviceAction): string {
  return readOption(FENCE_DEVICE_PARAMS, params, `pcmk_${action}_action`);
}

function actionTimeout(params: Values, action: DeviceAction): Millis | undefined {
  return readOption(FENCE_DEVICE_PARAMS, params, `pcmk_${action}_timeout`);
}

function actionTries(params: Values, action: DeviceAction): number {
  return readOption(FENCE_DEVICE_PARAMS, params, `pcmk_${action}_retries`);
}

/**
 * Returns the parameters that name the target: both `plug` and the older `port`, or the one that `pcmk_host_argument`
 * specifies.
 */
function targetParams({ pcmk_host_argument: argument }: Values, target: { readonly port: string } | undefined): Values {
  if (!target || argument === "none") return {};
  return argument === undefined ? { port: target.port, plug: target.port } : { [argument]: target.port };
}

/** Returns the device's parameters, without those that only the cluster interprets. */
function agentParams(params: Values): Values {
  return Object.fromEntries(Object.entries(params).filter(([name]) => !isClusterParam(name)));
}

function isClusterParam(name: string): boolean {
  return name.startsWith("pcmk_") || name.startsWith("CRM_meta_") || name === "OCF_CHECK_LEVEL";
}

function nodeNameParam(nodename: NodeName | undefined): Values {
  return nodename === undefined ? {} : { nodename };
}
