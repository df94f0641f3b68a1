/** The standard streams of a command. */

import { readFileSync } from "node:fs";
import { isatty } from "node:tty";
import { obscureUrlPasswords } from "../../core/cib/secrets/url-secrets.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { formatOutput, type Output } from "./output.js";
import { Progress } from "./progress.js";

export interface Terminal {
  readonly isTty: boolean;
  /** Absent unless a person is watching. */
  readonly progress?: Progress | undefined;
  print(output: Output): void;
  /** Prints a complete output, through a pager if it is long. */
  page?(lines: readonly Output[]): void;
  printError(line: string): void;
  /** Prompts for a line; requires `isTty`. Returns undefined at the end of input. */
  prompt(question: string): Promise<string | undefined>;
  /** Returns the user's answer like `prompt`, but does not echo it. Absent where that is impossible. */
  readonly promptSecret?: ((question: string) => Promise<string | undefined>) | undefined;
}

/**
 * Returns whether the command was started as `quorate`, which is how it is run on a host that also has Pacemaker or
 * crmsh.
 */
export function isRunAsQuorate(): boolean {
  return /\/quorate(\.js)?$/.test(process.argv[1] ?? "");
}

const SUGGESTED_COMMAND =
  /(?<![\w./-])(?:crm(?= (?:-|(?:backend|cib|cluster|configure|corosync|fence|file|help|history|maintenance|node|ra|resource|setup|site|status|why)\b))|(crm_[a-z]+|stonith_admin)(?= -))/g;

/** Renames the commands that a message suggests. Under their usual names they might act on Pacemaker's cluster. */
export function withProgramName(text: string): string {
  return isRunAsQuorate() ? text.replace(SUGGESTED_COMMAND, (_, tool) => (tool ? `quorate ${tool}` : "quorate")) : text;
}

let mustFinish = false;

/**
 * Runs a command that prints before it has made all its changes. If the reader closes the pipe or the terminal
 * disconnects, the output is lost but the command continues.
 */
export async function runToCompletion<T>(command: () => Promise<T>): Promise<T> {
  const ignore = () => undefined;
  mustFinish = true;
  process.stderr.on("error", ignore);
  try {
    return await command();
  } finally {
    // A stream reports a failed write only in a later tick.
    await new Promise(setImmediate);
    process.stderr.off("error", ignore);
    mustFinish = false;
  }
}

/** The last output did not end its line, which the progress would overwrite. */
let isLineOpen = false;

/** There is one for the process, because it has one terminal. */
const progress = new Progress({
  columns: () => (isLineOpen || isInBackground() ? undefined : process.stderr.columns || 80),
  write: (text) => void process.stderr.write(text),
});

/** Returns whether the shell has given the terminal to another process group, as after `crm ... &`. See proc_pid_stat(5). */
function isInBackground(): boolean {
  const stat = unlessThrown(() => readFileSync("/proc/self/stat", "utf8")) ?? "";
  const [, , group, , , foreground] = stat.replace(/^.*\) /s, "").split(" ");
  return foreground !== "-1" && group !== foreground;
}

/** Runs something that reads or writes the terminal by itself, such as an editor. */
export function withoutProgress<T>(use: () => Promise<T>): Promise<T> {
  return progress.hideDuring(use);
}

/** Shows the progress of a running command without the usual delay. */
export function showProgressNow(): void {
  progress.showNow();
}

function write(stream: NodeJS.WriteStream, text: string): void {
  progress.erase();
  stream.write(text);
  if (text !== "") isLineOpen = !text.endsWith("\n");
}

/** Prints text on standard error as it is. */
export function writeError(text: string): void {
  write(process.stderr, text);
}

export function processTerminal(): Terminal {
  // A reader may close the pipe early, as in `crm status | head -1`. That is not an error.
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (mustFinish) return;
    if (error.code === "EPIPE") process.exit(0);
    throw error;
  });
  // Not process.stdin.isTTY: that opens the stream, which most commands never read.
  const isTty = isatty(0) && isatty(2);
  return {
    isTty,
    // The reader of a pipe may be using the terminal, as a pager does.
    progress: isTty && isatty(1) && process.env.TERM !== "dumb" ? progress : undefined,
    print: (output) => {
      const text = formatOutput(output, process.stdout.isTTY);
      // A file or a pipe may receive data, which must not change.
      write(process.stdout, process.stdout.isTTY ? withProgramName(text) : text);
    },
    printError: (line) => writeError(withProgramName(formatOutput(obscureUrlPasswords(line)))),
    prompt: (question) => withoutProgress(() => promptOnTerminal(question)),
    promptSecret: (question) => withoutProgress(() => promptWithoutEcho(question)),
  };
}

async function promptOnTerminal(question: string): Promise<string | undefined> {
  const { createInterface } = await import("node:readline");
  const reader = createInterface({ input: process.stdin, output: process.stderr });
  const answer = await new Promise<string | undefined>((resolve) => {
    reader.once("close", () => resolve(undefined));
    reader.question(question, resolve);
  });
  // At the end of input the cursor is still on the prompt's line.
  if (answer === undefined) process.stderr.write("\n");
  reader.close();
  return answer;
}

async function promptWithoutEcho(question: string): Promise<string | undefined> {
  const { createInterface } = await import("node:readline");
  // In terminal mode readline does the echoing, and without an output it has nowhere to do so.
  const reader = createInterface({ input: process.stdin, terminal: true, historySize: 0 });
  process.stderr.write(question);
  const answer = await new Promise<string | undefined>((resolve) => {
    reader.once("line", resolve).once("close", () => resolve(undefined));
  });
  reader.close();
  process.stderr.write("\n");
  return answer;
}
