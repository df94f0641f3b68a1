/**
 * Connects the live screen's model to the terminal, the daemon and the clock.
 *
 * If the daemon is unreachable, the screen stays open and reconnects every second.
 */

import { setTimeout as delay } from "node:timers/promises";
import { ClusterClient } from "../client/cluster-client.js";
import { TrafficPoller } from "../client/traffic-poller.js";
import { errorMessage } from "../core/model/invariant.js";
import { TRAFFIC_POLL_MS } from "../core/protocol/traffic.js";
import type { DisplayOptions } from "../status/display-options.js";
import { runningProxies } from "../status/health/backends.js";
import type { CrmCommand } from "./actions.js";
import { renderFrame } from "./frame.js";
import { pressKey } from "./keys.js";
import { awaitedLeases } from "./leases.js";
import {
  advanceTime,
  applyJournal,
  applyState,
  type LiveModel,
  markDisconnected,
  newLiveModel,
  rebuildTables,
  showOutput,
} from "./model.js";
import { Terminal } from "./terminal.js";

const RETRY_MS = 1000;
const CLOCK_TICK_MS = 1000;
/** Lease countdowns show tenths of a second. */
const LEASE_TICK_MS = 100;
const JOURNAL_POLL_MS = 1000;
/** A daemon that takes longer to answer counts as disconnected. */
const RESPONSE_TIMEOUT_MS = 5000;
/** Updates are at least this far apart, and use at most a quarter of the time, so that keys stay responsive. */
const MIN_UPDATE_GAP_MS = 40;
const UPDATE_GAP_FACTOR = 3;

export interface LiveOptions {
  readonly display: DisplayOptions;
  /** How often the status is rebuilt when the cluster state does not change. */
  readonly intervalMs: number;
  /** Runs a `crm` command and resolves to its output lines. */
  readonly crm: (command: CrmCommand) => Promise<readonly string[]>;
}

/** Runs the live screen until the user quits. Resolves to the exit code. */
export async function runLiveScreen(options: LiveOptions): Promise<number> {
  await new LiveScreen(options).run();
  return 0;
}

class LiveScreen {
  private readonly quit = new AbortController();
  private readonly terminal: Terminal;
  private model: LiveModel;
  private client: ClusterClient | undefined;
  private isPaintPending = false;
  /** Identifies the newest journal entry that was fetched. */
  private journalMark = "";

  constructor(private readonly options: LiveOptions) {
    this.terminal = new Terminal({
      onKey: (key) => this.handleKey(key),
      onResize: () => this.show(rebuildTables({ ...this.model, ...this.terminal.size })),
      onHangup: () => this.quit.abort(),
    });
    this.model = newLiveModel(options.display, this.terminal.size.rows, this.terminal.size.columns);
    for (const signal of ["SIGTERM", "SIGINT", "SIGHUP"] as const) process.once(signal, () => this.quit.abort());
  }

  async run(): Promise<void> {
    try {
      await Promise.race([this.runClock(), this.watchCluster()]);
    } finally {
      this.quit.abort();
      this.client?.close();
      this.terminal.close();
    }
  }

  private get isRunning(): boolean {
    return !this.quit.signal.aborted;
  }

  /** Returns early when the user quits. */
  private sleep(ms: number): Promise<void> {
    return delay(ms, undefined, { signal: this.quit.signal }).catch(() => undefined);
  }

  private handleKey(key: string): void {
    if (key === "C-l") this.terminal.invalidate();
    const result = pressKey(this.model, key, Date.now());
    if (result === "quit") {
      this.quit.abort();
      return;
    }
    const { model, crm } = result;
    this.show(model);
    if (crm)
      void this.options.crm(crm).then((output) => this.show(showOutput(this.model, model.page?.id ?? "", output)));
  }

  private async runClock(): Promise<void> {
    while (this.isRunning) {
      const now = Date.now();
      const status = this.model.cluster?.status;
      const isDue = status !== undefined && Math.abs(now - status.now) >= this.options.intervalMs;
      this.show(isDue ? advanceTime(this.model, now) : this.model);
      const isCountingDown = status && awaitedLeases(status.state) && this.model.connection.kind !== "lost";
      const tickMs = Math.min(this.options.intervalMs, isCountingDown ? LEASE_TICK_MS : CLOCK_TICK_MS);
      await this.sleep(tickMs - (Date.now() % tickMs));
    }
  }

  private async watchCluster(): Promise<void> {
    while (this.isRunning) {
      try {
        this.client = await ClusterClient.open();
        if (this.isRunning)
          await Promise.race([
            this.followState(this.client),
            this.followJournal(this.client),
            this.followTraffic(this.client),
          ]);
      } catch (error) {
        this.show(markDisconnected(this.model, errorMessage(error), Date.now()));
      }
      this.client?.close();
      this.client = undefined;
      await this.sleep(RETRY_MS);
    }
  }

  /** Shows each new state, at a limited rate. The subscription skips to the newest state while this loop sleeps. */
  private async followState(client: ClusterClient): Promise<void> {
    for await (const state of client.watch()) {
      const began = performance.now();
      this.show(applyState(this.model, state, Date.now()));
      await this.sleep(Math.max(MIN_UPDATE_GAP_MS, UPDATE_GAP_FACTOR * (performance.now() - began)));
    }
  }

  /** Polls, because not every entry changes the state. The requests also detect a daemon that hangs. */
  private async followJournal(client: ClusterClient): Promise<void> {
    while (this.isRunning) {
      const newest = await client.request({ kind: "get-journal", limit: 1 }, RESPONSE_TIMEOUT_MS);
      const mark = JSON.stringify([newest, this.model.cluster?.status.state.view?.id]);
      if (mark !== this.journalMark) {
        const response = await client.request({ kind: "get-journal" }, RESPONSE_TIMEOUT_MS);
        if (response.kind === "journal") this.show(applyJournal(this.model, response.entries));
        if (response.kind === "refused") this.show({ ...this.model, journalError: response.message });
        this.journalMark = mark;
      }
      await this.sleep(JOURNAL_POLL_MS);
    }
  }

  private async followTraffic(client: ClusterClient): Promise<void> {
    const poller = new TrafficPoller((request) => client.request(request));
    const withoutHistory = () => Number.MAX_SAFE_INTEGER;
    while (this.isRunning && this.client === client) {
      const status = this.model.cluster?.status;
      const traffic = status && (await poller.poll(runningProxies(status), withoutHistory));
      if (traffic && traffic.length + this.model.traffic.length > 0)
        this.show(rebuildTables({ ...this.model, traffic }));
      await this.sleep(status ? TRAFFIC_POLL_MS : MIN_UPDATE_GAP_MS);
    }
  }

  /** Replaces the model, and schedules a repaint. A burst of changes is painted once. */
  private show(model: LiveModel): void {
    this.model = model;
    if (this.isPaintPending) return;
    this.isPaintPending = true;
    setImmediate(() => {
      this.isPaintPending = false;
      if (this.isRunning) this.terminal.paint(renderFrame(this.model, Date.now()));
    });
  }
}
