/**
 * Injects faults into a stack and measures their effect. The test bed consists of a client that sends requests over new
 * connections, ten long-lived connections, and a watch that records which machines answer for the address.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../../src/core/model/duration.js";
import { LabError } from "../../common/command.js";
import { monotonicMs } from "../../common/monotonic.js";
import type { Lab } from "../../lab.js";
import { conflictSpans, countMoves } from "../../measure/answer-history.js";
import { HeldConnections } from "../../measure/held-connections.js";
import { gapsIn, type Window } from "../../measure/outage.js";
import type { Prober } from "../../measure/prober.js";
import { WireWatch } from "../../measure/wire-watch.js";
import type { Machine } from "../../namespaces/machine.js";
import { SITE_ADDRESS } from "../../services/site.js";
import { WEB_SERVER_PORT } from "../../services/web-server.js";
import type { Metrics, Timeline } from "./outcome.js";
import type { Stack } from "./stack.js";
import type { TakeTurn } from "./turns.js";

const HELD_CONNECTIONS = 10;
/** TCP retransmissions back off exponentially, so a connection can stay silent well after the outage. */
const HELD_TIMEOUT_MS: Millis = 10_000;
/** An outage is over after this long without a failed request. Longer than the request timeout. */
const RECOVERED_MS: Millis = 3000;
/** The failure-free time required before the next scenario, long enough for hung requests to time out. */
const READY_MS: Millis = 1200;
/** Every fault is watched at least this long, so that a second outage is not missed. */
const OBSERVATION_MS: Millis = 10_000;
/** Other labs wait for the first response after this time, but no longer than MAX_TURN_MS. */
const MIN_TURN_MS: Millis = 1200;
const MAX_TURN_MS: Millis = 4000;
/** The longest period of heartbeats and advertisements. */
const PHASE_MS: Millis = 1000;
const TIMEOUT_MS: Millis = 60_000;
/** The timeline omits shorter gaps, which are only the request interval and scheduling noise. */
const MIN_VISIBLE_GAP_MS: Millis = 50;
const POLL_MS: Millis = 50;

export interface Fault {
  readonly inject: () => Promise<void>;
  /** Undoes the fault, no earlier than `afterMs` after its injection. */
  readonly undo?: { readonly afterMs: Millis; readonly run: () => Promise<void> };
}

export class Testbed {
  private constructor(
    readonly stack: Stack,
    readonly lab: Lab,
    private readonly client: Machine,
    private prober: Prober,
    private watch: WireWatch,
    private readonly takeTurn: TakeTurn,
  ) {}

  /** Starts the stack. Call `restore` to wait for the service. */
  static build(lab: Lab, makeStack: (haproxyFile: string) => Stack, takeTurn: TakeTurn): Promise<Testbed> {
    return takeTurn(async () => {
      const servers = await Promise.all(["web1", "web2"].map((name) => startBackend(lab, name)));
      const client = await lab.startClient("client");
      const haproxyFile = join(lab.settings.directory, "haproxy.cfg");
      writeFileSync(haproxyFile, haproxyConf(servers));
      const stack = makeStack(haproxyFile);
      await stack.start();
      const watch = new WireWatch(SITE_ADDRESS, stack.machines);
      return new Testbed(stack, lab, client, startProber(lab, client), watch, takeTurn);
    });
  }

  /** Returns the machine that holds the address. */
  activeMachine(): Machine {
    const name = this.watch.holder();
    const machine = this.stack.machines.find((each) => each.name === name);
    if (!machine) throw new LabError("no machine has the address");
    return machine;
  }

  /** Powers everything on, flushes the client's ARP cache, and waits until the service is healthy. */
  async restore(): Promise<void> {
    const { machines, witness } = this.stack;
    const off = [...machines, ...(witness ? [witness] : [])].filter(({ alive }) => !alive);
    if (off.length > 0) {
      await this.takeTurn(async () => {
        await Promise.all(off.map((machine) => machine.powerOn()));
        await this.stack.settle();
      });
    } else await this.stack.settle();
    await this.client.runOrFail(["ip", "neigh", "flush", "dev", "eth0"]);
    if (!(await this.waitUntilStable(READY_MS))) throw new LabError("the service did not come up");
  }

  /** Runs `work` with the prober and the watch stopped. */
  async withoutTraffic<T>(work: () => Promise<T>): Promise<T> {
    await this.prober.stop();
    this.watch.stop();
    const result = await work();
    this.watch = new WireWatch(SITE_ADDRESS, this.stack.machines);
    this.prober = startProber(this.lab, this.client);
    return result;
  }

  /** Injects the fault and measures it from the client. Rejects if the service does not recover. */
  async measureFault({ inject, undo }: Fault): Promise<{ metrics: Metrics; timeline: Timeline }> {
    const held = await HeldConnections.open(this.client, HELD_CONNECTIONS, 80, [SITE_ADDRESS]);
    const fromMs = await this.takeTurn(() => this.injectAtRandomPhase(inject));
    await this.waitForRecovery();
    const observed = { fromMs, toMs: fromMs + OBSERVATION_MS };
    const { failed } = await this.prober.measure(observed);
    let undoAtMs = monotonicMs();
    if (undo) {
      await delay(Math.max(0, fromMs + undo.afterMs - undoAtMs));
      undoAtMs = monotonicMs();
      await undo.run();
      await this.waitForRecovery();
    }
    const fullWindow = { fromMs, toMs: monotonicMs() };
    const { failed: allFailed, proberLateMs } = this.prober.measureSoFar(fullWindow);
    const respondingCount = await held.countResponding(HELD_TIMEOUT_MS);
    await held.close();
    const metrics = {
      downtime: this.prober.measureSoFar({ fromMs, toMs: undoAtMs }).downtimeMs,
      ...(undo && {
        downtimeAfterUndo: this.prober.measureSoFar({ fromMs: undoAtMs, toMs: fullWindow.toMs }).downtimeMs,
      }),
      failed,
      failedLater: allFailed - failed,
      broken: HELD_CONNECTIONS - respondingCount,
      ...this.wireMetrics(fullWindow),
      clientDelay: proberLateMs,
    };
    return { metrics, timeline: this.timeline(fullWindow) };
  }

  /** Measures the service while `work` runs. */
  async observe(work: () => Promise<unknown>): Promise<{ metrics: Metrics }> {
    const [fromMs, failedBefore] = [monotonicMs(), this.prober.failed];
    let [isDone, downtime, clientDelay] = [false, 0, 0];
    const done = work().finally(() => {
      isDone = true;
    });
    // The prober retains only its recent results, so they are evaluated in overlapping windows.
    for (let sinceMs = fromMs; !isDone; sinceMs = Math.max(fromMs, monotonicMs() - OBSERVATION_MS)) {
      await Promise.race([done, delay(OBSERVATION_MS)]);
      const outage = this.prober.measureSoFar({ fromMs: sinceMs, toMs: monotonicMs() });
      downtime = Math.max(downtime, outage.downtimeMs);
      clientDelay = Math.max(clientDelay, outage.proberLateMs);
    }
    const wire = this.wireMetrics({ fromMs, toMs: monotonicMs() });
    return { metrics: { downtime, failedTotal: this.prober.failed - failedBefore, ...wire, clientDelay } };
  }

  /** Measures the time from powering on all machines to the first response. */
  async coldStart(): Promise<{ metrics: Metrics; timeline: Timeline }> {
    await Promise.all(this.stack.machines.map((machine) => machine.cutPower()));
    const fromMs = monotonicMs();
    await Promise.all(this.stack.machines.map((machine) => machine.powerOn()));
    const first = await this.prober.firstSuccess(fromMs, TIMEOUT_MS);
    if (!first) throw new LabError(timeoutMessage());
    await this.waitForRecovery();
    return { metrics: { downtime: first.endedMs - fromMs }, timeline: this.timeline({ fromMs, toMs: monotonicMs() }) };
  }

  /** Returns the time of the fault, once the failover is over or has taken MAX_TURN_MS. */
  private async injectAtRandomPhase(inject: Fault["inject"]): Promise<Millis> {
    await delay(Math.random() * PHASE_MS);
    const fromMs = monotonicMs();
    await inject();
    await this.prober.firstSuccess(fromMs + MIN_TURN_MS, MAX_TURN_MS);
    return fromMs;
  }

  private async waitForRecovery(): Promise<void> {
    if (!(await this.waitUntilStable(RECOVERED_MS))) throw new LabError(timeoutMessage());
  }

  /** Waits for `stableMs` without a failed request. Resolves with false on timeout. */
  private async waitUntilStable(stableMs: Millis): Promise<boolean> {
    const fromMs = monotonicMs();
    for (let now = fromMs; now < fromMs + TIMEOUT_MS + stableMs; now = monotonicMs()) {
      const results = this.prober.endedSince(now - stableMs);
      const hasRecentSuccess = (this.prober.lastSuccess()?.endedMs ?? 0) > now - stableMs / 3;
      if (now >= fromMs + stableMs && hasRecentSuccess && results.every(({ error }) => error === undefined))
        return true;
      await delay(POLL_MS);
    }
    return false;
  }

  private timeline(window: Window): Timeline {
    const gaps = gapsIn(this.prober.endedSince(window.fromMs), window);
    const visibleGaps = gaps.filter(({ fromMs, toMs }) => toMs - fromMs >= MIN_VISIBLE_GAP_MS);
    const relativeMs = (ms: Millis) => Math.round(ms - window.fromMs);
    const sinceFault = ({ fromMs, toMs }: Window) => ({ fromMs: relativeMs(fromMs), toMs: relativeMs(toMs) });
    return {
      durationMs: relativeMs(window.toMs),
      outages: visibleGaps.map(sinceFault),
      conflicts: conflictSpans(this.watch.history, window).map(sinceFault),
    };
  }

  private wireMetrics(window: Window): Metrics {
    const spans = conflictSpans(this.watch.history, window);
    // Two changes can be read at the same instant, and a conflict must never round to 0.
    const conflict = spans.reduce((total, { fromMs, toMs }) => total + Math.max(1, toMs - fromMs), 0);
    return { conflict, moves: countMoves(this.watch.history, window) };
  }
}

/** HAProxy serves the page, because the lab's own web server takes several times as much CPU from the stacks. */
async function startBackend(lab: Lab, name: string): Promise<Machine> {
  const machine = lab.addMachine(name, "web");
  const file = join(machine.disk, "backend.cfg");
  writeFileSync(
    file,
    `global
  nbthread 1
frontend page
  mode http
  timeout client 10m
  bind *:${WEB_SERVER_PORT}
  http-request return status 200 content-type text/plain string ${name}
`,
  );
  await machine.powerOn();
  await machine.runOrFail(["haproxy", "-D", "-f", file]);
  return machine;
}

function startProber(lab: Lab, machine: Machine): Prober {
  return lab.startProber({ machine, host: SITE_ADDRESS, port: 80 });
}

function timeoutMessage(): string {
  return `not recovered within ${TIMEOUT_MS / 1000} s`;
}

/** Keeps idle connections open for ten minutes, so that only the stack can break them. */
function haproxyConf(servers: readonly Machine[]): string {
  return `defaults
  mode http
  option redispatch
  retries 2
  timeout connect 1s
  timeout server 10s
  timeout client 10m
  timeout http-keep-alive 10m
frontend site
  bind *:80
  default_backend servers
backend servers
  balance roundrobin
  option httpchk GET /health
${servers.map(({ name, address }) => `  server ${name} ${address}:${WEB_SERVER_PORT} check inter 1s`).join("\n")}
`;
}
