/**
 * The test bed around a stack: a client that sends requests over new connections, ten long-lived connections, and a
 * watch on the holder of the address.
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
import { sharedSpans } from "./conflict-spans.js";
import type { Course, Figures } from "./outcome.js";
import type { Stack } from "./stack.js";

const HELD = 10;
/** TCP retransmissions back off exponentially, so a connection can stay silent well after the outage. */
const HELD_PATIENCE_MS: Millis = 10_000;
/** An outage is over after this long without a failed request. Longer than the request timeout. */
const CALM_MS: Millis = 3000;
/** The failure-free time required before the next scenario, long enough for hung requests to time out. */
const RESTED_MS: Millis = 1200;
const BOUND_MS: Millis = 60_000;
/** Shorter gaps are only the request interval and scheduling noise. */
const VISIBLE_MS: Millis = 50;
const POLL_MS: Millis = 50;

export interface Hurt {
  readonly act: () => Promise<void>;
  /** Undoes the fault, no earlier than `afterMs` after its injection. */
  readonly undo?: { readonly afterMs: Millis; readonly act: () => Promise<void> };
}

export class Stage {
  private constructor(
    readonly stack: Stack,
    readonly lab: Lab,
    private readonly client: Machine,
    private prober: Prober,
    private readonly watch: AddressWatch,
  ) {}

  static async build(lab: Lab, makeStack: (haproxyFile: string) => Stack): Promise<Stage> {
    const servers = await Promise.all(["web1", "web2"].map((name) => lab.startWebServer(name)));
    const client = await lab.startClient("client");
    const haproxyFile = join(lab.settings.directory, "haproxy.cfg");
    writeFileSync(haproxyFile, haproxyConf(servers));
    const stack = makeStack(haproxyFile);
    await stack.start();
    const prober = startAsking(lab, client);
    const watch = lab.watchAddress(SITE_ADDRESS, stack.machines);
    const stage = new Stage(stack, lab, client, prober, watch);
    await stage.rest();
    return stage;
  }

  /** Returns the machine that holds the address. */
  active(): Machine {
    const name = this.watch.holder();
    const machine = this.stack.machines.find((each) => each.name === name);
    if (!machine) throw new LabError("no machine has the address");
    return machine;
  }

  /** Powers everything on, flushes the client's ARP cache, and waits until the service is healthy. */
  async rest(): Promise<void> {
    await Promise.all(this.stack.machines.map((machine) => machine.powerOn()));
    await this.stack.settle();
    await this.client.runOrFail(["ip", "neigh", "flush", "dev", "eth0"]);
    if (!(await this.isCalm(RESTED_MS))) throw new LabError("the service did not come up");
  }

  /** Runs `work` with the prober stopped. */
  async inSilence<T>(work: () => Promise<T>): Promise<T> {
    await this.prober.stop();
    const result = await work();
    this.prober = startAsking(this.lab, this.client);
    return result;
  }

  /** Injects the fault and measures it from the client. Rejects if the service does not recover. */
  async observe({ act, undo }: Hurt): Promise<{ figures: Figures; course: Course }> {
    const held = await HeldConnections.open(this.client, HELD, 80, [SITE_ADDRESS]);
    const fromMs = monotonicMs();
    await act();
    await this.comeBack();
    let backMs = monotonicMs();
    if (undo) {
      await delay(Math.max(0, fromMs + undo.afterMs - backMs));
      backMs = monotonicMs();
      await undo.act();
      await this.comeBack();
    }
    const whole = { fromMs, toMs: monotonicMs() };
    const { failed, proberLateMs } = this.prober.measureSoFar(whole);
    const answering = await held.answering(HELD_PATIENCE_MS);
    await held.close();
    const figures = {
      away: this.prober.measureSoFar({ fromMs, toMs: backMs }).awayMs,
      ...(undo && { awayAgain: this.prober.measureSoFar({ fromMs: backMs, toMs: whole.toMs }).awayMs }),
      failed,
      broken: HELD - answering,
      shared: this.shared({ fromMs, toMs: monotonicMs() }).reduce((all, span) => all + span.toMs - span.fromMs, 0),
      late: proberLateMs,
    };
    return { figures, course: this.course(whole) };
  }

  /** Measures the time from powering on all machines to the first response. */
  async coldStart(): Promise<{ figures: Figures; course: Course }> {
    await Promise.all(this.stack.machines.map((machine) => machine.cutPower()));
    const fromMs = monotonicMs();
    await Promise.all(this.stack.machines.map((machine) => machine.powerOn()));
    const first = await this.prober.firstGood(fromMs, BOUND_MS);
    if (!first) throw new LabError(notWithinBound());
    await this.comeBack();
    return { figures: { away: first.endedMs - fromMs }, course: this.course({ fromMs, toMs: monotonicMs() }) };
  }

  private async comeBack(): Promise<void> {
    if (!(await this.isCalm(CALM_MS))) throw new LabError(notWithinBound());
  }

  /** Waits for `calmMs` without a failed request. Resolves with false on timeout. */
  private async isCalm(calmMs: Millis): Promise<boolean> {
    const fromMs = monotonicMs();
    for (let now = fromMs; now < fromMs + BOUND_MS + calmMs; now = monotonicMs()) {
      const results = this.prober.endedSince(now - calmMs);
      const isAnswered = (this.prober.lastGood()?.endedMs ?? 0) > now - calmMs / 3;
      if (now >= fromMs + calmMs && isAnswered && results.every(({ error }) => error === undefined)) return true;
      await delay(POLL_MS);
    }
    return false;
  }

  private course(window: Window): Course {
    const gaps = gapsIn(this.prober.endedSince(window.fromMs), window);
    const seen = gaps.filter(({ fromMs, toMs }) => toMs - fromMs >= VISIBLE_MS);
    const since = (ms: Millis) => Math.round(ms - window.fromMs);
    const sinceHurt = ({ fromMs, toMs }: Window) => ({ fromMs: since(fromMs), toMs: since(toMs) });
    return {
      lastedMs: since(window.toMs),
      away: seen.map(sinceHurt),
      shared: this.shared(window).map(sinceHurt),
    };
  }

  private shared({ fromMs, toMs }: Window): readonly Window[] {
    return sharedSpans(this.watch.sharings.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs));
  }
}

function startAsking(lab: Lab, machine: Machine): Prober {
  return lab.startProber({ machine, host: SITE_ADDRESS, port: 80 });
}

function notWithinBound(): string {
  return `not recovered within ${BOUND_MS / 1000} s`;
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
