/** Asks DRBD's programs about a resource. Nothing here opens its device, which DRBD 9 could take for a promotion. */

import type { DrbdFacts } from "../../core/storage/drbd-facts.js";
import { parseDrbdSettings, parseDrbdState } from "../../formats/drbd.js";
import { findBootUnit } from "../systemd/unit-hazards.js";
import { isSystemdRunning } from "../systemd/unit-name.js";
import { UnitGraph } from "../systemd/unit-parts.js";
import { SystemdUnits } from "../systemd/units.js";
import { deviceNumber } from "./block-device.js";
import { describeFailure, NOT_FOUND, runTool, TOOL_TIMEOUT_MS } from "./tools.js";

const MAX_ERROR_LENGTH = 200;

/** Returns the command whose output `parseDrbdState` reads. */
export function drbdStateCommand(name: string): string[] {
  return ["drbdsetup", "events2", "--now", name];
}

/** `mounted` are the devices of the set-up's new mounts. Throws if a program or systemd does not answer. */
export async function readDrbdFacts(
  name: string,
  mounted: readonly string[],
  host = { runTool, findDrbdBootUnit },
): Promise<DrbdFacts> {
  // Any other name could be an option, or select all resources.
  if (!/^\w[\w.+-]*$/.test(name) || name === "all") return { kind: "missing", error: "the name is invalid" };
  const run = async (command: readonly string[]) => {
    const result = await host.runTool(command);
    if (result.timedOut) throw new Error(describeFailure(command[0] ?? "", result));
    return result;
  };
  const commands = await run(["drbdadm", "--dry-run", "up", name]);
  if (commands.rc === NOT_FOUND) return { kind: "missing" };
  const dump = commands.rc === 0 ? await run(["drbdadm", "dump-xml", "all"]) : commands;
  if (dump.rc !== 0) return { kind: "missing", error: summarizeError(dump.stderr) };
  const settings = parseDrbdSettings(commands.stdout, dump.stdout, name);
  const state = parseDrbdState((await run(drbdStateCommand(name))).stdout, name);
  const identify = (path: string) => deviceNumber(path) ?? path;
  const bypasses = settings.volumes.flatMap(({ device, disk }) =>
    mounted.filter((path) => identify(path) === identify(disk)).map((path) => ({ mounted: path, device })),
  );
  return { kind: "configured", settings, state, bypasses, bootUnit: await host.findDrbdBootUnit(name) };
}

/** Returns an enabled unit that starts the resource, itself or through others. */
async function findDrbdBootUnit(name: string): Promise<string | undefined> {
  if (!isSystemdRunning()) return undefined;
  const instance = name.replaceAll("-", "\\x2d").replaceAll("+", "\\x2b");
  const units = new SystemdUnits();
  try {
    const graph = new UnitGraph(units, [], performance.now() + TOOL_TIMEOUT_MS);
    for (const main of await graph.readAll(["drbd.service", `drbd@${instance}.target`, `drbd@${instance}.service`])) {
      const found = await findBootUnit(graph, { main, parts: [], essential: [], followers: [] });
      if (found) return found.name;
    }
    return undefined;
  } finally {
    units.close();
  }
}

/** Returns drbdadm's message as part of a sentence. It looks for the kernel's module first, which it does not need here. */
function summarizeError(stderr: string): string {
  const own = stderr.replace(/^modinfo: .*$/gm, "");
  return own
    .replace(/\s+/g, " ")
    .replace(/^ |[ .!]+$/g, "")
    .slice(-MAX_ERROR_LENGTH);
}
