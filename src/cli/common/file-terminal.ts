/** A terminal whose standard output goes to a file (`--output-to FILE`). The file is truncated first. */
import { appendFileSync, writeFileSync } from "node:fs";
import { CommandError } from "./command-error.js";
import { ExitCode } from "./exit-codes.js";
import type { Terminal } from "./terminal.js";

export function fileTerminal(file: string, terminal: Terminal): Terminal {
  try {
    writeFileSync(file, "", { mode: 0o600 });
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new CommandError(ExitCode.cannotCreate, `--output-to ${file}: ${reason}`);
  }
  return { ...terminal, print: (line) => appendFileSync(file, `${line}\n`) };
}
