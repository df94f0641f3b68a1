/** The entry point of every program, from bin/command.js. */
import { createRequire } from "node:module";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

export const ROOT = fileURLToPath(new URL("../../../../", import.meta.url));

/** Marks the end of a command's output on a stream of command-runner-process.ts. */
export const END_OF_OUTPUT = "\u001e";

export const { COMMANDS, currentBundle } = createRequire(import.meta.url)(join(ROOT, "bin/command.js")) as {
  readonly COMMANDS: Readonly<Record<string, { readonly module: string; readonly name: string }>>;
  readonly currentBundle: (command: string) => string | undefined;
};
