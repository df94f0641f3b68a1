/**
 * Determines which nodes a device can fence, and the name by which the device knows each node.
 *
 * In: the device's parameters and query results. Out: yes, no, or the query that is needed.
 * Never: a guess. A device that has no host list and cannot `list` its targets fences no node: many agents answer
 * `status` for any name, and could fence the wrong machine. A storage agent serves every node, because each node
 * registers with the storage under its own name.
 * Rules: pacemaker-fenced(7), `pcmk_host_list`, `pcmk_host_map`, `pcmk_host_check`.
 */

import { readOption } from "../../cib/options/option.js";
import { FENCE_DEVICE_PARAMS } from "../../cib/options/registry.js";
import type { NodeName } from "../../model/names.js";
import type { FenceAgentResult } from "./agent-call.js";
import { type FenceDevice, hasAction, leavesRunning } from "./device.js";
import { listedNodes, selectTarget, takesTarget } from "./target-parameters.js";

/** Cached query results of one device. */
export interface DeviceAnswers {
  /** The names that `list` returned; empty if the query failed. */
  readonly listed?: readonly string[];
  /** By node: whether `status` could report its power state. */
  readonly statuses?: Readonly<Record<NodeName, boolean>>;
}

export type TargetCheck =
  { readonly kind: "yes" } | { readonly kind: "no" } | { readonly kind: "ask"; readonly action: "list" | "status" };

type HostCheck = "none" | "static-list" | "dynamic-list" | "status";

/** Exit codes of a fence agent's `status` action. Any other code is a failure. */
const POWER_ON = 0;
const POWER_OFF = 2;

export function checkTarget(device: FenceDevice, target: NodeName, answers: DeviceAnswers = {}): TargetCheck {
  const selection = selectTarget(device, target);
  if (selection.kind === "ambiguous") return { kind: "no" };
  switch (hostCheck(device)) {
    case "none":
      return { kind: "yes" };
    case "static-list":
      return toTargetCheck(listedNodes(device.params).includes(target));
    case "dynamic-list":
      if (!hasAction(device, "list")) return { kind: "no" };
      return answers.listed ? toTargetCheck(answers.listed.includes(selection.value)) : { kind: "ask", action: "list" };
    case "status": {
      const status = answers.statuses?.[target];
      return status === undefined ? { kind: "ask", action: "status" } : toTargetCheck(status);
    }
  }
}

/** Returns whether the device is configured for the node, or for any node that it lists. It need not be usable. */
export function isMeantFor(device: FenceDevice, target: NodeName): boolean {
  return hostCheck(device) !== "static-list" || listedNodes(device.params).includes(target);
}

/** Returns whether the device must be asked which nodes it can fence. */
export function isDynamic(device: FenceDevice): boolean {
  return hostCheck(device) === "dynamic-list" || hostCheck(device) === "status";
}

/** Adds a query result to the cache. A failed query is recorded as a negative result. */
export function withAnswer(
  before: DeviceAnswers | undefined,
  action: "list" | "status",
  target: NodeName,
  result: FenceAgentResult,
): DeviceAnswers {
  const exited = result.kind === "exited";
  if (action === "list") return { ...before, listed: exited && result.rc === 0 ? parseList(result.output) : [] };
  const hasPowerState = exited && (result.rc === POWER_ON || result.rc === POWER_OFF);
  return { ...before, statuses: { ...before?.statuses, [target]: hasPowerState } };
}

export function isValidAnswer(action: "list" | "status", { kind, rc }: FenceAgentResult): boolean {
  return kind === "exited" && (rc === 0 || (action === "status" && rc === POWER_OFF));
}

/** Returns true if the result of a `status` action says that the target is powered off. */
export function isOff({ kind, rc }: FenceAgentResult): boolean {
  return kind === "exited" && rc === POWER_OFF;
}

/** Keeps only the positive results, so that failed and negative queries are repeated. */
export function positiveAnswers({ listed, statuses = {} }: DeviceAnswers): DeviceAnswers {
  const canFence = Object.fromEntries(Object.entries(statuses).filter(([, hasPowerState]) => hasPowerState));
  return { ...(listed && listed.length > 0 ? { listed } : {}), statuses: canFence };
}

function toTargetCheck(canFence: boolean): TargetCheck {
  return { kind: canFence ? "yes" : "no" };
}

function hostCheck(device: FenceDevice): HostCheck {
  const { params } = device;
  const { pcmk_host_list: list, pcmk_host_map: map } = params;
  const check = readOption(FENCE_DEVICE_PARAMS, params, "pcmk_host_check");
  if (check) return check;
  if (list !== undefined || map !== undefined) return "static-list";
  return leavesRunning(device) && !hasAction(device, "list") && takesTarget(device) ? "none" : "dynamic-list";
}

/** Parses the output of a fence agent's `list` action: one `NAME[,ALIAS[,STATUS]]` per line. */
function parseList(output: string): readonly string[] {
  return output
    .split("\n")
    .flatMap((line) => line.split(",").map((word) => word.trim()))
    .filter((word) => word !== "");
}
