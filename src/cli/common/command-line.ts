/**
 * Command-line parsing and help for all programs, built on commander.
 *
 * Pacemaker's tools need two things that commander's `opts()` does not offer: several spellings of one option, and the
 * order in which options were given. `parseOptions` therefore records each occurrence under the option's long name.
 */
import { Command, CommanderError, Option } from "commander";
import { findArgumentProblem } from "../../formats/common/lookalikes.js";
import { refuseRepeatedOptions } from "../../formats/common/repeated-options.js";
import { notSupported, usageError } from "./command-error.js";

/**
 * `flags` uses commander's syntax, as in `-N, --node <node>`. Only an option such as `--rule <id...>` may be repeated with
 * another value; read it with `ParsedOptions.all`. `aliases` are older spellings, as in `-U`.
 */
export type OptionSpec = readonly [flags: string, description: string, aliases?: readonly string[]];

export interface ProgramSpec {
  readonly name: string;
  /** The synopsis, without the program's name. */
  readonly usage: string;
  readonly description: string;
  /** The options, by their heading in the help text. */
  readonly options: Readonly<Record<string, readonly OptionSpec[]>>;
  /** Options of the original tool that `refuseUnsupportedOptions` rejects. The description names the alternative. */
  readonly unsupported?: readonly OptionSpec[];
  /** Whether arguments other than options are allowed. */
  readonly hasOperands?: boolean;
  /** Whether a long option can be shortened to any unambiguous prefix, as with getopt(1). */
  readonly allowsAbbreviations?: boolean;
}

export const HELP_OPTION: OptionSpec = ["-?, --help", "Show this help.", ["--help-all"]];
export const VERSION_OPTION: OptionSpec = ["-$, --version", "Show the version."];

/** A parsed command line. Options are looked up by long name without dashes. An option without a value yields "". */
export class ParsedOptions {
  constructor(
    /** Every occurrence of an option, from left to right. */
    readonly entries: readonly (readonly [name: string, value: string])[],
    readonly operands: readonly string[] = [],
  ) {}

  has(name: string): boolean {
    return this.get(name) !== undefined;
  }

  /** Returns the value of an option that is not repeatable. */
  get(name: string): string | undefined {
    return this.all(name).at(-1);
  }

  all(name: string): readonly string[] {
    return this.entries.filter(([option]) => option === name).map(([, value]) => value);
  }
}

/** Throws a usage error for an unknown option, a missing value, a conflicting repetition or an unexpected operand. */
export function parseOptions(program: ProgramSpec, argv: readonly string[]): ParsedOptions {
  refuseMisreadArguments(argv);
  const parser = createParser(program.name).allowExcessArguments();
  const entries: [string, string][] = [];
  const names = new Map<Option, string>();
  for (const spec of [...Object.values(program.options).flat(), ...(program.unsupported ?? [])]) {
    const [flags, , aliases = []] = spec;
    const name = optionName(spec);
    const placeholder = / [<[].*/.exec(flags)?.[0] ?? "";
    for (const spelling of [flags, ...aliases.map((alias) => alias + placeholder)]) {
      const option = new Option(spelling);
      names.set(option, `--${name}`);
      parser.addOption(option).on(`option:${option.name()}`, (value?: string) => entries.push([name, value ?? ""]));
    }
  }
  runParser(parser, program.allowsAbbreviations ? expandAbbreviations(parser, argv) : argv, names);
  if (!program.hasOperands && parser.args.length > 0) throw usageError(`unexpected argument '${parser.args[0]}'`);
  return new ParsedOptions(entries, parser.args);
}

/** Throws a usage error if an argument of the process has an undecodable byte, or a lookalike in place of syntax. */
export function refuseMisreadArguments(argv: readonly string[]): void {
  const problem = findArgumentProblem(argv);
  if (problem) throw usageError(problem);
}

/** Leaves unknown and ambiguous options as they are, for the parser to report. */
function expandAbbreviations({ options }: Command, argv: readonly string[]): string[] {
  const longNames = options.flatMap(({ long }) => long ?? []);
  let isValue = false;
  return argv.map((argument) => {
    const expanded = isValue
      ? argument
      : argument.replace(/^--[^=]+/, (prefix) => {
          const [match = prefix, ...otherMatches] = longNames.filter((name) => name.startsWith(prefix));
          return otherMatches.length === 0 ? match : prefix;
        });
    isValue = !isValue && options.some(({ short, long, required }) => required && [short, long].includes(expanded));
    return expanded;
  });
}

/** Throws a CommandError (exit code 3) if one of the program's unsupported options was given. */
export function refuseUnsupportedOptions({ unsupported = [] }: ProgramSpec, options: ParsedOptions): void {
  const givenOption = unsupported.find((spec) => options.has(optionName(spec)));
  if (givenOption) throw notSupported(`--${optionName(givenOption)}`, givenOption[1]);
}

/** Returns the one option of `names` that was given, if any. Throws a usage error if there are several. */
export function selectCommand<Name extends string>(options: ParsedOptions, names: readonly Name[]): Name | undefined {
  const givenCommands = names.filter((name) => options.has(name));
  if (givenCommands.length > 1)
    throw usageError(`${givenCommands.map((name) => `--${name}`).join(" and ")} cannot be combined`);
  return givenCommands[0];
}

/** Returns the last option of `names` that was given, if any. Some agents pass two commands and rely on this. */
export function lastCommand<Name extends string>(options: ParsedOptions, names: readonly Name[]): Name | undefined {
  return options.entries.flatMap(([given]) => names.filter((name) => name === given)).at(-1);
}

export function formatHelp({ name, usage, description, options, unsupported = [] }: ProgramSpec): string {
  const parser = createParser(name).usage(usage).description(description).configureHelp({ helpWidth: 120 });
  for (const [heading, specs] of Object.entries({ ...options, "Not supported": unsupported })) {
    for (const [flags, text, aliases] of specs) {
      const option = new Option(flags, aliases ? `${text} (Also: ${aliases.join(", ")})` : text);
      parser.addOption(option.helpGroup(`${heading}:`));
    }
  }
  return parser.helpInformation().trimEnd();
}

/** Returns the long name without dashes, or the letter if there is no long name. */
export function optionName([flags]: OptionSpec): string {
  return new Option(flags).name();
}

/** Returns a commander parser that neither prints nor exits. Run it with `runParser`. */
export function createParser(name: string): Command {
  return new Command(name)
    .helpOption(false)
    .exitOverride()
    .configureOutput({ writeOut: () => undefined, writeErr: () => undefined });
}

/** Parses `argv` and converts commander's errors to one-line usage errors. `names` gives aliases one name. */
export function runParser(parser: Command, argv: readonly string[], names?: ReadonlyMap<Option, string>): void {
  refuseRepeatedOptions(parser, names && ((option) => names.get(option) ?? option.flags));
  try {
    parser.parse(argv, { from: "user" });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    throw usageError(error.message.replace(/^error: /, "").replace(/\s*\n\s*/g, " "));
  }
}
