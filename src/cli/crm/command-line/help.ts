/** `crm help [LEVEL [COMMAND]]` and the shell's `ls`. */
import { inColumns } from "../columns.js";
import { commandName } from "../command.js";
import { LEVELS, SHELL_WORDS, TOP_COMMANDS } from "./command-table.js";
import { EXAMPLES } from "./examples.js";
import { LEVELS_HERE, loadLevel } from "./levels.js";
import { commandHelp, findHelpTopic, globalHelp } from "./parser.js";
import { refusal } from "./unsupported.js";

const IN_THE_SHELL: readonly (readonly [typed: string, does: string])[] = [
  ["LEVEL", "Enter a level."],
  ["up, .., cd [../LEVEL]", "Leave the level, or change to another."],
  ["ls", "List the commands of the current level."],
  ["help [COMMAND], ?", "Show help."],
  ["quit, exit, bye", "Exit the shell."],
];

export async function helpLines(words: readonly string[]): Promise<readonly string[]> {
  const topic = findHelpTopic(words);
  switch (topic.kind) {
    case "command":
      return commandLines(topic.level, topic.name);
    case "level":
      return levelLines(topic.level);
    case "everything":
      return overview();
  }
}

/** The output of `ls`: the commands available at a level. */
export function nameLines(level: string | undefined): readonly string[] {
  const here =
    level === undefined ? [...Object.keys(LEVELS), ...Object.keys(TOP_COMMANDS)] : Object.keys(LEVELS[level] ?? {});
  return inColumns([...here, ...Object.keys(SHELL_WORDS)]);
}

async function commandLines(level: string | undefined, name: string): Promise<readonly string[]> {
  const command = (await loadLevel(level))[name];
  if (!command) return [refusal(level, name).message];
  const help = commandHelp(commandName(level, name), command).trimEnd();
  const examples = EXAMPLES[[level, name].filter(Boolean).join(" ")] ?? [];
  return examples.length === 0 ? [help] : [help, "", "Examples:", ...examples.map((line) => `  ${line}`)];
}

async function overview(): Promise<readonly string[]> {
  return [
    globalHelp(),
    "",
    "Commands:",
    ...(await levelLines(undefined)),
    "",
    "Levels (`crm help LEVEL` lists a level's commands; `crm LEVEL` opens the shell at that level):",
    ...Object.entries(LEVELS_HERE).map(([level, { about }]) => row(level, about)),
    "",
    "Shell commands (run `crm` without arguments to open the shell):",
    ...IN_THE_SHELL.map(([typed, does]) => row(typed, does)),
  ];
}

async function levelLines(level: string | undefined): Promise<readonly string[]> {
  const commands = Object.entries(await loadLevel(level));
  if (commands.length === 0) return [refusal(level, "").message];
  return commands.map(([name, command]) => row(`${name} ${command.arguments}`.trimEnd(), command.summary));
}

const LEFT = 30;

/** A name that is too long for the left column gets its own line. */
function row(left: string, right: string): string {
  return left.length < LEFT ? `  ${left.padEnd(LEFT)}${right}` : `  ${left}\n  ${" ".repeat(LEFT)}${right}`;
}
