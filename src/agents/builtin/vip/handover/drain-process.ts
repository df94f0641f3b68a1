/**
 * Starts and stops the process that supervises a resource's drain (drain.ts). It is independent of the daemon, so a
 * drain survives a restart, and is cleaned up even after the daemon has stopped.
 */
import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../../../core/model/duration.js";
import { processStartTime } from "../../../../linux/process-start-time.js";
import { PACKAGE_ROOT } from "../../../agent-files.js";
import { trySpawn } from "../../../try-spawn.js";
import { type AgentCall, readIfPresent, replaceRunFile } from "../../agent.js";
import { sendSignal } from "../../processes.js";
import { readSettings } from "../settings.js";
import { handoverStateFile } from "./moves.js";

/** Leaves the processor to the rest of the move, for which clients are waiting. */
const START_DELAY_MS: Millis = 500;
const EXIT_TIMEOUT_MS: Millis = 1000;

export class DrainProcess {
  private pending: { readonly timer: NodeJS.Timeout; readonly call: AgentCall } | undefined;
  private isPaused = false;

  /** Keeps the process from changing anything during `action`, even if a concurrent readiness test calls `resume`. */
  async whilePaused(call: AgentCall, action: () => Promise<void>): Promise<void> {
    this.cancelStart();
    this.isPaused = true;
    try {
      await endProcess(call);
      await action();
    } finally {
      this.isPaused = false;
      this.resume(call);
    }
  }

  /** Starts the process soon, if a handover is in progress. Never throws. */
  resume(call: AgentCall): void {
    if (this.isPaused || !existsSync(handoverStateFile(call))) return;
    writeDrainTimeout(call);
    if (this.pending) return;
    this.pending = { call, timer: setTimeout(() => this.close(), START_DELAY_MS) };
  }

  /** Makes a pending start happen now. */
  close(): void {
    const call = this.pending?.call;
    this.cancelStart();
    if (call) startUnlessRunning(call);
  }

  private cancelStart(): void {
    clearTimeout(this.pending?.timer);
    this.pending = undefined;
  }
}

const timeoutFile = (stateFile: string) => `${stateFile}-timeout`;

/** On the old holder, the readiness test that follows a change of the parameter passes it on in this way. */
function writeDrainTimeout(call: AgentCall): void {
  try {
    replaceRunFile(timeoutFile(handoverStateFile(call)), `${readSettings(call).drainTimeoutMs}\n`);
  } catch {
    // The drain keeps its deadline.
  }
}

/** The `drain_timeout` of the agent's latest action. */
export function readDrainTimeout(stateFile: string): Millis | undefined {
  const text = readIfPresent(timeoutFile(stateFile));
  return text.endsWith("\n") ? Number(text) : undefined;
}

function findProcess(call: AgentCall): number | undefined {
  const [pid, startTime] = readIfPresent(call.stateFile("drainer")).trim().split(" ");
  return startTime !== undefined && processStartTime(Number(pid)) === startTime ? Number(pid) : undefined;
}

async function endProcess(call: AgentCall): Promise<void> {
  const pid = findProcess(call);
  if (pid === undefined) return;
  sendSignal(-pid, "SIGKILL");
  for (const end = performance.now() + EXIT_TIMEOUT_MS; findProcess(call) && performance.now() < end; ) await delay(1);
}

/** If this fails, the next action tries again. */
function startUnlessRunning(call: AgentCall): void {
  let pid: number | undefined;
  try {
    if (findProcess(call) || !existsSync(handoverStateFile(call))) return;
    const args = [join(PACKAGE_ROOT, "bin/tool.js"), "vip-drain", handoverStateFile(call)];
    const child = trySpawn(() =>
      spawn(process.execPath, args, { env: call.environment, detached: true, stdio: "ignore" }),
    );
    if (child instanceof Error) return;
    child.on("error", () => undefined).unref();
    pid = child.pid;
    if (pid) replaceRunFile(call.stateFile("drainer"), `${pid} ${processStartTime(pid)}\n`);
  } catch {
    // A process that is not recorded could not be paused.
    if (pid) sendSignal(-pid, "SIGKILL");
  }
}
