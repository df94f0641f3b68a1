/** `stonith_admin`: fences nodes, and queries and configures fence devices. */
import { asCommandError, errorLines } from "../common/command-error.js";
import { processTerminal } from "../common/terminal.js";
import { Session } from "../operations/session.js";
import { readAdminOptions } from "./options.js";
import { doTask } from "./tasks.js";

/** Returns the exit code. */
export async function stonithAdmin(argv: readonly string[]): Promise<number> {
  const terminal = processTerminal();
  const session = new Session(terminal, { force: false, yes: true, no: false, wait: false, colour: false });
  try {
    return await session.runCommand(() => doTask(session, readAdminOptions(argv)));
  } catch (error) {
    const known = asCommandError(error);
    for (const line of errorLines(known)) terminal.complain(`stonith_admin: ${line}`);
    return known.exitCode;
  } finally {
    session.close();
  }
}
