/** Tells when a running server has last read its files, whoever has started or reloaded it. */
import { uptime } from "node:os";
import type { ServerProcess } from "../processes.js";
import { listWorkers, servingMain } from "./control.js";
import type { Load, Server } from "./server.js";

/** USER_HZ is 100 on all supported architectures (proc(5)). */
const TICK_MS = 10;

/** Returns the latest start or successful reload. Both start new workers. */
export async function findLastLoad(server: Server, main: ServerProcess): Promise<Load> {
  const reported = await server.kind.lastLoad?.(server, main);
  if (reported) return reported;
  const workers = listWorkers(servingMain(server, main));
  const old = server.kind.selectOldWorkers?.(workers) ?? [];
  const { pid, startTicks } = workers.find((each) => !old.includes(each)) ?? main;
  return { id: `${pid} ${startTicks}`, time: Date.now() - 1000 * uptime() + TICK_MS * startTicks };
}
