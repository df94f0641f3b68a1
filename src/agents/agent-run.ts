/**
 * Runs an agent to get its metadata or to validate parameters, with limits on time and output. On hitting a limit, the
 * whole process group is killed. Cluster operations use agent-process.ts instead.
 */
import { spawn } from "node:child_process";
import { timerDelay } from "../core/model/timer-delay.js";
import { sendSignal } from "./builtin/processes.js";
import { trySpawn } from "./try-spawn.js";

export interface AgentRun {
  readonly path: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly timeLimitMs: number;
}

export type RunResult =
  | { readonly kind: "exited"; readonly rc: number; readonly output: string; readonly errors: string }
  /** `reason` is a clause to print after the agent's name. */
  | { readonly kind: "failed"; readonly reason: string };

const MAX_OUTPUT_BYTES = 1024 * 1024;

/**
 * Runs an agent, and returns its exit code, standard output (`output`) and standard error (`errors`), or the reason why
 * it failed. Never rejects.
 */
export function runAgent({ path, args, env, timeLimitMs }: AgentRun): Promise<RunResult> {
  return new Promise((resolve) => {
    const child = trySpawn(() => spawn(path, args, { detached: true, stdio: ["ignore", "pipe", "pipe"], env }));
    if (child instanceof Error) return resolve({ kind: "failed", reason: `cannot run the agent: ${child.message}` });
    const output: Buffer[] = [];
    const errors: Buffer[] = [];
    let size = 0;
    // Only the first call takes effect.
    const finish = (result: RunResult) => {
      clearTimeout(timer);
      resolve(result);
    };
    const abort = (reason: string) => {
      if (child.pid) sendSignal(-child.pid, "SIGKILL");
      child.stdout.destroy();
      child.stderr.destroy();
      finish({ kind: "failed", reason });
    };
    const collect = (chunks: Buffer[]) => (chunk: Buffer) => {
      size += chunk.length;
      if (size > MAX_OUTPUT_BYTES) abort("the agent printed more than 1 MiB");
      else chunks.push(chunk);
    };
    const timer = setTimeout(() => abort(`the agent did not finish within ${timeLimitMs} ms`), timerDelay(timeLimitMs));
    child.stdout.on("data", collect(output));
    child.stderr.on("data", collect(errors));
    child.once("error", (error) => finish({ kind: "failed", reason: `cannot run the agent: ${error.message}` }));
    child.once("close", (rc, signal) => {
      if (rc === null) finish({ kind: "failed", reason: `the agent was killed by ${signal}` });
      else finish({ kind: "exited", rc, output: `${Buffer.concat(output)}`, errors: `${Buffer.concat(errors)}` });
    });
  });
}
