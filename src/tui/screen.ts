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
import type { CrmCommand } from "./actions.js";
import { renderFrame } from "./frame.js";
import { pressKey } from "./keys.js";
import {
  advanceTime,
  applyJournal,
  applyState,
  type LiveModel,
  markDisconnected,
  newLiveModel,
  resize,
  showOutput,
} from "./model.js";

const RETRY_MS = 1000;
/** The ticking clock in the status bar shows that the screen is not frozen. */
const CLOCK_TICK_MS = 1000;
/** Repaints are delayed by this long, so that a burst of changes is painted once. */
const PAINT_DELAY_MS = 40;
const JOURNAL_ENTRIES = 50;

export interface LiveOptions {
  readonly display: DisplayOptions;
  /** How often the status is rebuilt when the cluster state does not change. */
  readonly intervalMs: number;
  /** Runs a `crm` command and resolves to its output lines. */
  readonly crm: (command: CrmCommand) => Promise<readonly string[]>;
}

/** Runs the live screen until the user quits. Resolves to the exit code. */
export async function runLiveScreen(options: LiveOptions): Promise<number> {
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
  private requestQuit: () => void = () => undefined;
  private model: LiveModel;
  private client: ClusterClient | undefined;
  private stopped = false;
  private refreshedAt = 0;
  private paintTimer: NodeJS.Timeout | undefined;
  private retryTimer: NodeJS.Timeout | undefined;
  private clockTimer: NodeJS.Timeout | undefined;

  constructor(
    private readonly screen: blessed.Widgets.Screen,
    private readonly options: LiveOptions,
  ) {
    this.quit = new Promise((resolve) => {
      this.requestQuit = resolve;
    });
    this.box = blessed.box({ top: 0, left: 0, width: "100%", height: "100%", wrap: false, tags: false });
    screen.append(this.box);
    this.model = newLiveModel(options.display, Number(screen.height), Number(screen.width));
    screen.on("keypress", (character: string | undefined, key: { full?: string; name?: string }) =>
      this.handleKey(keyName(character, key)),
    );
    screen.on("resize", () => this.show(resize(this.model, Number(screen.height), Number(screen.width))));
    for (const signal of ["SIGTERM", "SIGINT", "SIGHUP"] as const) process.once(signal, () => this.requestQuit());
    this.tick();
    void this.watchCluster();
  }

  untilQuit(): Promise<void> {
    return this.quit;
  }

  stop(): void {
    this.stopped = true;
    clearTimeout(this.clockTimer);
    clearTimeout(this.paintTimer);
    clearTimeout(this.retryTimer);
    this.client?.close();
  }

  private handleKey(key: string): void {
    const result = pressKey(this.model, key, Date.now());
    if (result === "quit") {
      this.requestQuit();
      return;
    }
    this.show(result.model);
    if (result.crm) void this.runCommand(result.crm);
  }

  private async runCommand(command: CrmCommand): Promise<void> {
    const output = await this.options.crm(command);
    const commandLine = command.filter((word) => word !== "--yes").join(" ");
    this.show(showOutput(this.model, `crm ${commandLine}`, output));
  }

  private tick(): void {
    const now = Date.now();
    const isDue = this.msUntilRefresh(now) <= 0;
    if (isDue) this.refreshedAt = now;
    this.show(isDue ? advanceTime(this.model, now) : this.model);
    this.armClock(now);
  }

  private armClock(now: number): void {
    clearTimeout(this.clockTimer);
    this.clockTimer = setTimeout(() => this.tick(), Math.min(CLOCK_TICK_MS, Math.max(1, this.msUntilRefresh(now))));
  }

  /** Returns the time until the status must be rebuilt to keep its timers current. */
  private msUntilRefresh(now: number): number {
    return this.refreshedAt + (this.model.body.refreshMs ?? this.options.intervalMs) - now;
  }

  private async watchCluster(): Promise<void> {
    while (!this.stopped) {
      try {
        this.client = await ClusterClient.open();
        for await (const state of this.client.watch()) await this.handleState(state, this.client);
      } catch (error) {
        this.show(markDisconnected(this.model, errorMessage(error), Date.now()));
      }
      this.client?.close();
      if (!this.stopped) await this.waitBeforeRetry();
    }
  }

  /** Fetches the journal after each state, because the events that led to the state are recorded by then. */
  private async handleState(state: ClusterState, client: ClusterClient): Promise<void> {
    this.refreshedAt = Date.now();
    this.show(applyState(this.model, state, this.refreshedAt));
    this.armClock(this.refreshedAt);
    const response = await client.request({ kind: "get-journal", limit: JOURNAL_ENTRIES });
    if (response.kind === "journal") this.show(applyJournal(this.model, response.entries));
  }

  private waitBeforeRetry(): Promise<void> {
    return new Promise((resolve) => {
      this.retryTimer = setTimeout(resolve, RETRY_MS);
    });
  }

  private show(model: LiveModel): void {
    this.model = model;
    if (this.stopped) return;
    this.paintTimer ??= setTimeout(() => this.paint(), PAINT_DELAY_MS);
  }

  private paint(): void {
    this.paintTimer = undefined;
    const renderLine = this.hasColours() ? colouredText : inverseText;
    this.box.setContent(renderFrame(this.model, Date.now()).map(renderLine).join("\n"));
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

function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Prefers the typed character to blessed's key name, so that `R` and `r` are different keys. */
function keyName(character: string | undefined, key: { full?: string; name?: string }): string {
  const isPrintable = character !== undefined && character.length === 1 && character > " " && character <= "~";
  const name = isPrintable ? character : (key.full ?? key.name ?? "");
  return name === "return" ? "enter" : name;
}
