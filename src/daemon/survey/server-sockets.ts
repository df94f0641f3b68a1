/** Finds the sockets of a proxy or a unit. Another user's listener on the same address must not be taken for theirs. */

import { readFile } from "node:fs/promises";
import { setImmediate as yieldToEvents } from "node:timers/promises";
import { listChildren } from "../../agents/builtin/processes.js";
import { isSystemdRunning, unitName } from "../../agents/systemd/unit-name.js";
import type { ProbedServer } from "../../core/address-probe/tasks.js";
import { mayBeUnit } from "../../core/cib/agent-traits.js";
import type { ResourceId } from "../../core/model/names.js";
import { socketsOf } from "../../linux/programs.js";
import { readUnitProperties } from "../diagnosis/unit-properties.js";

const MAX_PROCESSES = 32;
const MAX_PARTS = 8;
/** Where systemd's hierarchy is with cgroup v2, and with v1. */
const CGROUP_ROOTS = ["/sys/fs/cgroup", "/sys/fs/cgroup/systemd"];

export interface ServerHost {
  /** Has the state files of the built-in agents. */
  readonly directory: string;
  /** Returns the processes that the agent of a primitive has named. */
  watchedProcesses(resource: ResourceId): readonly number[];
}

/** Resolves with the inodes of the sockets. */
export async function findServerSockets({ resource, agent }: ProbedServer, host: ServerHost): Promise<Set<number>> {
  const watched = host.watchedProcesses(resource);
  const others = mayBeUnit(agent) ? await unitProcesses(unitName(agent.type)) : watched.flatMap(listChildren);
  const inodes = new Set<number>();
  for (const pid of [...new Set([...watched, ...others])].slice(0, MAX_PROCESSES)) {
    for (const inode of socketsOf(pid)) inodes.add(inode);
    await yieldToEvents();
  }
  return inodes;
}

/** Includes the parts of an umbrella, such as postgresql.service. */
async function unitProcesses(unit: string | undefined): Promise<number[]> {
  if (!unit || !isSystemdRunning()) return [];
  const main = await readUnitProperties(unit);
  const names = main("ConsistsOf").flatMap((list) => list.split(" "));
  const parts = await Promise.all(names.slice(0, MAX_PARTS).map(readUnitProperties));
  const groups = [main, ...parts].flatMap((properties) => properties("ControlGroup"));
  const files = groups.flatMap((group) => CGROUP_ROOTS.map((root) => `${root}${group}/cgroup.procs`));
  const lists = await Promise.all(files.map((file) => readFile(file, "latin1").catch(() => "")));
  return lists.flatMap((list) => list.split("\n", MAX_PROCESSES).filter(Boolean).map(Number));
}
