/** The reference pages for `crm` and for the other programs. */

import { execFileSync } from "node:child_process";
import { type Command, commandName, describeSuperseded } from "../../src/cli/crm/command.js";
import { LEVELS, TOP_COMMANDS } from "../../src/cli/crm/command-line/command-table.js";
import { EXAMPLES } from "../../src/cli/crm/command-line/examples.js";
import { loadLevel, SUPPORTED_LEVELS } from "../../src/cli/crm/command-line/levels.js";
import { CHANGE_OPTIONS, effectiveOption, globalHelp } from "../../src/cli/crm/command-line/parser.js";
import { unsupportedCommandError } from "../../src/cli/crm/command-line/unsupported.js";
import { isOwnName, summarizeHelp } from "../package/man-pages.js";
import { launchers } from "./launchers.js";
import { code, codeBlock, headingLink, prose, table } from "./markdown.js";

export async function crmPage(): Promise<string[]> {
  const levels = Object.entries(SUPPORTED_LEVELS);
  const blocks = [
    "# crm",
    "`crm` configures and controls the cluster. Its other name, `quorate`, also works [beside crmsh](../how-to/install.md#beside-pacemaker).",
    "`crm help LEVEL COMMAND` shows the same information as this page.",
    "See also [exit codes](exit-codes.md) and [the shell](../how-to/change-configuration.md#use-the-shell).",
    "Every command that changes something also accepts `--dry-run`, `--run-checks` and `--show-resources` after its name.",
    codeBlock("text", globalHelp()),
    "## Levels",
    table(
      ["Level", "Purpose"],
      levels.map(([level, { description }]) => [headingLink(`crm ${level}`), prose(description)]),
    ),
    "## Top-level commands",
    ...(await levelBlocks(undefined)),
  ];
  for (const [level] of levels) {
    const content =
      level === "cibstatus" ? ["`crm help cibstatus` lists these commands of crmsh."] : await levelBlocks(level);
    blocks.push(`## crm ${level}`, ...content);
  }
  return [...blocks, "## Unsupported crmsh commands", await unsupportedCommandList()];
}

async function levelBlocks(level: string | undefined): Promise<string[]> {
  const described = new Map<string, string>();
  const commands = await loadLevel(level);
  const blocks = Object.entries(commands)
    .filter(([, command]) => !command.supersededBy)
    .flatMap(([name, command]) => commandBlocks(level, name, command, described));
  return [...describeSuperseded(commands), ...blocks];
}

/**
 * Returns the Markdown blocks that document a command. `described` has the last description of each option of the
 * level, which is not repeated.
 */
function commandBlocks(
  level: string | undefined,
  name: string,
  command: Command,
  described: Map<string, string>,
): string[] {
  const fullName = commandName(level, name);
  const [summary = "", syntax] = command.summary.split(" Syntax: ");
  const usage = syntax ?? command.arguments ?? "";
  const aliases = (level === undefined ? TOP_COMMANDS : LEVELS[level])?.[name] ?? [];
  const options = (command.options ?? [])
    .filter((option) => !CHANGE_OPTIONS.includes(option))
    .map((option) => effectiveOption(option, Boolean(command.arguments)));
  const repeated = options.filter(({ flags, summary }) => described.get(flags) === summary);
  const rows = options
    .filter((option) => !repeated.includes(option))
    .map(({ flags, summary }) => [code(flags), prose(summary)]);
  for (const option of options) described.set(option.flags, option.summary);
  const examples = EXAMPLES[[level, name].filter(Boolean).join(" ")];
  return [
    `### ${fullName}`,
    ...(usage ? [codeBlock("text", `${fullName} ${usage}`)] : []),
    prose(summary),
    ...(aliases.length > 0 ? [`Aliases: ${aliases.map(code).join(", ")}`] : []),
    ...(rows.length > 0 ? [table(["Option", "Description"], rows)] : []),
    ...(repeated.length > 0 ? [`As above: ${repeated.map(({ flags }) => code(flags)).join(", ")}`] : []),
    ...(examples ? [codeBlock("sh", examples.join("\n"))] : []),
  ];
}

async function unsupportedCommandList(): Promise<string> {
  const messages: string[] = [];
  for (const [level, names] of Object.entries(LEVELS)) {
    const commands = await loadLevel(level);
    const unsupported = level in SUPPORTED_LEVELS ? Object.keys(names).filter((name) => !commands[name]) : [""];
    messages.push(...unsupported.map((name) => unsupportedCommandError(level, name).message));
  }
  return messages.map((message) => `- ${prose(message)}`).join("\n");
}

/** Returns the `--help` output of every program except crm, by name. */
export function readProgramHelp(): Map<string, string> {
  const programs = [...launchers().keys()].filter((name) => name !== "crm" && name !== "quorate").sort();
  const helpOf = (name: string) =>
    execFileSync(process.execPath, ["bin/tool.js", name, "--help"], { encoding: "utf8" });
  return new Map(programs.map((name) => [name, helpOf(name)]));
}

/**
 * Returns the Markdown blocks of the reference page on programs. The tools that exist for the sake of Pacemaker's users
 * get one line each.
 */
export function programsPage(programs: ReadonlyMap<string, string>): string[] {
  const isTaught = (name: string) => isOwnName(name) || name === "crm_mon";
  const tools = [...programs].filter(([name]) => !isTaught(name));
  return [
    "# Programs",
    "[crm](crm.md) has its own page.",
    ...helpBlocks([...programs].filter(([name]) => isTaught(name))),
    "## Pacemaker's and corosync's tools",
    "These exist for [compatibility](../how-to/migrate-from-pacemaker.md#compatibility). `--help` and the man pages list their options.",
    table(
      ["Tool", "Purpose"],
      tools.map(([name, help]) => [code(name), prose(summarizeHelp(help))]),
    ),
  ];
}

export function helpBlocks(programs: Iterable<readonly [name: string, help: string]>): string[] {
  return [...programs].flatMap(([name, help]) => [`## ${name}`, codeBlock("text", help)]);
}
