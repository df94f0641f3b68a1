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
 * words.ts splits the lines, and blocks.ts says where blocks begin. Parsing continues after an error. keywords.ts and
 * settings.ts interpret the statements.
 */

import type { NodeName } from "../../core/model/names.js";
import { replaceUnprintable } from "../../core/model/printable.js";
import { getOwn } from "../../core/model/records.js";
import { resemblesUtf16, UTF16_MESSAGE } from "../../core/model/text.js";
import type { FilePosition, ImportNote } from "../common/import-notes.js";
import { findUndecodable } from "../common/lookalikes.js";
import { quoted } from "../common/problem.js";
import { matchesBraces, opensBlock } from "./blocks.js";
import { findLookalikeOutsideQuotes, SPACE, splitWords, type Word, withoutComment } from "./words.js";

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
  readonly onNote?: (note: ImportNote) => void;
  /**
   * keepalived runs with this very file. Otherwise the file may have been damaged by copying or pasting, so signs of
   * that are errors instead of notes.
   */
  readonly isInUse?: boolean;
  /** The names of all imported nodes. */
  readonly allNodes?: readonly NodeName[];
}

/** The limit for all files together. Files that include others repeatedly would grow exponentially. */
const MAX_LINES = 100_000;
const MAX_SUBSTITUTIONS = 100;
const CONDITION = new RegExp(`^[${SPACE}]*@(\\^?)([^${SPACE}]*)`);
const DEFINITION = new RegExp(`^[${SPACE}]*\\$(\\w+)=[${SPACE}]*(.*)$`, "s");

export function readStatements(file: TextFile, context: ReadingContext): readonly Statement[] {
  const reader = new StatementReader(context);
  reader.read(file, []);
  return reader.finish();
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

interface OpenBlock {
  readonly owner: Statement;
  readonly block: Statement[];
}

class StatementReader {
  private readonly topLevel: Statement[] = [];
  /** Innermost last. */
  private readonly openBlocks: OpenBlock[] = [];
  /** The statement that has just opened a block, until the next word shows whether its `{` follows. */
  private awaitsBrace: Statement | undefined;
  /** The number of ignored `{` whose `}` will be left over at the top level, where it needs no note of its own. */
  private ignoredBraces = 0;
  private readonly parameters = new Map<string, string>();
  private linesLeft = MAX_LINES;

  constructor(private readonly context: ReadingContext) {}

  read({ file, text }: TextFile, includedFrom: readonly string[]): void {
    if (resemblesUtf16(text)) {
      this.context.reportError({ file, line: 1, column: 1 }, UTF16_MESSAGE);
      return;
    }
    const includeStack = [...includedFrom, file];
    let isSkipping = false;
    for (const [index, line] of text
      .replace(/^\ufeff/, "")
      .split(/\r\n?|\n/)
      .entries()) {
      if (this.linesLeft-- <= 0) return;
      const at = { file, line: index + 1, column: 1 };
      if (this.linesLeft === 0) this.context.reportError(at, `more than ${MAX_LINES} lines after expanding includes`);
      const code = withoutComment(line);
      const continues = code.trimEnd().endsWith("\\");
      if (!isSkipping) isSkipping = !this.readLine(code, at, includeStack, continues);
      isSkipping &&= continues;
    }
  }

  finish(): readonly Statement[] {
    for (const { owner } of this.openBlocks)
      this.reportDamage(owner.at, owner.keyword, `the block of ${owner.keyword} is never closed: a } is missing`);
    return this.topLevel;
  }

  /** Returns false for an unsupported line, whose continuation lines must be skipped as well. */
  private readLine(code: string, at: FilePosition, includeStack: readonly string[], continues: boolean): boolean {
    const line = this.applyCondition(code, at);
    if (!this.checkCharacters(line, at)) return true;
    const [, parameter, value = ""] = DEFINITION.exec(line) ?? [];
    const [first] = splitWords(line, at);
    if (first && (/^~(SEQ|LST)/.test(first.text) || (parameter !== undefined && continues))) {
      this.context.reportError(
        first.at,
        `${quoted(first.text)} expands to several lines, which is not supported: write the lines out`,
      );
      return false;
    }
    if (parameter !== undefined) this.parameters.set(parameter, value.trimEnd());
    else this.addStatements(splitWords(this.applyCondition(this.substitute(line, at), at), at), includeStack);
    return true;
  }

  /** Evaluates a leading `@NAME` or `@^NAME`. Returns the line with spaces in its place, or nothing if it is false. */
  private applyCondition(line: string, at: FilePosition): string {
    const [condition, negation, name = ""] = CONDITION.exec(line) ?? [];
    if (condition === undefined) return line;
    const position = { ...at, column: condition.indexOf("@") + 1 };
    if (!this.checkCharacters(condition, at)) return "";
    if (this.context.allNodes?.includes(name) === false) {
      const message = `assuming that no imported node has the configuration id ${name}; if one has, pass ${name}=FILE`;
      this.addNote("assumed", position, condition.trim(), message);
    }
    const isTrue = (name === this.context.node) === (negation === "");
    return isTrue ? " ".repeat(condition.length) + line.slice(condition.length) : "";
  }

  /** Reports characters that the author cannot have meant. Returns false if the line must be skipped. */
  private checkCharacters(line: string, at: FilePosition): boolean {
    const { reportError } = this.context;
    const control = replaceUnprintable(line.replace(/[\f\v\r]/g, " "), () => "\0").indexOf("\0");
    if (control >= 0) {
      reportError({ ...at, column: control + 1 }, "the line contains a control character and is skipped");
      return false;
    }
    const undecoded = findUndecodable(line);
    if (undecoded) reportError({ ...at, column: undecoded.offset + 1 }, undecoded.message);
    const lookalike = findLookalikeOutsideQuotes(line);
    if (lookalike) this.reportDamage({ ...at, column: lookalike.offset + 1 }, "character", lookalike.message);
    return true;
  }

  private addStatements(words: readonly Word[], includeStack: readonly string[]): void {
    let statement: Word[] = [];
    for (const word of words) {
      if (word.isOpen) this.context.reportError(word.at, "this quote is not closed on its line");
      if (!word.brace) statement.push(word);
      else {
        this.addStatement(statement, includeStack);
        if (word.text === "{") this.readOpeningBrace(word.at);
        else this.readClosingBrace(word.at);
        statement = [];
      }
    }
    this.addStatement(statement, includeStack);
  }

  private addStatement([first, ...values]: readonly Word[], includeStack: readonly string[]): void {
    if (!first) return;
    this.noteMissingBrace();
    const statement: Mutable<Statement> = { keyword: first.text, values: values.map(({ text }) => text), at: first.at };
    if (values.some((word) => word.quoted)) statement.quotedValues = values.map((word) => word.quoted ?? word.text);
    if (/^include[rmwba]?$/.test(first.text)) {
      this.include(statement, includeStack);
      return;
    }
    this.currentBlock.push(statement);
    if (!opensBlock(statement.keyword, this.openBlocks.at(-1)?.owner.keyword)) return;
    this.openBlock(statement);
    this.awaitsBrace = statement;
  }

  private get currentBlock(): Statement[] {
    return this.openBlocks.at(-1)?.block ?? this.topLevel;
  }

  private openBlock(owner: Mutable<Statement>): void {
    const block: Statement[] = [];
    owner.block = block;
    this.openBlocks.push({ owner, block });
  }

  private readOpeningBrace(at: FilePosition): void {
    if (this.awaitsBrace) {
      this.awaitsBrace = undefined;
      return;
    }
    const outermost = this.openBlocks[0]?.owner;
    const innermost = this.openBlocks.at(-1)?.owner;
    const previous = this.currentBlock.at(-1);
    const hasKeyword = previous !== undefined && !previous.block;
    if (outermost && matchesBraces(outermost.keyword)) {
      if (!hasKeyword) this.context.reportError(at, "expected a keyword before {");
      this.openBlock(hasKeyword ? previous : { keyword: "{", values: [], at });
      return;
    }
    this.ignoredBraces++;
    const ignored = "keepalived ignores this brace, because it follows no keyword that opens a block here";
    if (innermost) this.addNote("unknown", at, "{", `${ignored}; the next } therefore ends ${innermost.keyword}`);
    // An unknown keyword at the top level has its own note, and its braces do no harm.
    else if (!hasKeyword) this.addNote("unknown", at, "{", ignored);
  }

  private readClosingBrace(at: FilePosition): void {
    this.noteMissingBrace();
    if (this.openBlocks.pop()) return;
    if (this.ignoredBraces > 0) this.ignoredBraces--;
    else this.addNote("unknown", at, "}", "no block is open, so keepalived ignores this brace: check the braces above");
  }

  private noteMissingBrace(): void {
    if (!this.awaitsBrace) return;
    const { at, keyword } = this.awaitsBrace;
    this.addNote(
      "unknown",
      at,
      keyword,
      "a { is missing; as in keepalived, the block runs from the next line to the next }",
    );
    this.awaitsBrace = undefined;
  }

  private include({ keyword, values, at }: Statement, includeStack: readonly string[]): void {
    const { include, reportError } = this.context;
    const pattern = values.join(" ");
    const files = include(pattern, at.file);
    if (files.length === 0 && !/[*?[{]/.test(pattern))
      reportError(at, `${keyword} ${pattern}: the file does not exist or is not readable`);
    else if (files.length === 0)
      this.addNote("assumed", at, `${keyword} ${pattern}`, "matches no file here; assuming the same on the node");
    for (const file of files) {
      const cycleStart = includeStack.indexOf(file.file);
      if (cycleStart < 0) this.read(file, includeStack);
      else reportError(at, `include cycle: ${[...includeStack.slice(cycleStart), file.file].join(" -> ")}`);
    }
  }

  private substitute(line: string, at: FilePosition): string {
    const directory = /\$\{?_PWD\S*/.exec(line);
    if (directory) {
      const message = "assuming that the file is in the same directory on the node";
      this.addNote("assumed", { ...at, column: directory.index + 1 }, directory[0], message);
    }
    let text = line;
    for (let round = 0; round < MAX_SUBSTITUTIONS; round++) {
      // One parameter per round keeps the line short. A shell's variable is no parameter, and stays.
      const [next = text] = text.matchAll(/\$\{(\w+)\}|\$(\w+)(?=\s|$)/g).flatMap((match) => {
        const value = this.parameterValue(match[1] ?? match[2] ?? "", at.file);
        return value === undefined
          ? []
          : [text.slice(0, match.index) + value + text.slice(match.index + match[0].length)];
      });
      if (next === text || next.length > 10_000) break;
      text = next;
    }
    for (const { 0: word, 1: name = "" } of text.matchAll(/\$(\w+)(?=[^\w\s])/g)) {
      const message = `not replaced, as in keepalived, because no space follows: write \${${name}}`;
      if (this.parameters.has(name)) this.addNote("ineffective", at, word, message);
    }
    return text;
  }

  private parameterValue(parameter: string, file: string): string | undefined {
    const builtIns: Readonly<Record<string, string>> = {
      ...{ _HASH: "#", _BANG: "!", _INSTANCE: this.context.node },
      // A file that was read from a node is named NODE:PATH.
      _PWD: file.includes("/") ? file.replace(/^[\w.-]+:(?=\/)|\/[^/]*$/g, "") : ".",
    };
    return this.parameters.get(parameter) ?? getOwn(builtIns, parameter);
  }

  private reportDamage(at: FilePosition, subject: string, message: string): void {
    if (this.context.isInUse) this.addNote("unknown", at, subject, message);
    else this.context.reportError(at, message);
  }

  private addNote(kind: ImportNote["kind"], at: FilePosition, subject: string, message: string): void {
    this.context.onNote?.({ kind, at, subject, message });
  }
}
