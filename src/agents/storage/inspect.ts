/** Answers the host task `inspect-disks`. It mounts nothing and writes nothing. */

import { existsSync } from "node:fs";
import type { AgentName } from "../../core/cib/configuration.js";
import { type DirectoryFacts, type DiskFacts, type DiskQuery, isWithin } from "../../core/storage/facts.js";
import { isInstalled, SEARCH_PATH } from "../agent-files.js";
import { readAccounts } from "./accounts.js";
import { deviceNumber, readBlockDevice } from "./block-device.js";
import { readDrbdFacts } from "./drbd.js";
import { listFstab, listMounted, listMountUnits } from "./mount-tables.js";
import { describeFailure, runTool } from "./tools.js";

/** The package of each program without which the agent fails every action, even a stop. */
const AGENT_PROGRAMS = { fuser: "psmisc", modprobe: "kmod", mount: "mount" };

/** Throws if a table of mounts or accounts cannot be read. */
export async function inspectDisks({ mounts, others, mountUnits, agent, unit, drbd }: DiskQuery): Promise<DiskFacts> {
  const realPaths = await byName(
    [...mounts, ...others].map(({ directory }) => directory),
    async (directory) => (await runTool(["realpath", "-m", "--", directory])).stdout.trimEnd() || directory,
  );
  const paths = mounts.map(({ directory }) => realPaths[directory] ?? directory);
  const [devices, directories, mounted, fstab, units] = await Promise.all([
    byName(
      mounts.map(({ device }) => device),
      readBlockDevice,
    ),
    byName(
      mounts.map(({ directory }) => directory),
      (directory) => readDirectory(directory, realPaths[directory] ?? directory, paths),
    ),
    listMounted(),
    listFstab(),
    listMountUnits(mountUnits),
  ]);
  const files = Object.values(directories).flatMap((each) => (each.kind === "files" ? each.example : []));
  const numbers = others.map(({ device }) => [device, deviceNumber(device)]);
  return {
    devices,
    directories,
    realPaths,
    numbers: Object.fromEntries(numbers.filter(([, number]) => number !== undefined)),
    mounted: mounted.filter(({ number, directory }) => number || paths.some((path) => isWithin(directory, path))),
    bootMounts: [...fstab, ...units],
    accounts: await readAccounts(unit, [...paths, ...files]),
    missingPackages: agent ? listMissingPackages(agent) : [],
    drbd: drbd === undefined ? undefined : await readDrbdFacts(drbd, Object.keys(devices)),
  };
}

async function byName<T>(names: readonly string[], read: (name: string) => Promise<T>): Promise<Record<string, T>> {
  return Object.fromEntries(await Promise.all([...new Set(names)].map(async (name) => [name, await read(name)])));
}

/** `path` is the directory without links, and `all` has those of all new mounts. */
export async function readDirectory(directory: string, path: string, all: readonly string[]): Promise<DirectoryFacts> {
  const pruned = all.filter((each) => each !== path).flatMap((each) => ["-path", each, "-prune", "-o"]);
  const result = await runTool(["find", path, "-xdev", ...pruned, "!", "-type", "d", "-print", "-quit"]);
  const example = result.stdout.trimEnd();
  if (example !== "") return example === path ? { kind: "no-directory" } : { kind: "files", example };
  if (result.rc === 0) return { kind: "empty" };
  if (!result.stderr.includes("No such file")) return { kind: "unreadable", reason: describeFailure("find", result) };
  return { kind: (await runTool(["test", "-L", directory])).rc === 0 ? "no-directory" : "empty" };
}

/** Returns the Debian packages that the agent of a mount needs, and this node lacks. */
function listMissingPackages(agent: AgentName): string[] {
  const exists = (program: string) => SEARCH_PATH.split(":").some((directory) => existsSync(`${directory}/${program}`));
  const programs = Object.entries(AGENT_PROGRAMS).flatMap(([program, name]) => (exists(program) ? [] : name));
  return [...(isInstalled(agent) ? [] : ["resource-agents"]), ...programs];
}
