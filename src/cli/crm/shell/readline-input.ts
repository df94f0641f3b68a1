/**
 * Interactive input, using Node's readline.
 *
 * While a command runs, the terminal leaves raw mode so that editors and Ctrl-C work. Lines typed or pasted in the
 * meantime are queued.
 */
import { createInterface, type Interface } from "node:readline";
import type { Terminal } from "../../common/terminal.js";
import { GIVEN_UP, type Lines } from "./input.js";
import { showPage } from "./pager.js";

export interface KeptLines {
  /** Newest first. */
  readonly lines: readonly string[];
  add(line: string): void;
}

/** A readline completer. `line` is the whole statement up to the cursor, including continued lines. */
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

  /** Wraps a terminal so that prompts use this reader and long output is paged. */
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

  /** Saves commands in the history, but not answers to prompts. */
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

  /** Handles Ctrl-D. A later prompt, such as the one about pending changes, opens a new reader. */
  private ended(): void {
    this.reader = undefined;
    process.stdout.write("\n");
    this.take?.(undefined);
  }
}
