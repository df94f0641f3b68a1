/** Measures the wall-clock time and peak memory of one run of a command. */
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";

export interface Cost {
  readonly ms: number;
  /** Peak resident memory, as last sampled from /proc. */
  readonly mib: number;
  readonly status: ExitStatus;
}

/** `failed` means a signal or a non-zero exit code. */
export type ExitStatus =
  { readonly kind: "succeeded" } | { readonly kind: "timed-out" } | { readonly kind: "failed"; reason: string };

const SAMPLE_MS = 10;

/** Discards the command's output. Rejects if the command cannot be started or `signal` aborts. */
export function measureCommand(command: readonly string[], timeoutMs: number, signal: AbortSignal): Promise<Cost> {
  const [program = "", ...args] = command;
  return new Promise((resolve, reject) => {
    const startMs = performance.now();
    const env = { ...process.env, LC_ALL: "C" };
    const child = spawn(program, args, { stdio: "ignore", env, signal, killSignal: "SIGKILL" });
    let mib = 0;
    let timedOut = false;
    const sampler = setInterval(() => {
      mib = Math.max(mib, peakMib(child.pid));
    }, SAMPLE_MS);
    const timeoutTimer = setTimeout(() => {
      timedOut = true;
      child.kill("SIGKILL");
    }, timeoutMs);
    const clearTimers = () => {
      clearInterval(sampler);
      clearTimeout(timeoutTimer);
    };
    child.on("error", (error) => {
      clearTimers();
      reject(error);
    });
    child.on("exit", (code, killedBy) => {
      const ms = performance.now() - startMs;
      clearTimers();
      resolve({ ms, mib, status: timedOut ? { kind: "timed-out" } : toExitStatus(code, killedBy) });
    });
  });
}

function toExitStatus(code: number | null, killedBy: NodeJS.Signals | null): ExitStatus {
  if (killedBy) return { kind: "failed", reason: `crashed (${killedBy})` };
  return code ? { kind: "failed", reason: `exit ${code}` } : { kind: "succeeded" };
}

function peakMib(pid: number | undefined): number {
  try {
    const kib = /^VmHWM:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
    return Number(kib ?? 0) / 1024;
  } catch {
    return 0; // the process has exited
  }
}
