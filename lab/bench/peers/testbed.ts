/**
 * Injects faults into a stack and measures their effect. The test bed consists of a client that sends requests over new
 * connections, and a watch that records which machines answer for the address.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../../src/core/model/duration.js";
import { LabError } from "../../common/command.js";
import { monotonicMs } from "../../common/monotonic.js";
import type { Lab } from "../../lab.js";
import { conflictSpans, countMoves } from "../../measure/answer-history.js";
import type { Window } from "../../measure/outage.js";
import type { Prober } from "../../measure/prober.js";
import { WireWatch } from "../../measure/wire-watch.js";
import type { Machine } from "../../namespaces/machine.js";
import { WEB_SERVER_PORT } from "../../services/web-server.js";
import type { Layout } from "./contenders.js";
import type { Metrics } from "./outcome.js";
import { countLinks, type Stack, type StackSettings, waitUntil } from "./stack.js";

/** The service is up after this long with a steady flow of responses. Longer than the request timeout. */
export const STEADY_MS: Millis = 1200;
/** A steady flow has no longer gap, for every eight machines. They compete with the client for the processors. */
const MAX_GAP_MS: Millis = 300;
/** The longest period of heartbeats and advertisements. */
export const HEARTBEAT_PERIOD_MS: Millis = 1000;

export class Testbed {
  private readonly prober: Prober;
  private readonly watch: WireWatch;
  private isRestored = false;
  private idleHolder: Machine | undefined;

  private constructor(
    readonly lab: Lab,
    readonly stack: Stack,
    readonly client: Machine,
    readonly haproxyFile: string,
    requestsPerSecond: number,
  ) {
    this.prober = lab.startProber({ machine: client, host: stack.address, port: 80, rate: requestsPerSecond });
    this.watch = new WireWatch(stack.address, stack.machines);
  }

  /** Starts the stack and waits for the service. */
  static async build(
    lab: Lab,
    layout: Layout,
    makeStack: (settings: StackSettings) => Stack,
    requestsPerSecond: number,
  ) {
    const servers = await Promise.all(["web1", "web2"].map((name) => startBackend(lab, name, layout)));
    const client = await lab.startClient("client");
    const haproxyFile = join(lab.settings.directory, "haproxy.cfg");
    writeFileSync(haproxyFile, haproxyConf(servers));
    const stack = makeStack({ lab, client, haproxyFile });
    await stack.start();
    const testbed = new Testbed(lab, stack, client, haproxyFile, requestsPerSecond);
    await testbed.restore();
    return testbed;
  }

  /** Returns the machine that answered for the address last. */
  holder(): Machine {
    const name = this.idleHolder?.name ?? this.watch.holder();
    const machine = this.stack.machines.find((each) => each.name === name);
    if (!machine) throw new LabError("no machine has the address");
    return machine;
  }

  standbys(): readonly Machine[] {
    return this.stack.machines.filter((machine) => machine !== this.holder());
  }

  /** Undoes the last fault, flushes the client's ARP cache, and waits until the service is up. */
  async restore(): Promise<void> {
    if (this.isRestored) return;
    await this.lab.network.heal();
    await Promise.all(this.stack.machines.map((machine) => machine.powerOn()));
    await this.stack.settle();
    await this.client.runOrFail(["ip", "neigh", "flush", "dev", "eth0"]);
    await this.waitForService(this.maxGapMs * 2);
    this.isRestored = true;
  }

  /** Stops the client and the watch for good, so that the stack is idle. `holder` keeps its last value. */
  async stopTraffic(): Promise<void> {
    this.idleHolder = this.holder();
    this.watch.stop();
    await this.prober.stop();
  }

  /** Injects a fault into the holder at a random phase of `periodMs`. Rejects if the service does not recover. */
  async measureFault(inject: (holder: Machine) => Promise<void>, periodMs = HEARTBEAT_PERIOD_MS): Promise<Metrics> {
    await this.restore();
    this.isRestored = false;
    await delay(Math.random() * periodMs);
    const since = Date.now();
    const metrics = await this.observe(() => inject(this.holder()));
    return { ...metrics, ...this.stack.phases?.(since, metrics.outageMs ?? 0) };
  }

  /** Measures the service from the start of `work` until it is up after the end of `work`. */
  async observe(work: () => Promise<void>): Promise<Metrics> {
    const fromMs = monotonicMs();
    await work();
    await this.waitForService(STEADY_MS);
    const window = { fromMs, toMs: monotonicMs() };
    const { downtimeMs, failed, proberLateMs } = this.prober.measureSoFar(window);
    return {
      outageMs: downtimeMs,
      failedRequests: failed,
      conflictMs: this.conflictMs(window),
      totalConflictMs: this.conflictMs({ ...window, fromMs: 0 }),
      moves: countMoves(this.watch.history, window),
      clientDelayMs: proberLateMs,
    };
  }

  private get maxGapMs(): Millis {
    return MAX_GAP_MS * Math.ceil(this.stack.machines.length / 8);
  }

  private conflictMs(window: Window): Millis {
    // Two changes can be read at the same instant, and a conflict must never round to 0.
    const spans = conflictSpans(this.watch.history, window);
    return spans.reduce((total, { fromMs, toMs }) => total + Math.max(1, toMs - fromMs), 0);
  }

  /** Waits until the requests that were sent during `steadyMs` got a steady flow of responses, and none failed. */
  private async waitForService(steadyMs: Millis): Promise<void> {
    await delay(steadyMs);
    await waitUntil("the service is up", () => {
      const toMs = monotonicMs();
      const { downtimeMs, failed } = this.prober.measureSoFar({ fromMs: toMs - steadyMs, toMs });
      return failed === 0 && downtimeMs < this.maxGapMs;
    });
  }
}

/**
 * Starts a web server on a new machine, and returns the machine. HAProxy serves the page, because the lab's own web
 * server takes several times as much CPU from the stacks.
 */
export async function startBackend(lab: Lab, name: string, layout: Layout): Promise<Machine> {
  const machine = lab.addMachine(name, "web", countLinks(layout));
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

/**
 * Returns a configuration that reaches the servers over their innermost network. It keeps idle connections open for ten
 * minutes, so that only the stack can break them.
 */
export function haproxyConf(servers: readonly Machine[]): string {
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
${servers.map(({ name, addresses }) => `  server ${name} ${addresses.at(-1)}:${WEB_SERVER_PORT} check inter 1s`).join("\n")}
`;
}
