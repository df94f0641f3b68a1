/** The single node whose files the fixtures have a copy of. */
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { PROJECT, programArgv } from "../../lab/common/project.js";
import type { Machine } from "../../lab/namespaces/machine.js";

/** Has one directory for each version. */
export const FIXTURES = join(PROJECT, "test/fixtures/releases");
/** Relative to a machine's disk, and to `node` in the fixtures. */
export const NODE_DIRECTORIES = ["etc/quorate", "var/lib/quorate"];

/** The data that the generator stores, and that every later version must find. */
export const STORED = {
  secret: "frozen-password",
  file: "/run/site/site.cfg",
  fileContent: "frozen content\n",
  passphrase: "frozen passphrase",
  witnessRevision: { epoch: 4, number: 2 },
  witnessKeys: [Buffer.alloc(32, 1), Buffer.alloc(32, 2)],
} as const;

export function frozenVersions(): string[] {
  return readdirSync(FIXTURES);
}

export interface FrozenNode {
  crm(...args: readonly string[]): Promise<string>;
  /** Stops the daemon, and returns its log. */
  stop(): Promise<string>;
}

/** Starts the daemon on a machine that has its private directories, and waits until it is a member. */
export async function startFrozenNode(machine: Machine): Promise<FrozenNode> {
  const daemon = machine.spawn(programArgv("quorated"), ["ignore", "ignore", "pipe"]);
  let log = "";
  daemon.stderr?.on("data", (chunk) => {
    log += chunk;
  });
  const closed = once(daemon, "close");
  const options = { timeoutMs: 120_000 };
  const crm = (...args: readonly string[]) =>
    machine.runOrFail(programArgv("crm", ...args), options).catch((error: Error) => {
      throw new Error(`${error.message}\nThe daemon's log:\n${log}`);
    });
  await crm("cluster", "wait_for_startup", "60");
  const stop = async () => {
    await machine.runOrFail(programArgv("quorated", "--stop"), options);
    await closed;
    return log;
  };
  return { crm, stop };
}
