/**
 * Interactive input, using Node's readline.
 *
 * While a command runs, the terminal leaves raw mode so that editors and Ctrl-C work. Lines typed or pasted in the
 * meantime are queued.
 */

import { spawnSync } from "node:child_process";
import { createInterface, type Interface } from "node:readline";
import { formatOutput, type Output } from "../../common/output.js";
import { type Terminal, withoutProgress } from "../../common/terminal.js";
import { preference } from "../preferences.js";
import { CANCELLED, type LineSource } from "./input.js";

/** Makes less exit if the text fits (F), pass colours through (R), and leave the text on the screen (X). */
const LESS_OPTIONS = "FRX";

export interface CommandHistory {
  /** Newest first. */
  readonly lines: readonly string[];
  add(line: string): void;
}

/** A readline completer. `line` is the whole statement up to the cursor, including continued lines. */
export type Completer = (line: string) => Promise<[candidates: string[], word: string]>;

export class ReadlineInput implements LineSource {
  private reader: Interface | undefined;
  private history: string[];
  private readonly queued: string[] = [];
  private resolveLine: ((line: string | undefined) => void) | undefined;
  private previousLines = "";
  /** Whether the line being read answers a prompt, and so is not a command. */
  private isAnswer = false;

  constructor(
    private readonly complete: Completer,
    private readonly savedHistory: CommandHistory,
  ) {
    this.history = [...savedHistory.lines];
  }

  /** Wraps a terminal so that prompts use this reader and long output is paged. */
  terminal(baseTerminal: Terminal): Terminal {
    // This reader would echo a secret.
    return {
      ...baseTerminal,
      prompt: (question) => withoutProgress(() => this.answer(question)),
      promptSecret: undefined,
      page: (lines) => {
        baseTerminal.progress?.erase();
        showPage(lines);
      },
    };
  }

  async next(prompt: string, previousLines: string): Promise<string | undefined> {
    this.previousLines = previousLines;
    const queued = this.queued.shift();
    if (queued !== undefined) return queued;
    this.reader ??= this.open();
    process.stdin.setRawMode(true);
    this.reader.setPrompt(prompt);
    this.reader.prompt(true);
    const line = await new Promise<string | undefined>((resolve) => {
      this.resolveLine = resolve;
    });
    this.resolveLine = undefined;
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
    return answer === CANCELLED ? undefined : answer;
  }

  private open(): Interface {
    const reader = createInterface({
      input: process.stdin,
      output: process.stdout,
      history: this.history,
      historySize: 1000,
      removeHistoryDuplicates: true,
      completer: (line: string, done: (error: Error | null, result: [string[], string]) => void) => {
        this.complete(this.previousLines + line).then(
          (result) => done(null, result),
          () => done(null, [[], line]),
        );
      },
    });
    reader.on("history", (lines) => this.onHistory(lines));
    reader.on("line", (line) => this.onLine(line));
    reader.on("SIGINT", () => this.onInterrupt(reader));
    reader.once("close", () => this.onClose());
    return reader;
  }

  /** Saves commands in the history, but not answers to prompts. */
  private onHistory(lines: string[]): void {
    if (this.isAnswer) lines.shift();
    else if (lines[0] !== undefined) this.savedHistory.add(lines[0]);
    this.history = lines;
  }

  private onLine(line: string): void {
    if (this.resolveLine) this.resolveLine(line);
    else this.queued.push(line);
    this.resolveLine = undefined;
  }

  private onInterrupt(reader: Interface): void {
    reader.write(null, { ctrl: true, name: "e" });
    reader.write(null, { ctrl: true, name: "u" });
    process.stdout.write("^C\n");
    this.queued.length = 0;
    this.onLine(CANCELLED);
  }

  /** Handles Ctrl-D. A later prompt, such as the one about pending changes, opens a new reader. */
  private onClose(): void {
    this.reader = undefined;
    process.stdout.write("\n");
    this.resolveLine?.(undefined);
  }
}

/** Shows output that is longer than the screen in the user's pager. */
function showPage(lines: readonly Output[]): void {
  const text = lines.map((line) => formatOutput(line, true)).join("");
  const { rows } = process.stdout;
  if (rows > 0 && lines.length >= rows && runPager(text)) return;
  process.stdout.write(text);
}

/** Runs the pager. Returns false if it cannot be started. */
function runPager(text: string): boolean {
  const pager = preference("pager") || process.env.PAGER || "less";
  const env = { LESS: LESS_OPTIONS, ...process.env };
  const { status } = spawnSync("/bin/sh", ["-c", pager], { input: text, stdio: ["pipe", "inherit", "inherit"], env });
  return status !== 126 && status !== 127;
}
