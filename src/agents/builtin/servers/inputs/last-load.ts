/** Determines when a running server last read its files, even if it was started or reloaded outside the cluster. */
import { unlessThrown } from "../../../../core/model/invariant.js";
import { readProcessFile, type ServerProcess, startedAt } from "../../processes.js";
import { listWorkers, servingMain } from "../control.js";
import type { Load, Server } from "../server.js";

/** Returns the latest start or successful reload. Both start new workers. */
export async function findLastLoad(server: Server, main: ServerProcess): Promise<Load> {
  const reported = await server.kind.lastLoad?.(server, main);
  if (reported) return reported;
  const parent = servingMain(server, main);
  const workers = listWorkers(parent);
  const old = server.kind.selectOldWorkers?.(workers) ?? [];
  const first = workers.find((each) => !old.includes(each)) ?? main;
  // Unlike the file of the process, that of its thread does not include the children that have exited (proc(5)).
  const counters = unlessThrown(() => readProcessFile(parent.pid, `task/${parent.pid}/io`));
  const bytes = /^rchar: (\d+)/.exec(counters ?? "")?.[1];
  return {
    id: `${first.pid} ${first.startTicks}`,
    time: startedAt(first),
    ...(bytes && { reads: `${parent.pid} ${bytes}` }),
  };
}

/**
 * Returns whether the server has not loaded its configuration again between two observations. A main process also
 * starts new workers to replace crashed ones, but then it reads no file.
 */
export function isSameLoad(earlier: Load | undefined, load: Load): boolean {
  return earlier?.id === load.id || (load.reads !== undefined && earlier?.reads === load.reads);
}
