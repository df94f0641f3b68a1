/**
 * The child process of command-runner.ts. It runs commands one after another, without restarting Node.js. A command's
 * bundle is evaluated again for each run, so nothing that one command keeps in a module reaches the next.
 */
import { randomUUID } from "node:crypto";
import { closeSync, openSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import type { Clock } from "../../../src/cli/common/clock.js";
import { COMMANDS, currentBundle, END_OF_OUTPUT, ROOT } from "./commands.js";

/** The shell's exit code for an unknown command. */
const NOT_FOUND = 127;
const INPUT_FILE = join(tmpdir(), `quorate-input-${randomUUID()}`);

export interface CommandRequest {
  readonly tool: string;
  readonly argv: readonly string[];
  /** Standard input. It is empty by default. */
  readonly input?: string | undefined;
  /** The working directory and the whole environment, for this command and the later ones. */
  readonly context?: { readonly cwd: string; readonly env: NodeJS.ProcessEnv } | undefined;
}

type Module = Record<string, (argv: readonly string[], clock?: Clock) => Promise<number>>;

interface Bundle {
  loadEntry(path: string): Module;
}

const { SplitBundle } = createRequire(import.meta.url)(join(ROOT, "bin/split-bundle.js")) as {
  readonly SplitBundle: new (file: string) => Bundle;
};
const bundles = new Map<string, Bundle>();
const loaders = new Map<string, () => Module | Promise<Module>>();

/** Asks the test to let time pass in the cluster behind `socket`. It answers with the milliseconds that have passed. */
export interface SleepRequest {
  readonly socket: string;
  readonly ms: number;
}

let elapsedMs = 0;
const sleepers: (() => void)[] = [];
const clock: Clock = {
  now: () => elapsedMs,
  sleep: (ms) =>
    new Promise((resolve) => {
      sleepers.push(resolve);
      process.send?.({ socket: process.env.QUORATE_SOCKET ?? "", ms } satisfies SleepRequest);
    }),
};

process.on("message", async (message: CommandRequest | number) => {
  if (typeof message === "number") {
    elapsedMs += message;
    return sleepers.shift()?.();
  }
  const { tool, argv, input = "", context } = message;
  if (context) {
    process.chdir(context.cwd);
    for (const name of Object.keys(process.env)) delete process.env[name];
    Object.assign(process.env, context.env);
  }
  replaceStandardInput(input);
  const exitCode = await run(tool, argv);
  // Each command adds a listener for EPIPE.
  process.stdout.removeAllListeners("error");
  for (const stream of [process.stdout, process.stderr]) stream.write(END_OF_OUTPUT);
  process.send?.(exitCode);
});

/** Commands read either the stream or the descriptor. */
function replaceStandardInput(input: string): void {
  const stream = Readable.from([Buffer.from(input)], { objectMode: false });
  Object.defineProperty(process, "stdin", { value: stream, configurable: true });
  writeFileSync(INPUT_FILE, input, { flag: "wx" });
  // A new descriptor gets the lowest free number.
  closeSync(0);
  if (openSync(INPUT_FILE, "r") !== 0) throw new Error("cannot replace standard input");
  rmSync(INPUT_FILE);
}

async function run(tool: string, argv: readonly string[]): Promise<number> {
  const [, name, value] = /^(\w+)=(.*)$/.exec(tool) ?? [];
  if (name !== undefined) return runWithVariable(name, value, argv);
  const entryPoint = COMMANDS[tool];
  if (!entryPoint) return NOT_FOUND;
  const load = loaders.get(tool) ?? createLoader(tool, entryPoint.module);
  loaders.set(tool, load);
  return (await load())[entryPoint.name]?.(argv, tool === "crm" ? clock : undefined) ?? NOT_FOUND;
}

/** After a compilation without a build there is no current bundle. The commands then share their modules. */
function createLoader(tool: string, modulePath: string): () => Module | Promise<Module> {
  const bundle = currentBundle(tool);
  if (!bundle) return () => import(join(ROOT, modulePath));
  const opened = bundles.get(bundle) ?? new SplitBundle(bundle);
  bundles.set(bundle, opened);
  return () => opened.loadEntry(modulePath);
}

/** Runs a command with a variable set, as `NAME=VALUE command` does in a shell. */
async function runWithVariable(
  name: string,
  value: string | undefined,
  [tool = "", ...argv]: readonly string[],
): Promise<number> {
  process.env[name] = value;
  try {
    return await run(tool, argv);
  } finally {
    delete process.env[name];
  }
}
