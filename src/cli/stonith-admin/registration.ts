/** Registers fence devices and levels. Unlike in Pacemaker, they are stored in the configuration and so persist. */
import { type Configuration, type FencingLevel, formatLevelTarget } from "../../core/cib/configuration.js";
import { noSuchObject } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import { runCrmLine } from "../crm/main.js";
import { requireDevice, requireNode } from "../operations/object-names.js";
import type { Session } from "../operations/session.js";
import type { AdminTask } from "./options.js";

/** Adds the device through `crm configure primitive`, which validates it. */
export async function register(
  session: Session,
  device: string,
  agent: string,
  params: Readonly<Record<string, string>>,
): Promise<number> {
  const args = Object.entries(params).map(([name, value]) => `${name}=${value}`);
  return runConfigureCommand(session, [
    "primitive",
    device,
    `stonith:${agent}`,
    ...(args.length > 0 ? ["params", ...args] : []),
  ]);
}

export async function deregister(session: Session, device: string): Promise<number> {
  requireDevice(await session.state(), device);
  return runConfigureCommand(session, ["delete", device]);
}

async function runConfigureCommand(session: Session, args: readonly string[]): Promise<number> {
  return runCrmLine(["configure", ...args], session);
}

/** Adds or replaces a fencing level, or removes it if `task.devices` is empty. */
export async function changeLevel(session: Session, task: Extract<AdminTask, { kind: "level" }>): Promise<number> {
  const { target, index, devices } = task;
  const state = await session.state();
  const { configuration } = state.revision;
  const level: FencingLevel = { ...parseTarget(target), index, devices };
  if (level.target !== "") requireNode(state, level.target);
  const otherLevels = configuration.fencingTopology.filter((other) => {
    return other.index !== index || formatLevelTarget(other) !== formatLevelTarget(level);
  });
  if (devices.length === 0 && otherLevels.length === configuration.fencingTopology.length) {
    throw noSuchObject(
      `there is no fencing level ${index} for ${formatLevelTarget(level)}; to list the levels, run: crm configure show type:fencing_topology`,
    );
  }
  const changed: Configuration = {
    ...configuration,
    fencingTopology: devices.length > 0 ? [...otherLevels, level] : otherLevels,
  };
  const comment =
    devices.length > 0
      ? `fencing level ${index} of ${target}: ${devices.join(" ")}`
      : `remove fencing level ${index} of ${target}`;
  session.pendingChanges.stage(state, changed, comment);
  await session.pendingChanges.commit();
  return ExitCode.ok;
}

/** Parses a level's target: NODE, @PATTERN or NAME=VALUE. */
function parseTarget(text: string): Pick<FencingLevel, "target" | "targetPattern" | "targetAttribute"> {
  if (text.startsWith("@")) return { target: "", targetPattern: text.slice(1) };
  const equalsIndex = text.indexOf("=");
  if (equalsIndex < 1) return { target: text };
  return { target: "", targetAttribute: { name: text.slice(0, equalsIndex), value: text.slice(equalsIndex + 1) } };
}
