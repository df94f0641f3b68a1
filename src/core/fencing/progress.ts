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
      return fenceDevices(configuration).length === 0 ? "there is no fence device" : "";
    case "delayed":
      return `waits for its delay, then ${device ?? "a device"}`;
    case "queued":
      return `waits for ${phase.command.device}, which is busy with another node`;
    case "watchdog":
      return `waits until the watchdog of ${request.target} has reset it for certain`;
    case "running": {
      if (phase.command.kind === "power-check") return `waits for its delay, then ${phase.command.device}`;
      const retry = tries > 0 ? `, try ${tries + 1}` : "";
      return `${phase.node} ${commandText(phase.command)}${retry}, up to ${formatDuration(phase.run.timeoutMs)}`;
    }
    default:
      return assertNever(phase);
  }
}

function commandText(command: DeviceCommand): string {
  return command.kind === "action"
    ? `runs ${command.device} (${command.action})`
    : `asks ${command.device} ${command.kind === "power-check" ? "whether it is off" : "whom it can fence"}`;
}

function describeRemainingLevels({ levels = [] }: FencingAttempt): string {
  const later = levels
    .slice(1)
    .map(({ steps: shots }) => [...new Set(shots.map(({ device }) => device))].join(" and "));
  return later.length === 0 ? "" : `then ${later.join(", then ")}`;
}
