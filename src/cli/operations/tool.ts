/**
 * Runs the Pacemaker-compatible tools (crm_attribute, crm_resource, crm_node and others). Handles their shared
 * options, text or XML output, and error reporting.
 *
 * Agents run these tools many times a minute, so rarely used modules are imported on demand.
 */

import { writeFileSync } from "node:fs";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { asCommandError, type CommandError, errorLines, failingAs, usageError } from "../common/command-error.js";
import {
  formatHelp,
  HELP_OPTION,
  type OptionSpec,
  optionName,
  type ParsedOptions,
  type ProgramSpec,
  parseOptions,
  refuseUnsupportedOptions,
  VERSION_OPTION,
} from "../common/command-line.js";
import { ExitCode, exitCodeText } from "../common/exit-codes.js";
import { packageVersion } from "../common/installation.js";
import { type CommandOutput, formatOutput, multiLine } from "../common/output.js";
import { processTerminal, type Terminal } from "../common/terminal.js";
import { type Environment, Session } from "./session.js";
import { NO_OPTIONS } from "./session-services.js";

export interface Tool extends ProgramSpec {
  /** Replaces the usual output of `--version`. */
  readonly versionLine?: (version: string) => string;
  /** Returns the output to print, an exit code if the tool has printed everything itself, or nothing for success. */
  readonly run: (options: ParsedOptions, session: Session) => Promise<CommandOutput | number> | Promise<void>;
}

/** The streams and environment of an invocation: this process's, or those of an agent that calls the tool server. */
export interface Caller {
  readonly terminal: Terminal;
  readonly environment: Environment;
}

/** A tool can replace one of these by defining an option with the same long name. */
const COMMON_OPTIONS: readonly OptionSpec[] = [
  ["--output-as <format>", "Output format: text (default) or xml."],
  ["--output-to <file>", "Write the output to a file."],
  ["-V, --verbose", "Ignored."],
  VERSION_OPTION,
  HELP_OPTION,
];

/** Returns the tool's entry point, for bin/command.js and the tool server. */
export function defineTool(tool: Tool): (argv: readonly string[], caller?: Caller) => Promise<number> {
  return (argv, caller) => runTool(tool, argv, caller);
}

/** Runs a tool and reports its errors. Returns the exit code. */
export async function runTool(
  tool: Tool,
  argv: readonly string[],
  caller: Caller = { terminal: processTerminal(), environment: process.env },
): Promise<number> {
  const { terminal } = caller;
  const { versionLine = (version) => `${tool.name} ${version}` } = tool;
  try {
    const program = withCommonOptions(tool);
    const options = parseOptions(program, argv);
    if (options.has("help")) terminal.print(multiLine(formatHelp(program)));
    else if (options.has("version")) terminal.print(multiLine(versionLine(await packageVersion())));
    else return await runAndPrint(tool, options, argv, { ...caller, terminal: await openOutput(options, terminal) });
    return ExitCode.ok;
  } catch (error) {
    return reportError(tool, asCommandError(error), terminal);
  }
}

function withCommonOptions(tool: Tool): ProgramSpec {
  const toolOptionNames = Object.values(tool.options).flat().map(optionName);
  const common = COMMON_OPTIONS.filter((spec) => !toolOptionNames.includes(optionName(spec)));
  return { ...tool, options: { ...tool.options, "Common options": common } };
}

async function runAndPrint(
  tool: Tool,
  options: ParsedOptions,
  argv: readonly string[],
  caller: Caller,
): Promise<number> {
  const { terminal } = caller;
  const asXml = wantsXml(options);
  const printXml = async (content: CommandOutput["xml"], code: number, error?: string) => {
    const { resultXml } = await import("../../status/xml/envelope.js");
    const commandLine = [tool.name, ...argv].join(" ");
    terminal.print(multiLine(resultXml(commandLine, content, { code, message: exitCodeText(code), error })));
  };
  try {
    refuseUnsupportedOptions(tool, options);
    const result = await runInSession(tool, options, caller);
    if (typeof result === "number") return result;
    if (asXml) await printXml(result.xml, result.exitCode ?? ExitCode.ok);
    else for (const text of result.lines) terminal.print(text);
    return result.exitCode ?? ExitCode.ok;
  } catch (error) {
    const failure = asCommandError(error);
    if (!asXml) throw failure;
    await printXml([], failure.exitCode, failure.message);
    return failure.exitCode;
  }
}

async function runInSession(tool: Tool, options: ParsedOptions, caller: Caller): Promise<CommandOutput | number> {
  const common = { ...NO_OPTIONS, force: options.has("force"), yes: true, isTool: true };
  const session = new Session(caller.terminal, common, caller.environment);
  try {
    return await session.runCommand(async () => {
      const result = await tool.run(options, session);
      await session.pendingChanges.commit();
      return result ?? ExitCode.ok;
    });
  } finally {
    session.close();
  }
}

function reportError({ name }: Tool, error: CommandError, terminal: Terminal): number {
  for (const line of errorLines(error)) terminal.printError(`${name}: ${line}`);
  // Debian's VirtualDomain agent looks for this text to tell an unreachable cluster from a missing value.
  if (error.exitCode === ExitCode.disconnected) terminal.printError(`${name}: not connected`);
  return error.exitCode;
}

function wantsXml(options: ParsedOptions): boolean {
  const format = options.get("output-as") ?? "text";
  if (format === "xml" || format === "text") return format === "xml";
  throw usageError(`unknown output format '${format}': use text or xml`);
}

/** Applies `--output-to`, where `-` means standard output. The file is truncated first. */
async function openOutput(options: ParsedOptions, terminal: Terminal): Promise<Terminal> {
  const file = options.get("output-to") ?? "-";
  if (file === "-") return terminal;
  const { openForWriting } = await import("../../agents/safe-path.js");
  const descriptor = failingAs(ExitCode.cannotCreate, `--output-to ${file}`, () => openForWriting(file, "truncate"));
  return { ...terminal, print: (output) => writeFileSync(descriptor, formatOutput(output)) };
}

/**
 * Returns the node to act on: `--node`, else the node that the calling agent runs on, else the local node. As in
 * Pacemaker, the case of `--node` does not matter: callers pass host names, and some convert them to lower case.
 */
export async function targetNode(options: ParsedOptions, session: Session, state?: ClusterState): Promise<string> {
  const agentNode = session.environment.OCF_RESKEY_CRM_meta_on_node;
  const name = options.get("node") ?? agentNode;
  if (name !== undefined && name === agentNode) return name;
  const { self, membership } = state ?? (await session.state({ kind: "nodes" }));
  if (name === undefined || Object.hasOwn(membership.nodes, name)) return name ?? self;
  return Object.keys(membership.nodes).find((node) => node.toLowerCase() === name.toLowerCase()) ?? name;
}
