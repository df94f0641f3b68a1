/** Runs a program in a child process without a terminal. */
import { spawn } from "node:child_process";
import { join } from "node:path";
import { COMMANDS, ROOT } from "./commands.js";

export interface ToolResult {
  readonly stdout: string;
  readonly stderr: string;
  readonly exitCode: number | null;
}

/** The same code as in the launchers in bin/. */
const LAUNCHER_SCRIPT = `require(${JSON.stringify(join(ROOT, "bin/command.js"))}).runCommand(process.argv[1])`;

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
  const child = spawn(process.execPath, ["-e", LAUNCHER_SCRIPT, "--", tool, ...argv], { env, cwd });
  child.stdin.end(input);
  const [stdout, stderr, exitCode] = await Promise.all([
    readAll(child.stdout),
    readAll(child.stderr),
    new Promise<number | null>((resolve) => child.once("close", resolve)),
  ]);
  return { stdout, stderr, exitCode };
}

async function readAll(stream: NodeJS.ReadableStream): Promise<string> {
  let text = "";
  for await (const chunk of stream) text += String(chunk);
  return text;
}
