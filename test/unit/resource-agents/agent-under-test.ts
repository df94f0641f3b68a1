/**
 * Runs a resource agent as the daemon does: with OCF_RESKEY_ variables in a minimal environment, and output in pipes.
 * Every run also checks that the agent leaves no process holding those pipes open.
 */
import { spawn, spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

export const AGENTS = fileURLToPath(new URL("../../../../resource-agents", import.meta.url));
export const RESOURCE_AGENTS = [
  ...(["Dummy", "check", "haproxy", "httpd", "lvs", "nginx", "notify", "ping", "process", "Stateful", "vip"] as const),
];

export type Params = Readonly<Record<string, string>>;

export interface AgentRun {
  readonly rc: number;
  readonly stdout: string;
  readonly stderr: string;
  /** The text after `ocf_exit_reason:`; empty when the agent gave none. */
  readonly reason: string;
}

const PIPES_HELD_AFTER_MS = 30_000;

export class AgentUnderTest {
  readonly directory = mkdtempSync(join(tmpdir(), "quorate-agent-"));
  /** A command that runs the agent. */
  wrapper: readonly string[] = [];

  constructor(
    readonly agent: string,
    readonly params: Params = {},
  ) {}

  get watchFile(): string {
    return join(this.directory, "watch");
  }

  environment(params: Params = {}): Record<string, string> {
    const all = Object.entries({ ...this.params, ...params });
    return {
      PATH: process.env.PATH ?? "",
      HA_RSCTMP: join(this.directory, "state"),
      OCF_RESOURCE_INSTANCE: "web:0",
      QUORATE_WATCH: this.watchFile,
      ...Object.fromEntries(all.map(([name, value]) => [`OCF_RESKEY_${name}`, value])),
    };
  }

  run(action: string, params: Params = {}): Promise<AgentRun> {
    return runAgent([...this.wrapper, join(AGENTS, this.agent), action], this.environment(params));
  }

  watchedPid(): number {
    return Number(readFileSync(this.watchFile, "utf8"));
  }

  /** Stops the resource, whatever state it is in, and removes its directory. */
  async dispose(): Promise<void> {
    await this.run("stop", { CRM_meta_timeout: "3000", stop_timeout: "0" });
    rmSync(this.directory, { recursive: true, force: true });
  }
}

export function runAgent(argv: readonly string[], env: Record<string, string>, input = ""): Promise<AgentRun> {
  const [program = "", ...args] = argv;
  const child = spawn(program, args, { env });
  let stdout = "";
  let stderr = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    stdout += text;
  });
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    stderr += text;
  });
  child.stdin.on("error", () => undefined).end(input); // an agent may exit without reading its input
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("exit", () => {
      const held = () => reject(new Error(`${argv.join(" ")} left a process that holds its output open`));
      const timer = setTimeout(held, PIPES_HELD_AFTER_MS);
      child.once("close", (rc) => {
        clearTimeout(timer);
        const reason = /^ocf_exit_reason:(.*)$/m.exec(stderr)?.[1] ?? "";
        resolve({ rc: rc ?? -1, stdout, stderr, reason });
      });
    });
  });
}

/** Returns a skip reason if any of the programs is not installed, otherwise false. */
export function missing(...programs: readonly string[]): string | false {
  const path = `${process.env.PATH}:/usr/sbin:/sbin`;
  const absent = programs.filter(
    (each) => spawnSync("sh", ["-c", `command -v ${each}`], { env: { PATH: path } }).status !== 0,
  );
  return absent.length > 0 && `not installed: ${absent.join(", ")}`;
}

/** True if the process exists and is not a zombie. Suspended processes count as alive. */
export function alive(pid: number): boolean {
  return readParentPid(pid) !== undefined;
}

/** The parent's pid; undefined if the process is gone or a zombie. */
function readParentPid(pid: number): number | undefined {
  try {
    const [, state, parent] = /.*\) (\S) (\d+)/s.exec(readFileSync(`/proc/${pid}/stat`, "utf8")) ?? [];
    return state === "Z" || state === "X" ? undefined : Number(parent);
  } catch {
    return undefined; // gone
  }
}

export function listChildPids(pid: number): number[] {
  const pids = readdirSync("/proc").map(Number).filter(Number.isInteger);
  return pids.filter((each) => readParentPid(each) === pid);
}
