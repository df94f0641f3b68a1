/** Runs programs/prober.ts, which sends requests continuously, and queries its results. */

import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import type { Millis } from "../../src/core/model/duration.js";
import { monotonicMs } from "../common/monotonic.js";
import { PROJECT } from "../common/project.js";
import type { Machine } from "../namespaces/machine.js";
import { measureOutage, type Outage, type Window } from "./outage.js";
import type { ProbeResult } from "./probe-result.js";

const PROGRAM = fileURLToPath(new URL("../programs/prober.js", import.meta.url));
const LIGHT_PROGRAM = `${PROJECT}/lab/programs/light-prober.pl`;

/** Ten minutes of results at 200 requests per second. At most twice as many are kept. */
const RETAINED_RESULTS = 120_000;

export interface ProberSettings {
  /** The machine that sends the requests. */
  readonly machine: Machine;
  /** A list of IPv4 addresses is asked in turn by programs/light-prober.pl, whose results arrive about 100 ms late. */
  readonly host: string | readonly string[];
  readonly port: number;
  /** Requests per second; default 200. */
  readonly rate?: number;
  /** Default 1000. */
  readonly timeoutMs?: Millis;
}

export class Prober {
  /** Counts of completed and failed requests since the start. */
  completed = 0;
  failed = 0;
  private readonly results: ProbeResult[] = [];
  private readonly child: ChildProcess;
  private readonly timeoutMs: Millis;

  constructor(settings: ProberSettings) {
    this.timeoutMs = settings.timeoutMs ?? 1000;
    const args = [[settings.host].flat().join(), settings.port, settings.rate ?? 200, this.timeoutMs].map(String);
    const program = typeof settings.host === "string" ? [process.execPath, PROGRAM] : ["perl", LIGHT_PROGRAM];
    this.child = settings.machine.spawn([...program, ...args], ["pipe", "pipe", "inherit"]);
    if (!this.child.stdout) throw new Error("the prober has no standard output");
    createInterface({ input: this.child.stdout }).on("line", (line) => this.record(JSON.parse(line) as ProbeResult));
  }

  lastSuccess(): ProbeResult | undefined {
    return this.results.findLast((each) => each.error === undefined);
  }

  /** Returns the retained results that completed at or after `sinceMs`, in order of completion. */
  endedSince(sinceMs: Millis): readonly ProbeResult[] {
    return this.results.slice(this.results.findLastIndex((each) => each.endedMs < sinceMs) + 1);
  }

  /** Waits for the first successful request sent at or after `sinceMs`. Undefined on timeout. */
  firstSuccess(sinceMs: Millis, timeoutMs: Millis): Promise<ProbeResult | undefined> {
    return this.waitForResult(sinceMs, (each) => each.error === undefined, timeoutMs);
  }

  /** Waits for the first failed request sent at or after `sinceMs`. Undefined on timeout. */
  firstFailure(sinceMs: Millis, timeoutMs: Millis): Promise<ProbeResult | undefined> {
    return this.waitForResult(sinceMs, (each) => each.error !== undefined, timeoutMs);
  }

  /** Waits until all requests of the window have completed or timed out, then measures the outage. */
  async measure(window: Window): Promise<Outage> {
    await delay(Math.max(0, window.toMs + this.timeoutMs + 100 - monotonicMs()));
    return this.measureSoFar(window);
  }

  /** Returns the outage as `measure` does, but without waiting for the requests in flight, which it ignores. */
  measureSoFar(window: Window): Outage {
    return measureOutage(this.endedSince(window.fromMs), window);
  }

  async stop(): Promise<void> {
    if (this.child.exitCode !== null || this.child.signalCode !== null) return;
    const exited = once(this.child, "exit");
    this.child.stdin?.end();
    await exited;
  }

  private async waitForResult(
    sinceMs: Millis,
    matches: (result: ProbeResult) => boolean,
    timeoutMs: Millis,
  ): Promise<ProbeResult | undefined> {
    for (const deadline = monotonicMs() + timeoutMs; monotonicMs() < deadline; await delay(5)) {
      const found = this.endedSince(sinceMs).find((each) => each.sentMs >= sinceMs && matches(each));
      if (found) return found;
    }
    return undefined;
  }

  private record(result: ProbeResult): void {
    this.results.push(result);
    if (this.results.length >= 2 * RETAINED_RESULTS) this.results.splice(0, RETAINED_RESULTS);
    if (result.error !== undefined) this.failed++;
    this.completed++;
  }
}
