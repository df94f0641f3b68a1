/** Sends commands to the shell of `npm run lab`, one after the other. */
import { type ChildProcessByStdio, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { stripVTControlCharacters } from "node:util";
import { LabError } from "../common/command.js";
import { PROJECT } from "../common/project.js";

const END_MARKER = "=== exit code ";
/** Ends a lab whose command waits for something that never happens. */
const TIMEOUT_MS = 300_000;

export interface ShellResult {
  readonly exitCode: number;
  /** Standard output and standard error, in the order in which they were written. */
  readonly output: string;
}

/** Returns the text as one word of a shell command. */
export function quote(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

export class LabShell {
  private readonly process: ChildProcessByStdio<Writable, Readable, null>;
  private readonly lines: AsyncIterator<string>;
  private readonly exited: Promise<unknown>;

  /** `options` are those of `npm run lab`. */
  constructor(options: readonly string[]) {
    this.process = spawn(process.execPath, [join(PROJECT, "dist/lab/shell/main.js"), ...options], {
      cwd: PROJECT,
      stdio: ["pipe", "pipe", "inherit"],
    });
    this.exited = once(this.process, "exit");
    this.lines = createInterface({ input: this.process.stdout })[Symbol.asyncIterator]();
    this.process.stdin.write(". lab/manual/functions.sh\n");
  }

  /** Returns the result of the commands, which stop at the first failure. Throws LabError if the lab ends or hangs. */
  async run(commands: string): Promise<ShellResult> {
    this.process.stdin.write(`(set -e; eval ${quote(commands)}) </dev/null 2>&1; printf '\\n${END_MARKER}%s\\n' $?\n`);
    const timer = setTimeout(() => this.process.kill(), TIMEOUT_MS);
    try {
      return await this.readResult();
    } finally {
      clearTimeout(timer);
    }
  }

  async close(): Promise<void> {
    this.process.stdin.end();
    await this.exited;
  }

  private async readResult(): Promise<ShellResult> {
    let output = "";
    for (;;) {
      const { done, value: line } = await this.lines.next();
      if (done) throw new LabError(`the lab has ended, or its command has timed out:\n${output}`);
      if (line.startsWith(END_MARKER)) return { exitCode: Number(line.slice(END_MARKER.length)), output };
      output += `${stripVTControlCharacters(line)}\n`;
    }
  }
}
