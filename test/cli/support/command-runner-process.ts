/** The process of a typist (command-runner.ts): runs one command after the other, without Node's start in between. */
import { join } from "node:path";
import { COMMANDS, ROOT } from "./commands.js";

/** Says on a stream that a command has nothing more to say there. */
export const END = "\u001e";

/** As a shell has it. */
const NOT_FOUND = 127;

export interface Typed {
  readonly tool: string;
  readonly argv: readonly string[];
}

// Each command listens for the end of its reader.
process.stdout.setMaxListeners(0);

process.on("message", async ({ tool, argv }: Typed) => {
  const exitCode = await run(tool, argv);
  for (const stream of [process.stdout, process.stderr]) stream.write(END);
  process.send?.(exitCode);
});

async function run(tool: string, argv: readonly string[]): Promise<number> {
  const [, name, value] = /^(\w+)=(.*)$/.exec(tool) ?? [];
  if (name !== undefined) return runWith(name, value, argv);
  const found = COMMANDS[tool];
  return found ? (await import(join(ROOT, found.module)))[found.name](argv) : NOT_FOUND;
}

/** As in a shell, what is set in front of a command counts for that one. */
async function runWith(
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
