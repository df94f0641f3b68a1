/** The child process of command-runner.ts. It runs commands one after another, without restarting Node.js. */
import { join } from "node:path";
import { COMMANDS, ROOT } from "./commands.js";

/** Marks the end of a command's output on a stream. */
export const END_OF_OUTPUT = "\u001e";

/** The shell's exit code for an unknown command. */
const NOT_FOUND = 127;

export interface CommandRequest {
  readonly tool: string;
  readonly argv: readonly string[];
}

// Each command adds a listener for EPIPE.
process.stdout.setMaxListeners(0);

process.on("message", async ({ tool, argv }: CommandRequest) => {
  const exitCode = await run(tool, argv);
  for (const stream of [process.stdout, process.stderr]) stream.write(END_OF_OUTPUT);
  process.send?.(exitCode);
});

async function run(tool: string, argv: readonly string[]): Promise<number> {
  const [, name, value] = /^(\w+)=(.*)$/.exec(tool) ?? [];
  if (name !== undefined) return runWithVariable(name, value, argv);
  const entryPoint = COMMANDS[tool];
  return entryPoint ? (await import(join(ROOT, entryPoint.module)))[entryPoint.name](argv) : NOT_FOUND;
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
