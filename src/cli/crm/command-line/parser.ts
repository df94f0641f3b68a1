/**
 * Parses `crm [OPTIONS] LEVEL COMMAND ARGUMENTS`.
 *
 * Common options may appear before the level or after the command. Levels and commands may be abbreviated
 * (abbreviations.ts). Parsing never contacts the cluster.
 */

import type { Command as Parser } from "commander";
import { parseBoolean } from "../../../core/model/boolean.js";
import { isPrintable } from "../../../core/model/printable.js";
import { mapValues } from "../../../core/model/records.js";
import { defined } from "../../../formats/common/defined.js";
import { refuseUnsupportedEnvironment } from "../../common/cib-environment.js";
import { notSupported, usageError } from "../../common/command-error.js";
import { createParser, refuseMisreadArguments, runParser } from "../../common/command-line.js";
import type { CommonOptions } from "../../operations/session.js";
import { type Command, type CommandOption, PREVIEW_OPTIONS } from "../command.js";
import { DISPLAY_STYLES, overridePreferences, preference } from "../preferences.js";
import { matchWord } from "./abbreviations.js";
import { type AliasTable, LEVELS, SHELL_COMMANDS, SUBLEVELS, spellings, TOP_COMMANDS } from "./command-table.js";

/** The common options as given on the command line, before preferences are applied. */
export interface CommonFlags extends Omit<CommonOptions, "colour"> {
  readonly display?: string;
}

export interface TopLevelArguments {
  readonly options: CommonFlags;
  readonly words: readonly string[];
  /** The script to read commands from. */
  readonly file?: string;
  readonly show?: "version" | "help";
}

export type LineTarget =
  | { readonly kind: "command"; readonly level?: string; readonly name: string; readonly rest: readonly string[] }
  | { readonly kind: "help"; readonly words: readonly string[] }
  /** Enters a level, or the top level. On the command line, this opens the shell there. */
  | { readonly kind: "go"; readonly level?: string }
  | { readonly kind: "list" }
  | { readonly kind: "leave" };

export interface CommandLine {
  readonly args: readonly string[];
  readonly written?: readonly string[];
  readonly commandOptions: Readonly<Record<string, unknown>>;
  readonly common: CommonFlags;
  readonly help: boolean;
}

const COMMON_OPTIONS: readonly CommandOption[] = [
  { flags: "-F, --force", summary: "Answer yes to all prompts and skip safety checks." },
  { flags: "-y, --yes", summary: "Answer yes to all prompts." },
  { flags: "-n, --no", summary: "Answer no to all prompts." },
  { flags: "-w, --wait", summary: "Wait until the cluster has carried out the change." },
  {
    flags: "--no-undo",
    summary: "Keep a change even if it breaks a service. --force implies this, except for managed files.",
  },
  { flags: "--comment <text>", summary: "Comment to record in the configuration history." },
  { flags: "-D, --display <style>", summary: "Output style: plain, color or color-always." },
  { flags: "-h, --help", summary: "Show help." },
];

/** Every command that changes something has these options. Before the level, they apply to all commands of a script. */
export const CHANGE_OPTIONS: readonly CommandOption[] = [
  { flags: "--dry-run", summary: "Check the change and show its impact, but change nothing." },
  ...PREVIEW_OPTIONS,
];

/** Options that are accepted only before the level. */
const GLOBAL_OPTIONS: readonly CommandOption[] = [
  ...CHANGE_OPTIONS,
  { flags: "-f, --file <file>", summary: "Read commands from a file (- for standard input)." },
  { flags: "-c, --cib <shadow>", summary: "Use a shadow CIB (see `crm cib new`) instead of the live configuration." },
  {
    flags: "-H, --history <report>",
    summary: "Read the journal from an archive or directory made by `crm report`.",
  },
  { flags: "-d, --debug", summary: "Show each request to the daemon and its duration." },
  { flags: "-o, --opt <name=value...>", summary: "Set NAME=VALUE (see `crm options`) for this run." },
  { flags: "--version", summary: "Show the version." },
];

const UNSUPPORTED_OPTIONS: Readonly<Record<string, string>> = {
  "-R, --regression-tests": "it is specific to crmsh's own test suite",
  "-X, --profile <file>": "use -d to see how long each request takes",
  "--scriptdir <dir>": "adapt a file from examples/ and load it with `crm configure load update FILE`",
};

export function parseTopLevelArguments(argv: readonly string[]): TopLevelArguments {
  refuseMisreadArguments(argv);
  for (const word of argv) refuseControlCharacters(word);
  const parser = createParser("crm").argument("[words...]").passThroughOptions();
  addOptions(parser, [...COMMON_OPTIONS, ...GLOBAL_OPTIONS]);
  for (const flags of Object.keys(UNSUPPORTED_OPTIONS)) parser.option(flags);
  runParser(parser, argv);
  const parsed = parser.opts();
  for (const option of parser.options) {
    const advice = UNSUPPORTED_OPTIONS[option.flags];
    if (advice && parsed[option.attributeName()] !== undefined) throw notSupported(`the option ${option.long}`, advice);
  }
  // Checked here as well as on connecting, because commands such as `cluster stop` act without the daemon's socket.
  if (!parsed.help && !parsed.version) refuseUnsupportedEnvironment(process.env);
  overridePreferences(parsed.opt ?? []);
  // Pacemaker's tools also honour CIB_shadow.
  const cib = parsed.cib ?? process.env.CIB_shadow;
  const options = { ...readCommonOptions(parsed), ...defined({ cib: cib || undefined, history: parsed.history }) };
  const base = { options, words: parser.args, ...defined({ file: parsed.file }) };
  if (parsed.version) return { ...base, show: "version" };
  return parsed.help ? { ...base, show: "help" } : base;
}

/** Resolves `words` to a command or a shell action. `currentLevel` is undefined at the top level. */
export function findTarget(words: readonly string[], currentLevel?: string): LineTarget {
  const [first, ...rest] = words;
  if (first === undefined) return { kind: "go", ...(currentLevel && { level: currentLevel }) };
  const commands = currentLevel === undefined ? undefined : LEVELS[currentLevel];
  if (currentLevel === undefined || !commands) return findAtTopLevel(first, rest);
  const isGlobalWord = (word: string) => GLOBAL_WORDS.has(word) && !spellings(commands).has(word);
  if (!isGlobalWord(first)) return findInLevel(currentLevel, commands, words);
  if (GLOBAL_WORDS.get(first) !== "help") return findAtTopLevel(first, rest, currentLevel);
  return { kind: "help", words: isGlobalWord(rest[0] ?? "") ? rest : [currentLevel, ...rest] };
}

function findAtTopLevel(first: string, rest: readonly string[], currentLevel?: string): LineTarget {
  const name = resolveWord("", first, GLOBAL_WORDS);
  switch (name) {
    case "help":
      return { kind: "help", words: rest };
    case "quit":
      return { kind: "leave" };
    case "ls":
      return { kind: "list" };
    case "up":
      return { kind: "go" };
    case "cd":
      return resolveCdPath(rest[0] ?? "..", currentLevel);
  }
  const level = LEVELS[name];
  if (!level) return { kind: "command", name, rest };
  return rest.length === 0 ? { kind: "go", level: name } : findInLevel(name, level, rest);
}

/** Resolves a `cd` path such as `..`, `../node` or `/`. Levels do not nest, so only the last component matters. */
function resolveCdPath(path: string, currentLevel?: string): LineTarget {
  const last = path.split("/").at(-1) ?? "";
  if (last === "." && currentLevel !== undefined) return { kind: "go", level: currentLevel };
  if (["", ".", ".."].includes(last)) return { kind: "go" };
  return { kind: "go", level: resolveWord("", last, spellings(levelAliasTable())) };
}

export type HelpTopic =
  | { readonly kind: "everything" }
  | { readonly kind: "level"; readonly level: string }
  | Extract<LineTarget, { kind: "command" }>;

export function findHelpTopic(words: readonly string[]): HelpTopic {
  const target = findTarget(words);
  if (target.kind === "command") return target;
  return target.kind === "go" && target.level !== undefined
    ? { kind: "level", level: target.level }
    : { kind: "everything" };
}

function findInLevel(level: string, commands: AliasTable, input: readonly string[]): LineTarget {
  const [first = "", ...rest] = input;
  if (["-h", "--help", "help"].includes(first)) return { kind: "help", words: [level, ...rest] };
  if (SUBLEVELS[level]?.includes(first)) return findAtTopLevel(first, rest);
  return { kind: "command", level, name: resolveWord(level, first, spellings(commands)), rest };
}

function levelAliasTable(): AliasTable {
  return Object.fromEntries(Object.keys(LEVELS).map((level) => [level, []]));
}

/** The words accepted at the top level. They also work unabbreviated at any level that has no command of that name. */
const GLOBAL_WORDS = spellings({ ...TOP_COMMANDS, ...levelAliasTable(), ...SHELL_COMMANDS });

function resolveWord(level: string, word: string, knownWords: ReadonlyMap<string, string>): string {
  const match = matchWord(word, knownWords);
  const levelSuffix = level ? ` of \`crm ${level}\`` : "";
  switch (match.kind) {
    case "found":
      return match.value;
    case "ambiguous":
      throw usageError(`ambiguous command '${word}'${levelSuffix}: it could be ${match.candidates.join(", ")}`);
    case "unknown": {
      const levels = level ? [] : levelsWithCommand(word);
      const hint =
        levels.length > 0
          ? `: use ${levels.map((each) => `\`crm ${each} ${word}\``).join(" or ")}`
          : match.nearest
            ? ` (did you mean "${match.nearest}"?)`
            : `, known: ${[...new Set(knownWords.values())].join(" ")}`;
      throw usageError(`unknown command '${word}'${levelSuffix}${hint}`);
    }
  }
}

/** Returns the levels that have a command with exactly this name. */
function levelsWithCommand(word: string): readonly string[] {
  return Object.keys(LEVELS).filter((level) => Object.hasOwn(LEVELS[level] ?? {}, word));
}

/**
 * Parses a command's arguments and options. `name` is its full name, such as `crm node fence`. `written` is `rest` with
 * its quotes, if they are known.
 */
export function parseCommandLine(
  name: string,
  command: Command,
  rest: readonly string[],
  written?: readonly string[],
): CommandLine {
  const parser = commandParser(name, command);
  const isQuotedArgument = (index: number) =>
    /^["']-/.test(written?.[index] ?? "") && !written?.[index - 1]?.startsWith("--");
  const words = rest.map((word, index) => (isQuotedArgument(index) || /^-(\d|inf)/i.test(word) ? ESCAPE + word : word));
  // Missing arguments are not an error when help is requested.
  if (words.some((word) => word === "-h" || word === "--help"))
    return { args: [], commandOptions: {}, common: readCommonOptions({}), help: true };
  runParser(parser, words);
  const withoutEscape = <Value>(word: Value) => (typeof word === "string" ? word.replace(ESCAPE, "") : word);
  const parsed = mapValues(parser.opts(), withoutEscape);
  let position = -1;
  const asWritten = (argument: string) => {
    position = words.indexOf(argument, position + 1);
    return written?.[position] ?? argument;
  };
  return {
    args: parser.args.map(withoutEscape),
    ...(written ? { written: parser.args.map(asWritten) } : {}),
    commandOptions: parsed,
    common: readCommonOptions(parsed),
    help: false,
  };
}

/** Keeps commander from taking a negative score (`-inf:`) or a quoted word for an option. Input never contains it. */
const ESCAPE = "\0";

export function commandHelp(name: string, command: Command): string {
  return commandParser(name, command).helpInformation();
}

/** Returns the usage line and the options that may precede the level. */
export function globalHelp(): string {
  const parser = createParser("crm").usage("[OPTIONS] [LEVEL] COMMAND [ARGUMENTS]");
  addOptions(parser, [...COMMON_OPTIONS, ...GLOBAL_OPTIONS]);
  return parser.helpInformation().trimEnd();
}

/** Returns the long options that a command accepts, such as `--force`. */
export function optionNames(command: Command): readonly string[] {
  return longNames([...(command.options ?? []), ...COMMON_OPTIONS]);
}

/** Returns the long options that may precede the command. */
export function topLevelOptionNames(): readonly string[] {
  return longNames([...COMMON_OPTIONS, ...GLOBAL_OPTIONS]);
}

function longNames(options: readonly { readonly flags: string }[]): string[] {
  return options.flatMap(({ flags }) => /--[\w-]+/.exec(flags)?.[0] ?? []);
}

function commandParser(name: string, command: Command): Parser {
  const parser = createParser(name).description(command.summary).allowExcessArguments(false);
  if (command.arguments) parser.arguments(command.arguments);
  const commandOptions = command.options ?? [];
  const options = [...commandOptions, ...commonOptionsFor(commandOptions)];
  const applicable = options.filter(({ isInapplicable }) => !isInapplicable);
  const inapplicable = options.filter(({ isInapplicable }) => isInapplicable);
  const hasArguments = Boolean(command.arguments);
  addOptions(parser, applicable, hasArguments);
  addOptions(parser.optionsGroup("Options that do not apply to Quorate:"), inapplicable, hasArguments);
  return parser;
}

function addOptions(parser: Parser, options: readonly CommandOption[], hasArguments = true): void {
  for (const option of options) {
    const { flags, summary } = effectiveOption(option, hasArguments);
    if (option.flags.endsWith("...>")) parser.option(flags, summary, collectRepeated);
    else parser.option(flags, summary);
  }
}

/**
 * Returns the option as it is parsed and documented. `--fail <node...>` takes several values at once, unless the
 * command has arguments: the next word may then be one, so the option must be repeated.
 */
export function effectiveOption({ flags, summary }: CommandOption, hasArguments: boolean): CommandOption {
  if (!flags.endsWith("...>")) return { flags, summary };
  return { flags: hasArguments ? flags.replace("...", "") : flags, summary: `${summary} May be repeated.` };
}

function collectRepeated(value: string, previousValues: readonly string[] = []): readonly string[] {
  return [...previousValues, value];
}

/** Returns the common options, without the short forms that the command uses itself (`crm cluster init -n NAME`). */
function commonOptionsFor(commandOptions: readonly CommandOption[]): readonly CommandOption[] {
  const shortFlags = commandOptions.map(({ flags }) => /^-\w, /.exec(flags)?.[0]);
  return COMMON_OPTIONS.map(({ flags, summary }) => {
    const conflictingFlag = shortFlags.find((letter) => letter !== undefined && flags.startsWith(letter));
    return { flags: conflictingFlag === undefined ? flags : flags.slice(conflictingFlag.length), summary };
  });
}

function readCommonOptions(parsed: Readonly<Record<string, unknown>>): CommonFlags {
  return {
    force: parsed.force === true,
    yes: parsed.yes === true,
    no: parsed.no === true,
    wait: parsed.wait === true,
    ...(parsed.dryRun === true ? { dryRun: true } : {}),
    ...(parsed.runChecks === true ? { runChecks: true } : {}),
    ...(parsed.showResources === true ? { showResources: true } : {}),
    ...(parsed.undo === false ? { noUndo: true } : {}),
    ...(parsed.debug === true ? { debug: true } : {}),
    ...(typeof parsed.comment === "string" ? { comment: parsed.comment } : {}),
    ...(parsed.display === undefined ? {} : { display: parseDisplay(String(parsed.display)) }),
  };
}

function parseDisplay(display: string): string {
  if (DISPLAY_STYLES.includes(display)) return display;
  if (display === "uppercase") throw notSupported("the display style uppercase", `use ${DISPLAY_STYLES.join(", ")}`);
  throw usageError(`unknown display style '${display}': use plain, color or color-always`);
}

/** Throws a usage error if an option has one value before the level and another after the command. */
export function refuseConflictingOptions(before: CommonFlags, after: CommonFlags): void {
  for (const name of ["comment", "display"] as const) {
    if (after[name] !== undefined && (before[name] ?? after[name]) !== after[name])
      throw usageError(`--${name} is given twice with different values: give it once`);
  }
}

/** Combines the options given before the level with those given after the command. */
export function mergeOptions(before: CommonFlags, after: CommonFlags): CommonFlags {
  return {
    ...before,
    ...after,
    force: before.force || after.force,
    yes: before.yes || after.yes,
    no: before.no || after.no,
    wait: before.wait || after.wait,
  };
}

/** Fills in the user's preferences for options that were not given. */
export function effectiveOptions(
  { display, ...parsed }: CommonFlags,
  stdoutIsTty = process.stdout.isTTY === true,
): CommonOptions {
  const style = display ?? preference("output");
  const supportsColour = stdoutIsTty && !process.env.NO_COLOR && process.env.TERM !== "dumb";
  return {
    ...parsed,
    wait: parsed.wait || parseBoolean(preference("wait")) === true,
    isScreen: stdoutIsTty,
    colour: style === "color-always" || (style === "color" && supportsColour),
  };
}

/** Rejects control characters, which would reach other users' terminals through names and comments. */
export function refuseControlCharacters(word: string): void {
  const index = [...word].findIndex((letter) => !isPrintable(letter));
  if (index >= 0) throw usageError(`control character at position ${index + 1} of ${JSON.stringify(word)}`);
}
