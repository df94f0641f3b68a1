/**
 * Injects faults into a stack and measures their effect. The test bed consists of a client that sends requests over new
 * connections, ten long-lived connections, and a sampler that records which machine holds the address.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../../src/core/model/duration.js";
import { LabError } from "../../common/command.js";
import { monotonicMs } from "../../common/monotonic.js";
import type { Lab } from "../../lab.js";
import type { AddressWatch } from "../../measure/address-watch.js";
import { HeldConnections } from "../../measure/held-connections.js";
import { gapsIn, type Window } from "../../measure/outage.js";
import type { Prober } from "../../measure/prober.js";
import type { Machine } from "../../namespaces/machine.js";
import { SITE_ADDRESS } from "../../services/site.js";
import type { WebServer } from "../../services/web-server.js";
import { conflictSpans } from "./conflict-spans.js";
import type { Metrics, Timeline } from "./outcome.js";
import type { Stack } from "./stack.js";

const HELD_CONNECTIONS = 10;
/** TCP retransmissions back off exponentially, so a connection can stay silent well after the outage. */
const HELD_TIMEOUT_MS: Millis = 10_000;
/** An outage is over after this long without a failed request. Longer than the request timeout. */
const RECOVERED_MS: Millis = 3000;
/** The failure-free time required before the next scenario, long enough for hung requests to time out. */
const READY_MS: Millis = 1200;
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
    private readonly watch: AddressWatch,
  ) {}

  static async build(lab: Lab, makeStack: (haproxyFile: string) => Stack): Promise<Testbed> {
    const servers = await Promise.all(["web1", "web2"].map((name) => lab.startWebServer(name)));
    const client = await lab.startClient("client");
    const haproxyFile = join(lab.settings.directory, "haproxy.cfg");
    writeFileSync(haproxyFile, haproxyConf(servers));
    const stack = makeStack(haproxyFile);
    await stack.start();
    const prober = startProber(lab, client);
    const watch = lab.watchAddress(SITE_ADDRESS, stack.machines);
    const testbed = new Testbed(stack, lab, client, prober, watch);
    await testbed.restore();
    return testbed;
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
    await Promise.all(this.stack.machines.map((machine) => machine.powerOn()));
    await this.stack.settle();
    await this.client.runOrFail(["ip", "neigh", "flush", "dev", "eth0"]);
    if (!(await this.waitUntilStable(READY_MS))) throw new LabError("the service did not come up");
  }

  /** Runs `work` with the prober stopped. */
  async withoutTraffic<T>(work: () => Promise<T>): Promise<T> {
    await this.prober.stop();
    const result = await work();
    this.prober = startProber(this.lab, this.client);
    return result;
  }

  /** Injects the fault and measures it from the client. Rejects if the service does not recover. */
  async measureFault({ inject, undo }: Fault): Promise<{ metrics: Metrics; timeline: Timeline }> {
    const held = await HeldConnections.open(this.client, HELD_CONNECTIONS, 80, [SITE_ADDRESS]);
    const fromMs = monotonicMs();
    await inject();
    await this.waitForRecovery();
    let undoAtMs = monotonicMs();
    if (undo) {
      await delay(Math.max(0, fromMs + undo.afterMs - undoAtMs));
      undoAtMs = monotonicMs();
      await undo.run();
      await this.waitForRecovery();
    }
    const fullWindow = { fromMs, toMs: monotonicMs() };
    const { failed, proberLateMs } = this.prober.measureSoFar(fullWindow);
    const respondingCount = await held.countResponding(HELD_TIMEOUT_MS);
    await held.close();
    const metrics = {
      downtime: this.prober.measureSoFar({ fromMs, toMs: undoAtMs }).downtimeMs,
      ...(undo && {
        downtimeAfterUndo: this.prober.measureSoFar({ fromMs: undoAtMs, toMs: fullWindow.toMs }).downtimeMs,
      }),
      failed,
      broken: HELD_CONNECTIONS - respondingCount,
      conflict: this.conflicts({ fromMs, toMs: monotonicMs() }).reduce((all, span) => all + span.toMs - span.fromMs, 0),
      clientDelay: proberLateMs,
    };
    return { metrics, timeline: this.timeline(fullWindow) };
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
      conflicts: this.conflicts(window).map(sinceFault),
    };
  }

  private conflicts({ fromMs, toMs }: Window): readonly Window[] {
    return conflictSpans(this.watch.conflicts.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs));
  }
}

function startProber(lab: Lab, machine: Machine): Prober {
  return lab.startProber({ machine, host: SITE_ADDRESS, port: 80 });
}

function timeoutMessage(): string {
  return `not recovered within ${TIMEOUT_MS / 1000} s`;
}

/** Keeps idle connections open for ten minutes, so that only the stack can break them. */
function haproxyConf(servers: readonly WebServer[]): string {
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
${servers.map(({ name, endpoint }) => `  server ${name} ${endpoint} check inter 1s`).join("\n")}
`;
}
