/** `crm help [LEVEL [COMMAND]]` and the shell's `ls`. */
import { formatColumns, wrapText } from "../columns.js";
import { commandName, describeSuperseded } from "../command.js";
import { LEVELS, SHELL_COMMANDS, TOP_COMMANDS } from "./command-table.js";
import { EXAMPLES } from "./examples.js";
import { loadLevel, SUPPORTED_LEVELS } from "./levels.js";
import { commandHelp, findHelpTopic, globalHelp } from "./parser.js";
import { unsupportedCommandError } from "./unsupported.js";

const COMMON_COMMANDS: readonly (readonly [synopsis: string, description: string])[] = [
  ["cluster init", "Create a cluster on this machine."],
  ["cluster join TOKEN", "Add this machine to a cluster."],
  ["setup KIND", "Set up a load-balancer, an address or a service."],
  ["status", "Show the services and any problems."],
  ["why [SERVICE]", "Explain what broke, and what to do."],
  ["node standby|online NODE", "Take a node out of service, or put it back."],
  ["resource move RESOURCE NODE", "Move a service to another node."],
  ["configure show|edit|apply", "Show or change the configuration."],
  ["history events", "Show what has happened."],
];

const SHELL_HELP: readonly (readonly [synopsis: string, description: string])[] = [
  ["LEVEL", "Enter a level."],
  ["up, .., cd [../LEVEL]", "Leave the level, or change to another."],
  ["ls", "List the commands of the current level."],
  ["help [COMMAND], ?", "Show help."],
  ["quit, exit, bye", "Exit the shell."],
];

const PACEMAKER_LEVELS = ["cib", "cibstatus", "corosync", "ra", "site", "options"];

export async function formatHelp(words: readonly string[]): Promise<readonly string[]> {
  const topic = findHelpTopic(words);
  switch (topic.kind) {
    case "command":
      return formatCommandHelp(topic.level, topic.name);
    case "level":
      return formatLevelHelp(topic.level);
    case "everything":
      return formatOverview();
  }
}

/** Returns the output of `ls`: the commands available at a level. */
export function formatCommandNames(level: string | undefined): readonly string[] {
  const names =
    level === undefined ? [...Object.keys(LEVELS), ...Object.keys(TOP_COMMANDS)] : Object.keys(LEVELS[level] ?? {});
  return formatColumns([...names, ...Object.keys(SHELL_COMMANDS)]);
}

async function formatCommandHelp(level: string | undefined, name: string): Promise<readonly string[]> {
  const command = (await loadLevel(level))[name];
  if (!command) return [unsupportedCommandError(level, name).message];
  const help = commandHelp(commandName(level, name), command).trimEnd();
  const examples = EXAMPLES[[level, name].filter(Boolean).join(" ")] ?? [];
  return examples.length === 0 ? [help] : [help, "", "Examples:", ...examples.map((line) => `  ${line}`)];
}

async function formatOverview(): Promise<readonly string[]> {
  const levels = (isSpecialised: boolean) =>
    Object.entries(SUPPORTED_LEVELS)
      .filter(([name]) => PACEMAKER_LEVELS.includes(name) === isSpecialised)
      .map(([name, { description }]) => formatRow(name, description));
  const [usage = "", ...options] = globalHelp().split("\n");
  return [
    usage,
    "",
    "Common commands (add --help for the details of each):",
    ...COMMON_COMMANDS.map(([synopsis, description]) => formatRow(synopsis, description)),
    "",
    "Levels (`crm help LEVEL` lists a level's commands; `crm LEVEL` opens the shell at that level):",
    ...levels(false),
    "",
    "Commands without a level:",
    ...(await formatLevelHelp(undefined)),
    ...options,
    "",
    "Shell commands (run `crm` without arguments to open the shell):",
    ...SHELL_HELP.map(([synopsis, description]) => formatRow(synopsis, description)),
    "",
    "Levels for users of Pacemaker and crmsh:",
    ...levels(true),
  ];
}

async function formatLevelHelp(level: string | undefined): Promise<readonly string[]> {
  const commands = await loadLevel(level);
  if (Object.keys(commands).length === 0) return [unsupportedCommandError(level, "").message];
  const rows = Object.entries(commands)
    .filter(([, command]) => !command.supersededBy)
    .map(([name, command]) => formatRow(`${name} ${command.arguments ?? ""}`.trimEnd(), command.summary));
  return [...rows, ...describeSuperseded(commands).flatMap((text) => wrapText(text, "  ", HELP_WIDTH))];
}

const INDENT = " ".repeat(32);
const HELP_WIDTH = 100;

/** Formats a name and its wrapped description. A name that is too long for the left column gets its own line. */
function formatRow(name: string, description: string): string {
  const nameColumn = `  ${name}`;
  const descriptionColumn = wrapText(description, INDENT, HELP_WIDTH).join("\n");
  return nameColumn.length < INDENT.length
    ? nameColumn + descriptionColumn.slice(nameColumn.length)
    : `${nameColumn}\n${descriptionColumn}`;
}
