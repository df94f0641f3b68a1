/** A terminal whose standard output goes to a file (`--output-to FILE`). The file is truncated first. */

import { writeFileSync } from "node:fs";
import { openForWriting } from "../../agents/safe-path.js";
import { errorMessage } from "../../core/model/invariant.js";
import { CommandError } from "./command-error.js";
import { ExitCode } from "./exit-codes.js";
import { formatOutput } from "./output.js";
import type { Terminal } from "./terminal.js";

export function fileTerminal(file: string, terminal: Terminal): Terminal {
  try {
    const descriptor = openForWriting(file, "truncate");
    return { ...terminal, print: (output) => writeFileSync(descriptor, formatOutput(output)) };
  } catch (error) {
    throw new CommandError(ExitCode.cannotCreate, `--output-to ${file}: ${errorMessage(error)}`);
  }
}
