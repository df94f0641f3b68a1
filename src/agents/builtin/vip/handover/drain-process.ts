/**
 * The process `vip-drain`, which supervises all drains of a node until none is left. It is independent of the daemon, so
 * a drain survives a restart, and is cleaned up even after the daemon has stopped. It may be killed at any time.
 *
 * Never: two run at once. The process inherits a lock from the one that starts it.
 */

import { spawn } from "node:child_process";
import { closeSync, statSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { POLL_INTERVAL_MS } from "../../../../core/addresses/handover/drain.js";
import type { Millis } from "../../../../core/model/duration.js";
import { unlessThrown } from "../../../../core/model/invariant.js";
import { owned } from "../../../../linux/descriptor.js";
import { tryLockFile } from "../../../../linux/file-lock.js";
import { processStartTime } from "../../../../linux/process-start-time.js";
import { PACKAGE_ROOT } from "../../../agent-files.js";
import { trySpawn } from "../../../try-spawn.js";
import { type Environment, readIfPresent, replaceRunFile } from "../../agent.js";
import { sendSignal } from "../../processes.js";
import { type AttributeStore, DrainAttributes, receivedFlags } from "./attributes.js";
import { DrainFiles } from "./files.js";
import { now } from "./host.js";
import { DrainSupervisor } from "./supervisor.js";

/** The process exits after this many polls in a row that fail. A running daemon then starts another. */
const MAX_FAILED_POLLS = 600;
const EXIT_TIMEOUT_MS: Millis = 1000;
const INHERITED_LOCK = 3;

const lockFile = (directory: string) => join(directory, "vip-drain.lock");
const pidFile = (directory: string) => join(directory, "vip-drain.pid");

/** Returns the pid of the process, if it is running. */
export function findDrainProcess(directory: string): number | undefined {
  const [pid, startTime] = readIfPresent(pidFile(directory)).trim().split(" ");
  return startTime !== undefined && processStartTime(Number(pid)) === startTime ? Number(pid) : undefined;
}

/** Returns a value that changes with each poll of the process. */
export function readPollStamp(directory: string): number {
  return statSync(lockFile(directory)).mtimeMs;
}

/** Starts the process, unless it is running. Throws if that fails. */
export function startDrainProcess(directory: string, env: Environment): void {
  const lock = tryLockFile(lockFile(directory));
  if (lock === undefined) return;
  using _lock = owned(lock);
  let pid: number | undefined;
  try {
    const args = [join(PACKAGE_ROOT, "bin/tool.js"), "vip-drain", directory];
    const child = trySpawn(() =>
      spawn(process.execPath, args, { env, detached: true, stdio: ["ignore", "ignore", "ignore", lock] }),
    );
    if (child instanceof Error) throw child;
    child.on("error", () => undefined).unref();
    pid = child.pid;
    if (pid) replaceRunFile(pidFile(directory), `${pid} ${processStartTime(pid)}\n`);
  } catch (error) {
    // A process that is not recorded could not be killed if it hangs.
    if (pid) sendSignal(-pid, "SIGKILL");
    throw error;
  }
}

/** Kills the process and any `nft` that it runs. */
export async function killDrainProcess(directory: string): Promise<void> {
  const pid = findDrainProcess(directory);
  if (pid === undefined) return;
  sendSignal(-pid, "SIGKILL");
  const end = performance.now() + EXIT_TIMEOUT_MS;
  while (findDrainProcess(directory) === pid && performance.now() < end) await delay(1);
}

/** Runs the drain process until no handover is left. Rejects if its polls keep failing. */
export async function runDrainProcess(directory: string, store: AttributeStore): Promise<void> {
  const files = new DrainFiles(directory);
  let lock: number | undefined = INHERITED_LOCK;
  while (lock !== undefined) {
    await pollUntilFinished(files, store);
    closeSync(lock);
    // An agent that has just saved a state may have found the lock taken, and relies on this process.
    lock = files.list("handover").length > 0 ? tryLockFile(lockFile(directory)) : undefined;
  }
}

async function pollUntilFinished(files: DrainFiles, store: AttributeStore): Promise<void> {
  const supervisor = new DrainSupervisor(files, process.env);
  const attributes = new DrainAttributes(store, files);
  for (let failures = 0; ; await delay(POLL_INTERVAL_MS)) {
    try {
      unlessThrown(() => utimesSync(lockFile(files.directory), new Date(), new Date()));
      supervisor.refresh();
      const reading = await store.read();
      await supervisor.poll((resource) => receivedFlags(reading, resource));
      await attributes.publish(reading, supervisor.takeReports(), now());
      // The next daemon starts another process for any attributes that remain.
      const hasReportsToRemove = reading.kind !== "no-daemon" && files.list("handover-reported").length > 0;
      if (supervisor.isFinished && !hasReportsToRemove) return;
      failures = 0;
    } catch (error) {
      if (++failures >= MAX_FAILED_POLLS) throw error;
    }
  }
}
