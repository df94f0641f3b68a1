/**
 * Lines that a person types, edited with Node's readline.
 *
 * The terminal belongs to the command while one runs (an editor, Ctrl-C), and to the reader between two. What is typed or pasted
 * meanwhile is kept, a line for each command.
 */
import { createInterface, type Interface } from "node:readline";
import type { Terminal } from "../../common/terminal.js";
import { GIVEN_UP, type Lines } from "./lines.js";
import { showPage } from "./pager.js";

export interface KeptLines {
  /** The newest first. */
  readonly lines: readonly string[];
  add(line: string): void;
}

/** Whole words for the one that was begun, and that. `line`: the whole statement, up to the cursor. */
export type Complete = (line: string) => Promise<[candidates: string[], word: string]>;

export class TypedLines implements Lines {
  private reader: Interface | undefined;
  private history: string[];
  private readonly ahead: string[] = [];
  private take: ((line: string | undefined) => void) | undefined;
  private begun = "";
  private isAnswer = false;

  constructor(
    private readonly complete: Complete,
    private readonly kept: KeptLines,
  ) {
    this.history = [...kept.lines];
  }

  /** As every command has it, but questions are answered over the same reader, and long answers do not run away. */
  terminal(plain: Terminal): Terminal {
    return { ...plain, ask: (question) => this.answer(question), page: showPage };
  }

  async next(prompt: string, begun: string): Promise<string | undefined> {
    this.begun = begun;
    const ahead = this.ahead.shift();
    if (ahead !== undefined) return ahead;
    this.reader ??= this.open();
    process.stdin.setRawMode(true);
    this.reader.setPrompt(prompt);
    this.reader.prompt(true);
    const line = await new Promise<string | undefined>((resolve) => {
      this.take = resolve;
    });
    this.take = undefined;
    this.reader?.pause();
    process.stdin.setRawMode(false);
    return line;
  }

  close(): void {
    this.reader?.close();
  }

  private async answer(question: string): Promise<string | undefined> {
    this.isAnswer = true;
    const answer = await this.next(question, "");
    this.isAnswer = false;
    return answer === GIVEN_UP ? undefined : answer;
  }

  private open(): Interface {
    const reader = createInterface({
      input: process.stdin,
      output: process.stdout,
      history: this.history,
      historySize: 1000,
      removeHistoryDuplicates: true,
      completer: (line: string, done: (error: Error | null, result: [string[], string]) => void) => {
        this.complete(this.begun + line).then(
          (result) => done(null, result),
          () => done(null, [[], line]),
        );
      },
    });
    reader.on("history", (lines) => this.remember(lines));
    reader.on("line", (line) => this.arrived(line));
    reader.on("SIGINT", () => this.giveUp(reader));
    reader.once("close", () => this.ended());
    return reader;
  }

  /** An answer is no command. */
  private remember(lines: string[]): void {
    if (this.isAnswer) lines.shift();
    else if (lines[0] !== undefined) this.kept.add(lines[0]);
    this.history = lines;
  }

  private arrived(line: string): void {
    if (this.take) this.take(line);
    else this.ahead.push(line);
    this.take = undefined;
  }

  private giveUp(reader: Interface): void {
    reader.write(null, { ctrl: true, name: "e" });
    reader.write(null, { ctrl: true, name: "u" });
    process.stdout.write("^C\n");
    this.ahead.length = 0;
    this.arrived(GIVEN_UP);
  }

  /** Ctrl-D: a question may still be asked, over another reader. */
  private ended(): void {
    this.reader = undefined;
    process.stdout.write("\n");
    this.take?.(undefined);
  }
}
