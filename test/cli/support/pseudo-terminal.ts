/** Runs a command on a pseudo-terminal, created by script(1), so that a test can type keys and read the screen. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { stripVTControlCharacters } from "node:util";

const TIMEOUT_MS = 60_000;
/** On a busy machine, any command can be slow enough to show it. */
const ERASED_PROGRESS = /(?:\r\[\d+ s\][^\r\n]*)+\r +\r/g;

export class PseudoTerminal {
  private readonly child;
  private readonly ended: Promise<unknown[]>;
  private unread = "";
  private onOutput: () => void = () => undefined;

  constructor(command: string, environment: Readonly<Record<string, string>>) {
    const env = { ...process.env, TERM: "xterm", ...environment };
    // Without `exec`, dash would stay as the parent, receive Ctrl-C too, and exit with its own code.
    this.child = spawn("script", ["-qfec", `exec ${command}`, "/dev/null"], {
      env,
      stdio: ["pipe", "pipe", "inherit"],
    });
    this.ended = once(this.child, "close");
    this.child.stdout.on("data", (chunk: Buffer) => {
      this.unread += chunk;
      this.onOutput();
    });
  }

  type(keys: string): void {
    this.child.stdin.write(keys);
  }

  /** Waits for `text` and returns the output up to and including it. Fails if the text does not appear. */
  async expect(text: string): Promise<string> {
    const timer = setTimeout(() => this.child.kill(), TIMEOUT_MS);
    const output = await new Promise<string | undefined>((resolve) => {
      this.onOutput = () => {
        const plainText = stripVTControlCharacters(this.unread).replace(ERASED_PROGRESS, "");
        const position = plainText.indexOf(text);
        if (position < 0) return;
        this.unread = plainText.slice(position + text.length);
        resolve(plainText.slice(0, position + text.length));
      };
      this.onOutput();
      void this.ended.then(() => resolve(undefined));
    });
    clearTimeout(timer);
    assert.ok(output !== undefined, `waited for ${JSON.stringify(text)}, saw ${JSON.stringify(this.unread)}`);
    return output.replaceAll("\r", "");
  }

  async exitCode(): Promise<unknown> {
    const [code] = await this.ended;
    return code;
  }
}
