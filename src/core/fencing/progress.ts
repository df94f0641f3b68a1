/** Describes a pending fencing attempt for status output: earlier failures, the current step, and remaining levels. */

import { formatDuration } from "../model/duration.js";
import { assertNever } from "../model/invariant.js";
import { fenceDevices } from "./device.js";
import type { DeviceCommand, FencerEnvironment, FencingAttempt } from "./fencer-state.js";

export function progressText(attempt: FencingAttempt, env: FencerEnvironment): string {
  return [...attempt.failures.map(({ text }) => text), describePhase(attempt, env), describeRemainingLevels(attempt)]
    .filter((text) => text !== "")
    .join("; ");
}

function describePhase(
  { request, phase, tries, levels = [] }: FencingAttempt,
  { configuration }: FencerEnvironment,
): string {
  const device = levels[0]?.steps[0]?.device;
  switch (phase.kind) {
    case "deciding":
      return fenceDevices(configuration).length === 0 ? "no fence device is configured" : "";
    case "delayed":
      return `waiting for the fencing delay of ${device ?? "the device"}`;
    case "queued":
      return `waiting for ${phase.command.device}, which is busy with another node`;
    case "watchdog":
      return `waiting for the watchdog of ${request.target} to reset it`;
    case "running": {
      if (phase.command.kind === "power-check") return `waiting for the fencing delay of ${phase.command.device}`;
      const retry = tries > 0 ? `, try ${tries + 1}` : "";
      return `${phase.node} ${commandText(phase.command)}${retry}, timeout ${formatDuration(phase.run.timeoutMs)}`;
    }
    default:
      return assertNever(phase);
  }
}

function commandText(command: DeviceCommand): string {
  return command.kind === "action"
    ? `runs ${command.device} (${command.action})`
    : `asks ${command.device} ${command.kind === "power-check" ? "for the power state" : "for its targets"}`;
}

function describeRemainingLevels({ levels = [] }: FencingAttempt): string {
  const later = levels.slice(1).map(({ steps }) => [...new Set(steps.map(({ device }) => device))].join(" and "));
  return later.length === 0 ? "" : `then ${later.join(", then ")}`;
}
