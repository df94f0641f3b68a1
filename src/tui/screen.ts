/**
 * Connects the live screen's model to the terminal (using blessed), the daemon, the keyboard and the clock.
 *
 * If the daemon is unreachable, the screen stays open and reconnects every second.
 */
import blessed from "blessed";
import { ClusterClient } from "../client/cluster-client.js";
import type { ClusterState } from "../core/protocol/client-api.js";
import type { DisplayOptions } from "../status/display-options.js";
import { colouredText, type Line, printable } from "../status/text/lines.js";
import type { CrmLine } from "./actions.js";
import { liveFrame } from "./frame.js";
import { pressKey } from "./keys.js";
import {
  answered,
  connectionLost,
  journalSeen,
  type LiveModel,
  newLiveModel,
  resized,
  stateSeen,
  stillSo,
} from "./model.js";

const RETRY_MS = 1000;
/** The ticking clock in the status bar shows that the screen is not frozen. */
const CLOCK_MS = 1000;
/** Repaints are delayed by this long, so that a burst of changes is painted once. */
const PAINT_MS = 40;
const JOURNAL_ENTRIES = 50;

export interface LiveOptions {
  readonly display: DisplayOptions;
  /** How often the status is rebuilt when the cluster state does not change. */
  readonly intervalMs: number;
  /** Runs a `crm` command and resolves to its output lines. */
  readonly crm: (line: CrmLine) => Promise<readonly string[]>;
}

/** Runs the live screen until the user quits. Resolves to the exit code. */
export async function liveScreen(options: LiveOptions): Promise<number> {
  const screen = blessed.screen({ smartCSR: true, title: "crm_mon" });
  const live = new LiveScreen(screen, options);
  try {
    await live.untilQuit();
  } finally {
    live.stop();
    screen.destroy();
  }
  return 0;
}

class LiveScreen {
  private readonly box: blessed.Widgets.BoxElement;
  private readonly quit: Promise<void>;
  private end: () => void = () => undefined;
  private model: LiveModel;
  private client: ClusterClient | undefined;
  private stopped = false;
  private seenAt = 0;
  private paintTimer: NodeJS.Timeout | undefined;
  private retryTimer: NodeJS.Timeout | undefined;
  private clock: NodeJS.Timeout | undefined;

  constructor(
    private readonly screen: blessed.Widgets.Screen,
    private readonly options: LiveOptions,
  ) {
    this.quit = new Promise((resolve) => {
      this.end = resolve;
    });
    this.box = blessed.box({ top: 0, left: 0, width: "100%", height: "100%", wrap: false, tags: false });
    screen.append(this.box);
    this.model = newLiveModel(options.display, Number(screen.height), Number(screen.width));
    screen.on("keypress", (character: string | undefined, key: { full?: string; name?: string }) =>
      this.press(keyName(character, key)),
    );
    screen.on("resize", () => this.show(resized(this.model, Number(screen.height), Number(screen.width))));
    for (const signal of ["SIGTERM", "SIGINT", "SIGHUP"] as const) process.once(signal, () => this.end());
    this.tick();
    void this.follow();
  }

  untilQuit(): Promise<void> {
    return this.quit;
  }

  stop(): void {
    this.stopped = true;
    clearTimeout(this.clock);
    clearTimeout(this.paintTimer);
    clearTimeout(this.retryTimer);
    this.client?.close();
  }

  private press(key: string): void {
    const pressed = pressKey(this.model, key, Date.now());
    if (pressed === "quit") {
      this.end();
      return;
    }
    this.show(pressed.model);
    if (pressed.crm) void this.carryOut(pressed.crm);
  }

  private async carryOut(line: CrmLine): Promise<void> {
    const said = await this.options.crm(line);
    const typed = line.filter((word) => word !== "--yes").join(" ");
    this.show(answered(this.model, `crm ${typed}`, said));
  }

  private tick(): void {
    const now = Date.now();
    const isDue = this.goodForMs(now) <= 0;
    if (isDue) this.seenAt = now;
    this.show(isDue ? stillSo(this.model, now) : this.model);
    this.armClock(now);
  }

  private armClock(now: number): void {
    clearTimeout(this.clock);
    this.clock = setTimeout(() => this.tick(), Math.min(CLOCK_MS, Math.max(1, this.goodForMs(now))));
  }

  /** Returns the time until the status must be rebuilt to keep its timers current. */
  private goodForMs(now: number): number {
    return this.seenAt + (this.model.body.countsEachMs ?? this.options.intervalMs) - now;
  }

  private async follow(): Promise<void> {
    while (!this.stopped) {
      try {
        this.client = await ClusterClient.open();
        for await (const state of this.client.watch()) await this.see(state, this.client);
      } catch (error) {
        this.show(connectionLost(this.model, reason(error), Date.now()));
      }
      this.client?.close();
      if (!this.stopped) await this.pause();
    }
  }

  /** Fetches the journal after each state, because the events that led to the state are recorded by then. */
  private async see(state: ClusterState, client: ClusterClient): Promise<void> {
    this.seenAt = Date.now();
    this.show(stateSeen(this.model, state, this.seenAt));
    this.armClock(this.seenAt);
    const answer = await client.request({ kind: "get-journal", limit: JOURNAL_ENTRIES });
    if (answer.kind === "journal") this.show(journalSeen(this.model, answer.entries));
  }

  private pause(): Promise<void> {
    return new Promise((resolve) => {
      this.retryTimer = setTimeout(resolve, RETRY_MS);
    });
  }

  private show(model: LiveModel): void {
    this.model = model;
    if (this.stopped) return;
    this.paintTimer ??= setTimeout(() => this.paint(), PAINT_MS);
  }

  private paint(): void {
    this.paintTimer = undefined;
    const print = this.hasColours() ? colouredText : inverseText;
    this.box.setContent(liveFrame(this.model, Date.now()).map(print).join("\n"));
    this.screen.render();
  }

  private hasColours(): boolean {
    const colours: unknown = Reflect.get(this.screen.tput ?? {}, "colors");
    return !process.env.NO_COLOR && typeof colours === "number" && colours >= 8;
  }
}

/** Renders without colours, but keeps the selection in inverse video. */
function inverseText(content: Line): string {
  return content.map((span) => (span.style === "selected" ? colouredText([span]) : printable(span.text))).join("");
}

function reason(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Prefers the typed character to blessed's key name, so that `R` and `r` are different keys. */
function keyName(character: string | undefined, key: { full?: string; name?: string }): string {
  const isPrintable = character !== undefined && character.length === 1 && character > " " && character <= "~";
  const name = isPrintable ? character : (key.full ?? key.name ?? "");
  return name === "return" ? "enter" : name;
}
