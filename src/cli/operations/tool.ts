/**
 * What the field's small tools have in common (crm_attribute, crm_resource, crm_node...): their common options, in which form they answer,
 * and how what went wrong is said.
 *
 * Agents start them many times a minute, so they load as little as they can.
 */

import { asCommandError, type CommandError, errorLines, usageError } from "../common/command-error.js";
import { type Given, readLine, type ToolLine, type ToolOptions } from "../common/command-line.js";
import type { Answer } from "../common/command-result.js";
import { ExitCode } from "../common/exit-codes.js";
import { packageVersion } from "../common/installation.js";
import { processTerminal, type Terminal } from "../common/terminal.js";
import { type Environment, Session } from "./session.js";

export interface Tool {
  readonly name: string;
  readonly usage: string;
  readonly options: ToolOptions;
  /** What the words that belong to no option are; absent: there are none. */
  readonly words?: string;
  /**
   * `words`: what belongs to no option; where there are no such words, the values of the option that may be given several times.
   * Answers with what is to be shown, or with the exit code when it has shown everything itself.
   */
  readonly run: (given: Given, session: Session, words: readonly string[]) => Promise<Answer | number>;
}

/** Who uses a tool: a process of its own, or an agent whose call another process answers (tool-server.ts). */
export interface Caller {
  readonly terminal: Terminal;
  readonly environment: Environment;
}

const COMMON: ToolOptions = {
  help: { type: "boolean", short: "?", aliases: ["help-all"] },
  version: { type: "boolean", short: "$" },
  verbose: { type: "boolean", short: "V" },
  "output-as": { type: "string" },
  "output-to": { type: "string" },
};

export function thisProcess(): Caller {
  return { terminal: processTerminal(), environment: process.env };
}

/** The exit code. */
export async function runTool(tool: Tool, argv: readonly string[], caller = thisProcess()): Promise<number> {
  const { terminal } = caller;
  try {
    const line = readLine({ ...COMMON, ...tool.options }, argv);
    if (line.given.has("help")) terminal.print(tool.usage);
    else if (line.given.has("version")) terminal.print(`${tool.name} ${await packageVersion()}`);
    else return await answer(tool, line, argv, { ...caller, terminal: await outputOf(line.given, terminal) });
    return ExitCode.ok;
  } catch (error) {
    return complain(tool, asCommandError(error), terminal);
  }
}

async function answer(tool: Tool, line: ToolLine, argv: readonly string[], caller: Caller): Promise<number> {
  const { terminal } = caller;
  const asXml = wantsXml(line.given);
  const request = [tool.name, ...argv].join(" ");
  try {
    const result = await run(tool, line, caller);
    if (typeof result === "number") return result;
    if (asXml) terminal.print((await import("../../status/xml/envelope.js")).resultXml(request, result));
    else for (const text of result.lines) terminal.print(text);
    return result.exitCode ?? ExitCode.ok;
  } catch (error) {
    const failure = asCommandError(error);
    if (!asXml) throw failure;
    terminal.print((await import("../../status/xml/envelope.js")).failureXml(request, failure));
    return failure.exitCode;
  }
}

async function run(tool: Tool, { given, words, repeated }: ToolLine, caller: Caller): Promise<Answer | number> {
  if (tool.words === undefined && words[0] !== undefined) throw usageError(`Unexpected argument '${words[0]}'`);
  const { terminal, environment } = caller;
  const options = { force: given.has("force"), yes: true, no: false, wait: false, colour: false };
  const session = new Session(terminal, options, environment);
  try {
    return await session.runCommand(async () => {
      const result = await tool.run(given, session, tool.words === undefined ? repeated : words);
      await session.draft.commit();
      return result;
    });
  } finally {
    session.close();
  }
}

function complain({ name }: Tool, error: CommandError, terminal: Terminal): number {
  for (const line of errorLines(error)) terminal.complain(`${name}: ${line}`);
  // By these words Debian's VirtualDomain knows a cluster that is not there from a value that is not.
  if (error.exitCode === ExitCode.disconnected) terminal.complain(`${name}: not connected`);
  return error.exitCode;
}

function wantsXml(given: Given): boolean {
  const form = given.get("output-as") ?? "text";
  if (form === "xml" || form === "text") return form === "xml";
  throw usageError(`there is no output as '${form}': text and xml are known`);
}

/** `-` is standard output. */
async function outputOf(given: Given, terminal: Terminal): Promise<Terminal> {
  const file = given.get("output-to") ?? "-";
  if (file === "-") return terminal;
  const { fileTerminal } = await import("../common/file-terminal.js");
  return fileTerminal(file, terminal);
}

/** Exactly one of these commands; undefined when none was given. */
export function onlyCommand<Name extends string>(given: Given, names: readonly Name[]): Name | undefined {
  const found = names.filter((name) => given.has(name));
  if (found.length > 1) throw usageError(`one of ${found.map((name) => `--${name}`).join(", ")} at a time`);
  return found[0];
}

/** Where an agent is asked by the cluster it is told the node's name; anybody else's is that of the daemon's. */
export async function nodeName(given: Given, session: Session): Promise<string> {
  return given.get("node") ?? session.environment.OCF_RESKEY_CRM_meta_on_node ?? (await session.state()).self;
}
