/**
 * The options of the field's small tools, as getopt(3) reads them: what follows an option that takes a value is its value, also when it begins
 * with a dash, for scores do (`crm_master -v -INFINITY`). Node's own reader refuses that.
 */
import { nearestName } from "../../core/model/nearest-name.js";
import { usageError } from "./command-error.js";

export interface ToolOption {
  readonly type: "boolean" | "string";
  readonly short?: string;
  /** Its value may be left out; then it is empty. */
  readonly optional?: true;
  /** May be given several times: all its values count. */
  readonly repeated?: true;
  /** Letters and words by which older agents know it. */
  readonly aliases?: readonly string[];
}

export type ToolOptions = Readonly<Record<string, ToolOption>>;

/** What was given, by long names and in that order: of several of one name the last. */
export type Given = ReadonlyMap<string, string>;

export interface ToolLine {
  readonly given: Given;
  /** What belongs to no option. */
  readonly words: readonly string[];
  /** The values of what may be given several times. */
  readonly repeated: readonly string[];
}

/** Throws CommandError. */
export function readLine(options: ToolOptions, argv: readonly string[]): ToolLine {
  const reader = new Reader(options, argv);
  while (reader.readNext());
  return reader;
}

class Reader implements ToolLine {
  readonly given = new Map<string, string>();
  readonly words: string[] = [];
  readonly repeated: string[] = [];
  private readonly rest: string[];
  private readonly names: ReadonlyMap<string, string>;

  constructor(
    private readonly options: ToolOptions,
    argv: readonly string[],
  ) {
    this.rest = [...argv];
    this.names = spellings(options);
  }

  readNext(): boolean {
    const word = this.rest.shift();
    if (word === undefined) return false;
    if (word === "--") this.words.push(...this.rest.splice(0));
    else if (word.startsWith("--")) this.readLong(word);
    else if (word.startsWith("-") && word !== "-") this.readLetters(word);
    else this.words.push(word);
    return true;
  }

  private readLong(word: string): void {
    const [spelling = ""] = word.split("=", 1);
    const name = this.find(spelling);
    const attached = spelling === word ? undefined : word.slice(spelling.length + 1);
    if (this.options[name]?.type === "string") this.take(name, attached ?? this.valueBehind(name, spelling));
    else if (attached === undefined) this.take(name, "true");
    else throw usageError(`Option '${spelling}' takes no value`);
  }

  /** `-GQ`, `-v10`, `-Qv 10`. */
  private readLetters(word: string): void {
    for (let at = 1; at < word.length; at += 1) {
      const spelling = `-${word[at]}`;
      const name = this.find(spelling);
      if (this.options[name]?.type === "string") {
        this.take(name, word.slice(at + 1) || this.valueBehind(name, spelling));
        return;
      }
      this.take(name, "true");
    }
  }

  private valueBehind(name: string, spelling: string): string {
    const [next] = this.rest;
    if (this.options[name]?.optional && (next === undefined || next.startsWith("-"))) return "";
    if (next === undefined) throw usageError(`Option '${spelling}' needs a value`);
    this.rest.shift();
    return next;
  }

  private take(name: string, value: string): void {
    // Those given last are the last.
    this.given.delete(name);
    this.given.set(name, value);
    if (this.options[name]?.repeated) this.repeated.push(value);
  }

  private find(spelling: string): string {
    const name = this.names.get(spelling);
    if (name !== undefined) return name;
    const nearest = spelling.startsWith("--") ? nearestName(spelling, this.names.keys()) : undefined;
    throw usageError(
      `Unknown option '${spelling}'${nearest === undefined ? "; --help lists them" : `, nearest: ${nearest}`}`,
    );
  }
}

/** `--name`, `-n`: all spellings of each. */
function spellings(options: ToolOptions): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(options).flatMap(([name, { short, aliases = [] }]) =>
      [name, ...(short === undefined ? [] : [short]), ...aliases].map((word) => [
        word.length === 1 ? `-${word}` : `--${word}`,
        name,
      ]),
    ),
  );
}
