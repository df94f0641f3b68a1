/** Facts about another process, from /proc/PID/status (proc_pid_status(5)). */
import { readFileSync } from "node:fs";
import { constants } from "node:os";

/** False once the process has exited, even if its parent has not collected it. */
export function isRunning(pid: number): boolean {
  const state = readField(pid, "State");
  return state !== undefined && state !== "Z";
}

/** True if the process has a handler for the signal. */
export function catchesSignal(pid: number, signal: NodeJS.Signals): boolean {
  const mask = BigInt(`0x${readField(pid, "SigCgt") ?? "0"}`);
  return ((mask >> BigInt(constants.signals[signal] - 1)) & 1n) === 1n;
}

function readField(pid: number, name: string): string | undefined {
  try {
    return new RegExp(`^${name}:\\s*(\\S+)`, "m").exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
  } catch {
    return undefined;
  }
}
