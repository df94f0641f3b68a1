/** Runs a program without a terminal. */
import { CommandProcess, type ToolResult } from "./command-process.js";
import { COMMANDS, currentBundle } from "./commands.js";

export type { ToolResult };

const idleProcesses: CommandProcess[] = [];
process.on("beforeExit", () => Promise.all(idleProcesses.splice(0).map((each) => each.close())));

/** Whether commands can share a process and still start with new modules. */
const hasBundles = currentBundle("crm") !== undefined;

/** The process runs later commands too. Start a launcher in bin/ to test how a program starts, forks or exits. */
export async function runTool(
  tool: string,
  argv: readonly string[],
  socket: string,
  input = "",
  cwd = process.cwd(),
  environment: Readonly<Record<string, string>> = {},
): Promise<ToolResult> {
  if (!(tool in COMMANDS)) throw new Error(`there is no command ${tool}`);
  const env = { ...process.env, QUORATE_SOCKET: socket, TZ: "UTC", NO_COLOR: "1", ...environment };
  const child = idleProcesses.pop() ?? new CommandProcess(cwd, env);
  const result = await child.run({ tool, argv, input, context: { cwd, env } });
  if (hasBundles && result.exitCode !== null) idleProcesses.push(child);
  else await child.close();
  return result;
}
