/** The reference pages for `crm` and for the other programs. */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { type Command, commandName } from "../../src/cli/crm/command.js";
import { LEVELS, TOP_COMMANDS } from "../../src/cli/crm/command-line/command-table.js";
import { EXAMPLES } from "../../src/cli/crm/command-line/examples.js";
import { loadLevel, SUPPORTED_LEVELS } from "../../src/cli/crm/command-line/levels.js";
import { DRY_RUN_OPTION, effectiveOption, globalHelp } from "../../src/cli/crm/command-line/parser.js";
import { unsupportedCommandError } from "../../src/cli/crm/command-line/unsupported.js";
import { code, codeBlock, headingLink, prose, table } from "./markdown.js";

export async function crmPage(): Promise<string[]> {
  const levels = Object.entries(SUPPORTED_LEVELS);
  const blocks = [
    "# crm",
    "`crm` configures and controls the cluster. Its other name, `quorate`, also works [beside crmsh](../how-to/install.md#beside-pacemaker).",
    "`crm help LEVEL COMMAND` shows the same information as this page.",
    "See also [exit codes](exit-codes.md) and [the shell](../how-to/change-configuration.md#use-the-shell).",
    "Every command that changes something also accepts `--dry-run` after its name.",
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
    blocks.push(`## crm ${level}`, ...(await levelBlocks(level)));
  }
  return [...blocks, "## Unsupported crmsh commands", await unsupportedCommandList()];
}

async function levelBlocks(level: string | undefined): Promise<string[]> {
  const described = new Map<string, string>();
  return Object.entries(await loadLevel(level)).flatMap(([name, command]) =>
    commandBlocks(level, name, command, described),
  );
}

/** `described` has the last description of each option of the level, which is not repeated. */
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
    .filter((option) => option !== DRY_RUN_OPTION)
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

export function programsPage(): string[] {
  const manifest: { bin: Record<string, string> } = JSON.parse(readFileSync("package.json", "utf8"));
  const programs = Object.keys(manifest.bin)
    .filter((name) => name !== "crm" && name !== "quorate")
    .sort();
  return [
    "# Programs",
    "The `--help` output of the daemons and of the Pacemaker-compatible tools. [crm](crm.md) has its own page.",
    programs.map((name) => `- ${headingLink(name)}`).join("\n"),
    "## Common options",
    codeBlock("text", COMMON_OPTIONS),
    ...programs.flatMap(programBlocks),
  ];
}

/** The page has these once. scripts/package/man-pages.ts adds them to each program again. */
const COMMON_OPTIONS = `  --output-as <format>  Output format: text (default) or xml.
  --output-to <file>    Write the output to a file.
  -V, --verbose         Ignored.
  -$, --version         Show the version.
  -?, --help            Show this help. (Also: --help-all)`;

function programBlocks(name: string): string[] {
  const help = execFileSync(process.execPath, ["bin/tool.js", name, "--help"], { encoding: "utf8" });
  const words = (text: string) => text.trim().split(/\s+/).join(" ");
  const blocks = help.split("\n\n");
  const own = blocks.filter((block) => words(block) !== `Common options: ${words(COMMON_OPTIONS)}`);
  const common = own.length < blocks.length ? [`Also the ${headingLink("common options")}.`] : [];
  return [`## ${name}`, codeBlock("text", own.join("\n\n")), ...common];
}
