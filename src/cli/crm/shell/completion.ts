/**
 * Tab completion of levels, commands, options and arguments. Arguments are completed by their names in the command's
 * synopsis (`<rsc>`, `[node]`, `<set|delete|show>`). `configure` statements are handled in configuration-completion.ts.
 *
 * All I/O goes through `names`. An invalid line has no candidates and never causes an error.
 */
import type { Names } from "./completion-source.js";
import { allResources } from "../../../core/cib/configuration.js";
import { sortedNames } from "../../../core/model/names.js";
import { splitStatements } from "../../../formats/crm/lexer.js";
import { CommandError } from "../../common/command-error.js";
import type { Command } from "../command.js";
import { LEVELS, SHELL_WORDS, spellings, TOP_COMMANDS } from "../command-line/command-table.js";
import { LEVELS_HERE, loadLevel } from "../command-line/levels.js";
import { findTarget, optionNames, type Target } from "../command-line/parser.js";
import { configurationCandidates } from "./configuration-completion.js";

/** Completes `line`, the text up to the cursor. Returns the candidates and the partial word, as readline expects. */
export async function complete(line: string, level: string | undefined, names: Names): Promise<[string[], string]> {
  const begun = /[^\s"']*$/.exec(line)?.[0] ?? "";
  const before = wordsOf(line.slice(0, line.length - begun.length));
  const candidates = before ? await candidatesAfter(before, begun, level, names) : [];
  const fitting = sortedNames(new Set(candidates.filter((candidate) => candidate.startsWith(begun))));
  const [only = "", ...others] = fitting;
  const isWhole = only !== "" && others.length === 0 && !/[=:./]$/.test(only);
  return [isWhole ? [`${only} `] : fitting, begun];
}

/** Returns undefined if the text ends inside quotes. */
function wordsOf(text: string): string[] | undefined {
  let isWhole = true;
  const [statement = []] = splitStatements(text, () => {
    isWhole = false;
  });
  return isWhole ? statement.map((word) => word.text) : undefined;
}

async function candidatesAfter(
  before: readonly string[],
  begun: string,
  level: string | undefined,
  names: Names,
): Promise<readonly string[]> {
  if (before.length === 0) return [...(await commandNames(level, begun)), ...spelled(SHELL_WORDS, begun), "help"];
  const target = targetOf(before, level);
  switch (target?.kind) {
    case "go":
      if (before[0] === "cd")
        return before.length === 1 ? ["..", ...Object.keys(LEVELS_HERE).map((name) => `../${name}`)] : [];
      return target.level === undefined ? [] : commandNames(target.level, begun);
    case "help":
      return target.words.length > 1 ? [] : commandNames(target.words[0], begun);
    case "command":
      return argumentsOf(target, begun, names);
    default:
      return [];
  }
}

function targetOf(words: readonly string[], level: string | undefined): Target | undefined {
  try {
    return findTarget(words, level);
  } catch (error) {
    if (error instanceof CommandError) return undefined;
    throw error;
  }
}

async function commandNames(level: string | undefined, begun: string): Promise<string[]> {
  const supported = await loadLevel(level);
  const all = level === undefined ? TOP_COMMANDS : (LEVELS[level] ?? {});
  const here = Object.fromEntries(Object.entries(all).filter(([name]) => Object.hasOwn(supported, name)));
  return [...spelled(here, begun), ...(level === undefined ? Object.keys(LEVELS_HERE) : [])];
}

/** Aliases are offered only after the first letter has been typed. */
function spelled(words: Readonly<Record<string, readonly string[]>>, begun: string): string[] {
  return begun === "" ? Object.keys(words) : [...spellings(words).keys()];
}

// ---- arguments ----

async function argumentsOf(
  { level, name, rest }: Extract<Target, { kind: "command" }>,
  begun: string,
  names: Names,
): Promise<readonly string[]> {
  const command = (await loadLevel(level))[name];
  if (!command) return [];
  if (begun.startsWith("-")) return optionNames(command);
  const words = rest.filter((word) => !word.startsWith("-"));
  if (level === "configure") return configurationCandidates(name, words, begun, names);
  const argument = argumentAt(command, words.length);
  return level === "cib" && argument === "name" ? names.shadows() : named(argument, words, names);
}

/** The name of the argument at a position. A variadic last argument covers all later positions. */
function argumentAt(command: Command, place: number): string {
  const all = [...command.arguments.matchAll(/[<[]([^>\]]+)[>\]]/g)].map((match) => match[1] ?? "");
  const last = all.at(-1) ?? "";
  return (all[place] ?? (last.endsWith("...") ? last : "")).replace("...", "");
}

async function named(argument: string, words: readonly string[], names: Names): Promise<readonly string[]> {
  if (argument.includes("|")) return argument.split("|");
  switch (argument) {
    case "node":
    case "nodes":
      return names.nodes;
    case "rsc":
      return allResources(names.configuration).map(({ id }) => id);
    case "force":
      return ["force"];
    case "agent":
      return names.agents();
    case "attribute":
      return Object.keys(names.configuration.nodes[words[0] ?? ""]?.attributes ?? {});
    default:
      return [];
  }
}
