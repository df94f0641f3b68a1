/**
 * Follows a reload of HAProxy. Up to version 3.0, the master reads the configuration and then starts a worker. From 3.1
 * on, it starts the worker first, and lists it as current although it may still fail. Only an answer of the new worker
 * proves the reload.
 */
import { failure } from "../../agent.js";
import { catchesSignal, type ServerProcess } from "../../processes.js";
import { readCopy } from "../configuration.js";
import { listWorkers } from "../control.js";
import type { ReloadProgress, Server } from "../server.js";
import { mayWaitForEvents } from "../worker-threads.js";
import { parseProcesses, parseWorkerPid } from "./replies.js";
import { type CommandSocket, findCommandSocket, queryMaster, queryWorkers } from "./sockets.js";

/** Implements `ServerKind.observeReload`. */
export async function observeReload(server: Server, main: ServerProcess): Promise<ReloadProgress> {
  const { call, kind, unit } = server;
  const socket = findCommandSocket(server, readCopy(call) ?? "");
  const askMaster = (command: string) => queryMaster(socket, command, call.signal);
  const before = parseProcesses(await askMaster("show proc"));
  const oldWorkers = new Set(listWorkers(main).map(({ pid }) => pid));
  let hadNewWorker = false;

  return async () => {
    const master = parseProcesses(await askMaster("show proc"));
    const worker = listWorkers(main).findLast(({ pid }) => !oldWorkers.has(pid));
    if (worker) {
      hadNewWorker = true;
      const answering = await askWorkerPid(socket, call.signal);
      if (answering === worker.pid) return "done";
      if (answering !== undefined && oldWorkers.has(answering)) return "loading";
      // A unit may have no socket, and other users can fill the stats sockets.
      return !isLoading(worker) && mayWaitForEvents(worker.pid) ? "done" : "loading";
    }
    const hasBegun = before !== undefined && master !== undefined && master.reloads > before.reloads;
    if (hadNewWorker || (hasBegun && master.hasFailed)) {
      const cause = kind.findError((await askMaster("show startup-logs")).split("\n"));
      throw failure(`${unit?.name ?? server.name} failed to reload: ${cause ?? "check its log"}`);
    }
    // The master does not answer while it reads the configuration.
    return hasBegun || (before && !master) ? "begun" : "not-begun";
  };
}

/** Returns whether the worker has not bound its listeners yet. It then installs the handler that pauses them. */
export function isLoading({ pid }: ServerProcess): boolean {
  return !catchesSignal(pid, "SIGTTOU");
}

/** Resolves with whether the master still sends commands to an old worker, because the new one is loading. */
export async function isReloading(socket: CommandSocket, signal: AbortSignal): Promise<boolean> {
  const newest = parseProcesses(await queryMaster(socket, "show proc", signal))?.newestWorker;
  return newest !== undefined && newest !== (await askWorkerPid(socket, signal));
}

async function askWorkerPid(socket: CommandSocket, signal: AbortSignal): Promise<number | undefined> {
  return parseWorkerPid(await queryWorkers(socket, ["show info"], signal));
}
