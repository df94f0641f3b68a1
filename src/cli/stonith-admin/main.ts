/** `stonith_admin`: fences nodes, and queries and configures fence devices. */

import { asCommandError, errorLines } from "../common/command-error.js";
import { processTerminal } from "../common/terminal.js";
import { Session } from "../operations/session.js";
import { NO_OPTIONS } from "../operations/session-services.js";
import { readAdminOptions } from "./options.js";
import { runTask } from "./tasks.js";

/** Returns the exit code. */
export async function stonithAdmin(argv: readonly string[]): Promise<number> {
  const terminal = processTerminal();
  const session = new Session(terminal, { ...NO_OPTIONS, yes: true, isTool: true });
  try {
    return await session.runCommand(() => runTask(session, readAdminOptions(argv)));
  } catch (error) {
    const failure = asCommandError(error);
    for (const line of errorLines(failure)) terminal.printError(`stonith_admin: ${line}`);
    return failure.exitCode;
  } finally {
    session.close();
  }
}
