/** The entry point of every program, from bin/command.js. */
import { createRequire } from "node:module";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

export const ROOT = fileURLToPath(new URL("../../../../", import.meta.url));

export const { COMMANDS } = createRequire(import.meta.url)(join(ROOT, "bin/command.js")) as {
  readonly COMMANDS: Readonly<Record<string, { readonly module: string; readonly name: string }>>;
};
