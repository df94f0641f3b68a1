/**
 * Parses `crm [OPTIONS] LEVEL COMMAND ARGUMENTS`.
 *
 * Common options may appear before the level or after the command. Levels and commands may be abbreviated
 * (abbreviations.ts). Parsing never contacts the cluster.
 */

import type { Command as Parser } from "commander";
import { parseBoolean } from "../../../core/model/boolean.js";
import { refuseUnsupportedEnvironment } from "../../common/cib-environment.js";
import { notSupported, usageError } from "../../common/command-error.js";
import { createParser, runParser } from "../../common/command-line.js";
import type { CommonOptions } from "../../operations/session.js";
import type { Command, CommandOption } from "../command.js";
import { DISPLAYS, givePreferences, preference } from "../preferences.js";
import { matchWord } from "./abbreviations.js";
import { LEVELS, SHELL_WORDS, spellings, TOP_COMMANDS, type Words } from "./command-table.js";

/** The common options as given on the command line, before preferences are applied. */
export interface GivenOptions extends Omit<CommonOptions, "colour"> {
  readonly display?: string;
}

export interface GlobalLine {
  readonly options: GivenOptions;
  readonly words: readonly string[];
  /** The script to read commands from. */
  readonly file?: string;
  readonly show?: "version" | "help";
}

export type Target =
  | { readonly kind: "command"; readonly level?: string; readonly name: string; readonly rest: readonly string[] }
  | { readonly kind: "help"; readonly words: readonly string[] }
  /** Enters a level, or the top level. On the command line, this opens the shell there. */
  | { readonly kind: "go"; readonly level?: string }
  | { readonly kind: "list" }
  | { readonly kind: "leave" };

export interface CommandLine {
  readonly words: readonly string[];
  readonly own: Readonly<Record<string, unknown>>;
  readonly common: GivenOptions;
  readonly help: boolean;
}

const COMMON: readonly CommandOption[] = [
  { flags: "-F, --force", summary: "Answer yes to all prompts and skip safety checks." },
  { flags: "-y, --yes", summary: "Answer yes to all prompts." },
  { flags: "-n, --no", summary: "Answer no to all prompts." },
  { flags: "-w, --wait", summary: "Wait until the cluster has carried out the change." },
  { flags: "--comment <text>", summary: "Comment to record in the configuration history." },
  { flags: "-D, --display <how>", summary: "Output style: plain, color or color-always." },
  { flags: "-h, --help", summary: "Show help." },
];

/** Options that are accepted only before the level. */
const BEFORE: readonly CommandOption[] = [
  { flags: "-f, --file <file>", summary: "Read commands from a file (- for standard input)." },
  { flags: "-c, --cib <shadow>", summary: "Use a shadow CIB (see `crm cib new`) instead of the live configuration." },
  {
    flags: "-H, --history <report>",
    summary: "Read the journal from an archive or directory made by `crm report`.",
  },
  { flags: "-d, --debug", summary: "Show each request to the daemon and its duration." },
  { flags: "-o, --opt <setting...>", summary: "Set NAME=VALUE (see `crm options`) for this run." },
  { flags: "--version", summary: "Show the version." },
];

const INSTEAD: Readonly<Record<string, string>> = {
  "-R, --regression-tests": "it is specific to crmsh's own test suite",
  "-X, --profile <file>": "use -d to see how long each request takes",
  "--scriptdir <dir>": "adapt a file from examples/ and load it with `crm configure load update FILE`",
};

export function parseGlobalLine(argv: readonly string[]): GlobalLine {
  for (const word of argv) refuseControlCharacters(word);
  const parser = createParser("crm").argument("[words...]").passThroughOptions();
  addOptions(parser, [...COMMON, ...BEFORE]);
  for (const flags of Object.keys(INSTEAD)) parser.option(flags);
  runParser(parser, argv);
  const given = parser.opts();
  for (const option of parser.options) {
    const advice = INSTEAD[option.flags];
    if (advice && given[option.attributeName()] !== undefined) throw notSupported(`the option ${option.long}`, advice);
  }
  // Checked here as well as on connecting, because commands such as `cluster stop` act without the daemon's socket.
  if (!given.help && !given.version) refuseUnsupportedEnvironment(process.env);
  givePreferences(given.opt ?? []);
  // Pacemaker's tools also honour CIB_shadow.
  const cib = given.cib ?? process.env.CIB_shadow;
  const options = {
    ...givenOptions(given),
    ...(typeof cib === "string" && cib !== "" ? { cib } : {}),
    ...(typeof given.history === "string" ? { history: given.history } : {}),
  };
  const base = { options, words: parser.args, ...(typeof given.file === "string" ? { file: given.file } : {}) };
  if (given.version) return { ...base, show: "version" };
  return given.help ? { ...base, show: "help" } : base;
}

/** Resolves `words` to a command or a shell action. `at` is the current level, or undefined at the top. */
export function findTarget(words: readonly string[], at?: string): Target {
  const [first, ...rest] = words;
  if (first === undefined) return { kind: "go", ...(at && { level: at }) };
  const commands = at === undefined ? undefined : LEVELS[at];
  if (at === undefined || !commands) return findAtTop(first, rest);
  const isElsewhere = (word: string) => EVERYWHERE.has(word) && !spellings(commands).has(word);
  if (!isElsewhere(first)) return findInLevel(at, commands, words);
  if (EVERYWHERE.get(first) !== "help") return findAtTop(first, rest, at);
  return { kind: "help", words: isElsewhere(rest[0] ?? "") ? rest : [at, ...rest] };
}

function findAtTop(first: string, rest: readonly string[], at?: string): Target {
  const name = chooseWord("", first, EVERYWHERE);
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
      return followPath(rest[0] ?? "..", at);
  }
  const level = LEVELS[name];
  if (!level) return { kind: "command", name, rest };
  return rest.length === 0 ? { kind: "go", level: name } : findInLevel(name, level, rest);
}

/** Resolves a `cd` path such as `..`, `../node` or `/`. Levels do not nest, so only the last component matters. */
function followPath(path: string, at?: string): Target {
  const last = path.split("/").at(-1) ?? "";
  if (last === "." && at !== undefined) return { kind: "go", level: at };
  if (["", ".", ".."].includes(last)) return { kind: "go" };
  return { kind: "go", level: chooseWord("", last, spellings(plainLevels())) };
}

export type HelpTopic =
  | { readonly kind: "everything" }
  | { readonly kind: "level"; readonly level: string }
  | Extract<Target, { kind: "command" }>;

export function findHelpTopic(words: readonly string[]): HelpTopic {
  const target = findTarget(words);
  switch (target.kind) {
    case "command":
      return target;
    case "go":
      return target.level === undefined ? { kind: "everything" } : { kind: "level", level: target.level };
    default:
      return { kind: "everything" };
  }
}

function findInLevel(level: string, words: Words, typed: readonly string[]): Target {
  const [first = "", ...rest] = typed;
  if (["-h", "--help", "help"].includes(first)) return { kind: "help", words: [level, ...rest] };
  return { kind: "command", level, name: chooseWord(level, first, spellings(words)), rest };
}

function plainLevels(): Words {
  return Object.fromEntries(Object.keys(LEVELS).map((level) => [level, []]));
}

/** The words accepted at the top level. They also work unabbreviated at any level that has no command of that name. */
const EVERYWHERE = spellings({ ...TOP_COMMANDS, ...plainLevels(), ...SHELL_WORDS });

function chooseWord(level: string, word: string, all: ReadonlyMap<string, string>): string {
  const match = matchWord(word, all);
  const where = level ? ` of \`crm ${level}\`` : "";
  switch (match.kind) {
    case "found":
      return match.value;
    case "ambiguous":
      throw usageError(`ambiguous command '${word}'${where}: it could be ${match.candidates.join(", ")}`);
    case "unknown": {
      const levels = level ? [] : levelsWith(word);
      const hint =
        levels.length > 0
          ? `: use ${levels.map((each) => `\`crm ${each} ${word}\``).join(" or ")}`
          : match.nearest
            ? `, nearest: ${match.nearest}`
            : `, known: ${[...new Set(all.values())].join(" ")}`;
      throw usageError(`unknown command '${word}'${where}${hint}`);
    }
  }
}

/** The levels that have a command with exactly this name. */
function levelsWith(word: string): readonly string[] {
  return Object.keys(LEVELS).filter((level) => Object.hasOwn(LEVELS[level] ?? {}, word));
}

/** Parses a command's arguments and options. `name` is its full name, such as `crm node fence`. */
export function parseCommandLine(name: string, command: Command, rest: readonly string[]): CommandLine {
  const parser = commandParser(name, command);
  // Missing arguments are not an error when help is requested.
  if (rest.some((word) => word === "-h" || word === "--help")) {
    return { words: [], own: {}, common: givenOptions({}), help: true };
  }
  runParser(parser, rest.map(guarded));
  const given = parser.opts();
  return { words: parser.args.map(unguarded), own: given, common: givenOptions(given), help: false };
}

/** Prefixed to negative scores (`-inf:`) so that commander does not treat them as options. Input never contains it. */
const GUARD = "\0";

function guarded(word: string): string {
  return /^-(\d|inf)/i.test(word) ? `${GUARD}${word}` : word;
}

function unguarded(word: string): string {
  return word.startsWith(GUARD) ? word.slice(GUARD.length) : word;
}

export function commandHelp(name: string, command: Command): string {
  return commandParser(name, command).helpInformation();
}

/** The usage line and the options that may precede the level. */
export function globalHelp(): string {
  const parser = createParser("crm").usage("[OPTIONS] [LEVEL] COMMAND [ARGUMENTS]");
  addOptions(parser, [...COMMON, ...BEFORE]);
  return parser.helpInformation().trimEnd();
}

/** The long options that a command accepts, such as `--force`. */
export function optionNames(command: Command): readonly string[] {
  const options = [...(command.options ?? []), ...COMMON];
  return options.flatMap(({ flags }) => /--[\w-]+/.exec(flags)?.[0] ?? []);
}

function commandParser(name: string, command: Command): Parser {
  const parser = createParser(name).description(command.summary).allowExcessArguments(false);
  if (command.arguments) parser.arguments(command.arguments);
  const own = command.options ?? [];
  addOptions(parser, [...own, ...commonBeside(own)]);
  return parser;
}

function addOptions(parser: Parser, options: readonly CommandOption[]): void {
  for (const { flags, summary } of options) {
    if (flags.endsWith("...>")) parser.option(flags.replace("...", ""), `${summary} May be repeated.`, collect);
    else parser.option(flags, summary);
  }
}

/** Collects a repeated option. Each occurrence takes one value, because the next word may be an argument. */
function collect(value: string, before: readonly string[] = []): readonly string[] {
  return [...before, value];
}

/** The common options, without the short forms that the command uses itself (`crm cluster init -n NAME`). */
function commonBeside(own: readonly CommandOption[]): readonly CommandOption[] {
  const letters = own.map(({ flags }) => /^-\w, /.exec(flags)?.[0]);
  return COMMON.map(({ flags, summary }) => {
    const taken = letters.find((letter) => letter !== undefined && flags.startsWith(letter));
    return { flags: taken === undefined ? flags : flags.slice(taken.length), summary };
  });
}

function givenOptions(given: Readonly<Record<string, unknown>>): GivenOptions {
  return {
    force: given.force === true,
    yes: given.yes === true,
    no: given.no === true,
    wait: given.wait === true,
    ...(given.debug === true ? { debug: true } : {}),
    ...(typeof given.comment === "string" ? { comment: given.comment } : {}),
    ...(given.display === undefined ? {} : { display: readDisplay(String(given.display)) }),
  };
}

function readDisplay(display: string): string {
  if (DISPLAYS.includes(display)) return display;
  if (display === "uppercase") throw notSupported("the display uppercase", "the display style uppercase");
  throw usageError(`unknown display style '${display}': use plain, color or color-always`);
}

/** Combines the options given before the level with those given after the command. */
export function bothSides(before: GivenOptions, behind: GivenOptions): GivenOptions {
  return {
    ...before,
    ...behind,
    force: before.force || behind.force,
    yes: before.yes || behind.yes,
    no: before.no || behind.no,
    wait: before.wait || behind.wait,
  };
}

/** Fills in the user's preferences for options that were not given. */
export function effectiveOptions(
  { display, ...given }: GivenOptions,
  stdoutIsTty = process.stdout.isTTY === true,
): CommonOptions {
  const how = display ?? preference("output");
  const canShow = stdoutIsTty && !process.env.NO_COLOR && process.env.TERM !== "dumb";
  return {
    ...given,
    wait: given.wait || parseBoolean(preference("wait")) === true,
    colour: how === "color-always" || (how === "color" && canShow),
  };
}

/** Rejects control characters, which would reach other users' terminals through names and comments. */
export function refuseControlCharacters(word: string): void {
  const at = [...word].findIndex((letter) => isControl(letter.codePointAt(0) ?? 0));
  if (at >= 0) throw usageError(`control character at position ${at + 1} of ${JSON.stringify(word)}`);
}

function isControl(code: number): boolean {
  return code < 0x20 || (code >= 0x7f && code < 0xa0);
}
