/**
 * The line on which a slow command shows that it is working, as in `[4 s] the rollout is still testing on lb1`. It is erased
 * before any other output, and needs only carriage returns.
 */
import type { Millis } from "../../core/model/duration.js";
import { printable } from "../../core/model/printable.js";

const DELAY_MS: Millis = 1000;
const REDRAW_MS: Millis = 250;

export interface ProgressScreen {
  /** Returns the width of the terminal, or undefined while the command must not draw on it. */
  columns(): number | undefined;
  write(text: string): void;
}

export class Progress {
  private timer: NodeJS.Timeout | undefined;
  private step: string | undefined;
  private drawn = "";

  constructor(
    private readonly screen: ProgressScreen,
    private readonly now: () => Millis = () => performance.now(),
  ) {}

  /** Runs a command, and shows the line from its first second on. Calls may be nested. */
  async showDuring<T>(command: () => Promise<T>): Promise<T> {
    if (this.timer) return command();
    this.start();
    try {
      return await command();
    } finally {
      this.stop();
      this.step = undefined;
    }
  }

  /** Leaves the terminal to a prompt or another program. The time counts from zero afterwards. */
  async hideDuring<T>(use: () => Promise<T>): Promise<T> {
    if (!this.timer) return use();
    this.stop();
    try {
      return await use();
    } finally {
      this.start();
    }
  }

  /** Names the present step, or none. Any advice after a semicolon is left out. */
  describe(step: string | undefined): void {
    this.step = step;
  }

  /** Shows the line at once. Call it before a long computation, during which no timer runs. */
  showNow(): void {
    if (this.timer && this.drawn === "") this.draw("");
  }

  /** Removes the line. It returns within a moment, below whatever the caller prints. */
  erase(): void {
    if (this.drawn !== "") this.screen.write(`\r${" ".repeat(this.drawn.length)}\r`);
    this.drawn = "";
  }

  private start(): void {
    const startedAt = this.now();
    const redraw = () => {
      this.draw(`[${Math.max(1, Math.floor((this.now() - startedAt) / 1000))} s] `);
      this.timer = setTimeout(redraw, REDRAW_MS).unref();
    };
    this.timer = setTimeout(redraw, DELAY_MS).unref();
  }

  private stop(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    this.erase();
  }

  private draw(time: string): void {
    const columns = this.screen.columns();
    if (columns === undefined) {
      this.drawn = "";
      return;
    }
    const step = printable(this.step?.split(/; |\n/, 1)[0] ?? "working");
    // A line that wraps could not be erased.
    const line = (time + step).padEnd(this.drawn.length).slice(0, columns - 1);
    if (line !== this.drawn) this.screen.write(`\r${line}`);
    this.drawn = line;
  }
}
