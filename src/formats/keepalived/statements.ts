/**
 * Parses keepalived.conf into statements: a keyword, its values and an optional block (keepalived.conf(5),
 * "Configuration parser").
 *
 *     vrrp_instance VI_1 {          # comments begin with # or !
 *         priority 101
 *         virtual_ipaddress { 198.18.0.100/24 }
 *     }
 *
 * Includes and parameters (`$NAME=VALUE`) are expanded, and lines for other nodes (`@lb2 priority 100`) are skipped.
 * Parsing continues after an error. keywords.ts and settings.ts interpret the statements.
 */
import type { NodeName } from "../../core/model/names.js";
import { getOwn } from "../../core/model/records.js";
import type { FilePosition } from "../common/import-notes.js";
import { quoted } from "../common/problem.js";

export interface Statement {
  readonly keyword: string;
  /** With quotes removed. */
  readonly values: readonly string[];
  /** The values as they are written. Absent if none has quotes or backslashes. */
  readonly quotedValues?: readonly string[];
  readonly at: FilePosition;
  readonly block?: readonly Statement[];
}

export interface TextFile {
  readonly file: string;
  readonly text: string;
}

type ReportError = (at: FilePosition, message: string, hint?: string) => void;

export interface ReadingContext {
  /** The node that the file belongs to, for `@NAME` conditions. */
  readonly node: NodeName;
  /** Returns the files that match an include pattern in `includingFile`. */
  readonly include: (pattern: string, includingFile: string) => readonly TextFile[];
  readonly reportError: ReportError;
  /** Reports text whose meaning depends on something that the files do not tell. */
  readonly reportAssumption?: (at: FilePosition, subject: string, message: string) => void;
  /** The names of all imported nodes. */
  readonly allNodes?: readonly NodeName[];
}

/** The limit for all files together. Files that include others repeatedly would grow exponentially. */
const MAX_LINES = 100_000;
const MAX_SUBSTITUTIONS = 100;
// biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern detects control characters
const CONTROL_CHARACTER = /[\0-\x08\x0b\x0c\x0e-\x1f\x7f]/;

export function readStatements(file: TextFile, context: ReadingContext): readonly Statement[] {
  const reader = new StatementReader(context);
  reader.read(file, []);
  return reader.finish();
}

interface Word {
  readonly text: string;
  readonly at: FilePosition;
  readonly brace?: boolean;
  readonly isQuoted?: boolean;
  /** The word as it is written, if that differs from `text`. */
  readonly quoted?: string | undefined;
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

class StatementReader {
  private readonly topLevel: Statement[] = [];
  /** The open blocks, innermost last. */
  private readonly openBlocks: { readonly at: FilePosition; readonly keyword: string; readonly block: Statement[] }[] =
    [];
  private readonly parameters = new Map<string, string>();
  private linesLeft = MAX_LINES;

  constructor(private readonly context: ReadingContext) {}

  read({ file, text }: TextFile, includedFrom: readonly string[]): void {
    const includeStack = [...includedFrom, file];
    let isSkipping = false;
    for (const [index, line] of text
      .replace(/^\ufeff/, "")
      .split(/\r\n?|\n/)
      .entries()) {
      if (this.linesLeft-- <= 0) return;
      const at = { file, line: index + 1, column: 1 };
      if (this.linesLeft === 0) this.context.reportError(at, `more than ${MAX_LINES} lines after expanding includes`);
      const controlIndex = line.search(CONTROL_CHARACTER);
      if (controlIndex >= 0) {
        this.context.reportError(
          { ...at, column: controlIndex + 1 },
          "the line contains a control character and is skipped",
        );
        continue;
      }
      const continues = /\\\s*$/.test(line);
      if (!isSkipping)
        isSkipping = !this.readLine(this.applyCondition(splitWords(line, at, this.context)), includeStack, continues);
      isSkipping &&= continues;
    }
  }

  finish(): readonly Statement[] {
    for (const { at, keyword } of this.openBlocks)
      this.context.reportError(at, `the block of ${keyword} is never closed: a } is missing`);
    return this.topLevel;
  }

  /** Evaluates a leading `@NAME` or `@^NAME`. Returns the remaining words, or none if the condition is false. */
  private applyCondition(words: readonly Word[]): readonly Word[] {
    const [, negation, name] = /^@(\^?)(.*)$/.exec(words[0]?.text ?? "") ?? [];
    if (name === undefined) return words;
    const { allNodes, reportAssumption } = this.context;
    if (words[0] && allNodes && !allNodes.includes(name)) {
      const message = `assuming that no imported node has the configuration id ${name}; if one has, pass ${name}=FILE`;
      reportAssumption?.(words[0].at, words[0].text, message);
    }
    return (name === this.context.node) === (negation === "") ? words.slice(1) : [];
  }

  /** Returns false for an unsupported line, whose continuation lines must be skipped as well. */
  private readLine(words: readonly Word[], includeStack: readonly string[], continues: boolean): boolean {
    const [first] = words;
    const [, parameter, valueStart = ""] = /^\$(\w+)=(.*)$/s.exec(first?.text ?? "") ?? [];
    if (first && (/^~(SEQ|LST)/.test(first.text) || (parameter !== undefined && continues))) {
      this.context.reportError(
        first.at,
        `${quoted(first.text)} expands to several lines, which is not supported: write the lines out`,
      );
      return false;
    }
    if (parameter !== undefined) {
      this.parameters.set(parameter, [valueStart, ...words.slice(1).map(({ text }) => text)].join(" ").trim());
    } else {
      this.addStatements(
        this.applyCondition(words.flatMap((word) => this.substitute(word, includeStack.at(-1) ?? ""))),
        includeStack,
      );
    }
    return true;
  }

  private addStatements(words: readonly Word[], includeStack: readonly string[]): void {
    let statement: Word[] = [];
    for (const word of words) {
      if (!word.brace) statement.push(word);
      else {
        this.addStatement(statement, includeStack);
        if (word.text === "{") this.openBlock(word.at, statement.length > 0);
        else if (!this.openBlocks.pop()) this.context.reportError(word.at, "unmatched }: no block is open");
        statement = [];
      }
    }
    this.addStatement(statement, includeStack);
  }

  private addStatement([first, ...values]: readonly Word[], includeStack: readonly string[]): void {
    if (!first) return;
    const statement: Mutable<Statement> = { keyword: first.text, values: values.map(({ text }) => text), at: first.at };
    if (values.some((word) => word.quoted)) statement.quotedValues = values.map((word) => word.quoted ?? word.text);
    if (/^include[rmwba]?$/.test(first.text)) this.include(statement, includeStack);
    else this.currentBlock.push(statement);
  }

  private get currentBlock(): Statement[] {
    return this.openBlocks.at(-1)?.block ?? this.topLevel;
  }

  /**
   * Opens the block of the latest statement. `isOnStatementLine` is false if the brace starts a line, in which case it
   * belongs to the previous statement.
   */
  private openBlock(at: FilePosition, isOnStatementLine: boolean): void {
    const owner: Mutable<Statement> | undefined = this.currentBlock.at(-1);
    const block: Statement[] = [];
    if (!owner || owner.block) this.context.reportError(at, "expected a keyword before {");
    else owner.block = block;
    this.openBlocks.push({ at: isOnStatementLine && owner ? owner.at : at, keyword: owner?.keyword ?? "{", block });
  }

  private include({ keyword, values, at }: Statement, includeStack: readonly string[]): void {
    const { include, reportError } = this.context;
    const pattern = values.join(" ");
    const files = include(pattern, at.file);
    if (files.length === 0 && !/[*?[{]/.test(pattern))
      reportError(at, `${keyword} ${pattern}: the file does not exist or is not readable`);
    else if (files.length === 0)
      this.context.reportAssumption?.(
        at,
        `${keyword} ${pattern}`,
        "matches no file here; assuming the same on the node",
      );
    for (const file of files) {
      const cycleStart = includeStack.indexOf(file.file);
      if (cycleStart < 0) this.read(file, includeStack);
      else reportError(at, `include cycle: ${[...includeStack.slice(cycleStart), file.file].join(" -> ")}`);
    }
  }

  /** Substitutes parameters. The result may be several words. */
  private substitute(word: Word, file: string): readonly Word[] {
    if (!word.text.includes("$")) return [word];
    let { text } = word;
    if (text.includes("_PWD"))
      this.context.reportAssumption?.(word.at, text, "assuming that the file is in the same directory on the node");
    for (let round = 0; round < MAX_SUBSTITUTIONS; round++) {
      const next = text.replace(
        /\$\{(\w+)\}|\$(\w+)(?=\s|$)/,
        (match, braced, bare) => this.parameterValue(braced ?? bare, file) ?? match,
      );
      if (next === text || next.length > 10_000) break;
      text = next;
    }
    if (text === word.text) return [word];
    if (word.isQuoted) return [{ ...word, text, quoted: `"${text.replace(/["\\]/g, "\\$&")}"` }];
    return text.split(/\s+/).flatMap((part) => (part === "" ? [] : [{ text: part, at: word.at }]));
  }

  private parameterValue(parameter: string, file: string): string | undefined {
    const builtIns: Readonly<Record<string, string>> = {
      ...{ _HASH: "#", _BANG: "!", _INSTANCE: this.context.node },
      // A file that was read from a node is named NODE:PATH.
      _PWD: file.includes("/") ? file.replace(/^[\w.-]+:(?=\/)|\/[^/]*$/g, "") : ".",
    };
    return this.parameters.get(parameter) ?? getOwn(builtIns, parameter);
  }
}

/** Matches whitespace (including non-breaking spaces), a comment, a brace, or a word with optional quoted parts. */
const TOKEN = /\s+|[#!].*|[{}]|(?:\$\{\w*\}|"(?:\\.|[^"\\])*"?|'(?:\\.|[^'\\])*'?|\\.?|[^\s"'{}#!\\])+/gsu;
const QUOTED = /"((?:\\.|[^"\\])*)("?)|'((?:\\.|[^'\\])*)('?)|\\(.?)/gsu;

function splitWords(line: string, at: FilePosition, { reportError }: ReadingContext): readonly Word[] {
  return [...line.matchAll(TOKEN)].flatMap(({ 0: token, index }): Word[] => {
    const position = { ...at, column: index + 1 };
    if (/^([\s#!]|\\$)/.test(token)) return [];
    if (token === "{" || token === "}") return [{ text: token, at: position, brace: true }];
    return [
      {
        text: unquote(token, () => reportError(position, "this quote is not closed on its line")),
        at: position,
        isQuoted: /["']/.test(token),
        quoted: /["'\\]/.test(token) ? token : undefined,
      },
    ];
  });
}

function unquote(token: string, reportError: () => void): string {
  return token.replace(
    QUOTED,
    (_, double?: string, doubleEnd?: string, single?: string, singleEnd?: string, escaped?: string) => {
      const inner = double ?? single;
      if (inner === undefined) return escaped ?? "";
      if (!(doubleEnd || singleEnd)) reportError();
      return inner.replace(/\\(.)/gsu, (__, character: string) => ({ n: "\n", t: "\t" })[character] ?? character);
    },
  );
}
