/**
 * Runs an agent to get its metadata or to validate parameters, with limits on time and output. On hitting a limit, the
 * whole process group is killed. Cluster operations use daemon/executor instead.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { trySpawn } from "./try-spawn.js";

export interface AgentRun {
  readonly path: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly timeLimitMs: number;
}

export type RunEnd =
  | { readonly kind: "exited"; readonly rc: number; readonly output: string; readonly errors: string }
  /** `reason` is a clause to print after the agent's name. */
  | { readonly kind: "failed"; readonly why: string };

const LARGEST_OUTPUT = 1024 * 1024;

export function runAgent({ path, args, env, timeLimitMs }: AgentRun): Promise<RunEnd> {
  return new Promise((resolve) => {
    const child = trySpawn(() => spawn(path, args, { detached: true, stdio: ["ignore", "pipe", "pipe"], env }));
    if (child instanceof Error) return resolve({ kind: "failed", why: `it cannot be run: ${child.message}` });
    const [output, errors]: [Buffer[], Buffer[]] = [[], []];
    let size = 0;
    // Only the first call takes effect.
    const end = (result: RunEnd) => {
      clearTimeout(timer);
      resolve(result);
    };
    const giveUp = (why: string) => {
      killGroup(child);
      child.stdout.destroy();
      child.stderr.destroy();
      end({ kind: "failed", why });
    };
    const collect = (pieces: Buffer[]) => (piece: Buffer) => {
      size += piece.length;
      if (size > LARGEST_OUTPUT) giveUp("it printed more than 1 MiB");
      else pieces.push(piece);
    };
    const timer = setTimeout(() => giveUp(`it did not answer within ${timeLimitMs} ms`), timeLimitMs);
    child.stdout.on("data", collect(output));
    child.stderr.on("data", collect(errors));
    child.once("error", (error) => end({ kind: "failed", why: `it cannot be run: ${error.message}` }));
    child.once("close", (rc, signal) => {
      if (rc === null) end({ kind: "failed", why: `it was killed by ${signal}` });
      else end({ kind: "exited", rc, output: text(output), errors: text(errors) });
    });
  });
}

function text(pieces: readonly Buffer[]): string {
  return Buffer.concat(pieces).toString("utf8");
}

/** Kills the agent and its descendants. */
function killGroup({ pid }: ChildProcess): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, "SIGKILL");
  } catch (error) {
    // ESRCH: the group has already exited.
    if (!(error instanceof Error && "code" in error && error.code === "ESRCH")) throw error;
  }
}
