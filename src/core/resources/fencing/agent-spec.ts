/** Builds the calls of a device's fence agent. docs/reference/fence-agents.md has the rules. */
import type { Configuration, Values } from "../../cib/configuration.js";
import type { FenceAgentProfile } from "../../cib/health/fence-agents.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import type { FenceAgentSpec } from "./agent-call.js";
import { liftedLimits } from "./agent-limits.js";
import {
  actionTimeout,
  actionTries,
  agentAction,
  type DeviceAction,
  type FenceDevice,
  stonithTimeout,
} from "./device.js";
import { withTarget } from "./target-parameters.js";

/** Builds the invocation of a device's fence agent. `node` is omitted for `list` and `monitor`. */
export function buildAgentSpec(
  device: FenceDevice,
  action: DeviceAction,
  configuration: Configuration,
  node?: NodeName,
): FenceAgentSpec {
  const { id, agent, params, profile } = device;
  const timeoutMs = actionTimeout(params, action) ?? stonithTimeout(configuration);
  return {
    device: id,
    agent,
    action: agentAction(device, action),
    timeoutMs,
    params: agentParams(node === undefined ? params : withTarget(device, node), profile, timeoutMs),
  };
}

/** Builds the invocation for a monitor operation on a device. `timeoutMs` covers all tries together. */
export function buildMonitorSpec(
  spec: OperationSpec,
  profile?: FenceAgentProfile,
): { readonly run: FenceAgentSpec; readonly tries: number } {
  const { resource: device, agent, params } = spec;
  const timeoutMs = actionTimeout(params, "monitor") ?? spec.timeoutMs;
  const action = agentAction({ params }, "monitor");
  return {
    run: { device, agent: agent.type, action, timeoutMs, params: agentParams(params, profile, timeoutMs) },
    tries: actionTries(params, "monitor"),
  };
}

/** Returns what the agent receives: the parameters without those that only the cluster interprets, and its limits. */
function agentParams(params: Values, profile: FenceAgentProfile | undefined, timeoutMs: Millis): Values {
  const own = Object.entries(params).filter(([name]) => !isClusterParam(name));
  return { ...Object.fromEntries(own), ...liftedLimits(params, profile, timeoutMs) };
}

function isClusterParam(name: string): boolean {
  return name.startsWith("pcmk_") || name.startsWith("CRM_meta_") || name === "OCF_CHECK_LEVEL";
}
