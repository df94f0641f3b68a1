import { type ChildProcess, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { fileURLToPath } from "node:url";
import { freePort } from "./loopback.js";
import { temporaryDirectory } from "./temporary-directory.js";

/** Relative to the compiled file in dist/test/unit/daemon. */
export const PROGRAM = fileURLToPath(new URL("../../../../bin/quorated.js", import.meta.url));

interface Exit {
  readonly code: number | null;
  readonly output: string;
}

/** Returns the started process, which is killed when the test ends. */
export function quorated(
  context: TestContext,
  args: readonly string[],
  env = process.env,
): { child: ChildProcess; exited: Promise<Exit> } {
  const child = spawn(process.execPath, [PROGRAM, ...args], { stdio: ["ignore", "pipe", "pipe"], env });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream?.on("data", (chunk) => (output += chunk));
  context.after(() => child.kill("SIGKILL"));
  return { child, exited: once(child, "close").then(([code]) => ({ code, output })) };
}

export interface NodeSetup {
  readonly directory: string;
  readonly config: string;
  readonly socket: string;
  readonly env?: NodeJS.ProcessEnv;
}

/** Returns the files of a one-node cluster in a temporary directory. `change` edits its quorate.yaml. */
export async function setUpNode(
  context: TestContext,
  change: (yaml: string) => string = (yaml) => yaml,
): Promise<NodeSetup> {
  const directory = temporaryDirectory(context);
  const setup = (name: string) => join(directory, name);
  writeFileSync(setup("key"), `${randomBytes(32).toString("hex")}\n`, { mode: 0o600 });
  const yaml = [
    "cluster: web",
    "node: lb1",
    `port: ${await freePort()}`,
    "token: 1s",
    `key: ${setup("key")}`,
    `state: ${setup("state")}`,
    `run: ${setup("run")}`,
    "nodes:",
    "  - { name: lb1, id: 1, address: 127.0.0.1 }",
  ];
  writeFileSync(setup("quorate.yaml"), change(`${yaml.join("\n")}\n`));
  return { directory, config: setup("quorate.yaml"), socket: setup("run/quorated.sock") };
}
