/**
 * Injects faults into a stack with many services. A fault hits the node with the most addresses. The client runs only
 * during a fault, and asks only those addresses, because it shares the processors with the stack.
 */

import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { at } from "../../../../src/core/model/collections.js";
import type { Millis } from "../../../../src/core/model/duration.js";
import { LabError } from "../../../common/command.js";
import { monotonicMs } from "../../../common/monotonic.js";
import type { Lab } from "../../../lab.js";
import { heldAddresses } from "../../../measure/address-watch.js";
import { measureWorstOutage } from "../../../measure/outage.js";
import type { Prober } from "../../../measure/prober.js";
import type { Machine } from "../../../namespaces/machine.js";
import { measureIdleCost } from "../idle-cost.js";
import type { Metrics, ScenarioName } from "../outcome.js";
import { waitForLoopbackTraffic } from "../scenarios.js";
import { type Stack, type StackSettings, waitUntil } from "../stack.js";
import { HEARTBEAT_PERIOD_MS, STEADY_MS } from "../testbed.js";
import { serviceAddresses } from "./addresses.js";
import { type Footprint, readFootprint, withPeakFootprint } from "./footprint.js";

/** In requests per second. The rate of an address is the same for up to 20 addresses, so their outages are comparable. */
const RATE_PER_ADDRESS = 20;
const MAX_RATE = 400;
const IDLE_MS: Millis = 5000;

/** The checked server. It answers with the name of its node. */
const HAPROXY_CONF = `global
  nbthread 1
frontend page
  mode http
  timeout client 10m
  bind *:80
  http-request return status 200 content-type text/plain lf-string %H
`;

/** Connects to each argument, and closes the connections at the end of its input. */
const HOLD_CONNECTIONS = 'for address; do exec {fd}<>"/dev/tcp/$address/80" || exit; done; cat';

interface Victim {
  readonly machine: Machine;
  readonly addresses: readonly string[];
}

/** Causes a fault. `recovered` resolves once other nodes serve all addresses of the victim. */
type Inject = (recovered: Promise<void>) => Promise<unknown>;

export class ServicesTestbed {
  /** As it was before the first fault. */
  private idleFootprints: readonly Footprint[] | undefined;

  private constructor(
    private readonly lab: Lab,
    private readonly stack: Stack,
    private readonly client: Machine,
    private readonly addresses: readonly string[],
  ) {}

  /** Starts the stack and waits for all services. */
  static async build(lab: Lab, count: number, makeStack: (settings: StackSettings) => Stack) {
    const client = await lab.startClient("client");
    const haproxyFile = join(lab.settings.directory, "haproxy.cfg");
    writeFileSync(haproxyFile, HAPROXY_CONF);
    const stack = makeStack({ lab, client, haproxyFile });
    await stack.start();
    const testbed = new ServicesTestbed(lab, stack, client, serviceAddresses(count));
    await testbed.restore();
    return testbed;
  }

  /** Returns the metrics of one run. `phase` is from 0 to 1. Rejects if a service does not recover. */
  async measure(scenario: ScenarioName, phase: number): Promise<Metrics> {
    const victim = await this.restore();
    const { machine } = victim;
    if (scenario === "idle") {
      const others = this.otherThan(machine);
      return { ...(await measureIdleCost(machine, others, IDLE_MS)), ...this.stack.takeMetrics?.() };
    }
    this.idleFootprints ??= this.stack.machines.map(readFootprint);
    switch (scenario) {
      case "proxy-crash":
        return this.measureFault(victim, async () => {
          // The wait for the next check is much of keepalived's outage, so a few random phases would measure luck.
          await waitForLoopbackTraffic(machine);
          await delay(phase * this.stack.checkPeriodMs);
          machine.signalByName("haproxy", "SIGKILL");
        });
      case "planned-move":
        return withPeakFootprint(this.idleFootprints, () => this.measureStandby(victim));
      case "power-cut":
        return this.measureFault(victim, () =>
          delay(Math.random() * HEARTBEAT_PERIOD_MS).then(() => machine.cutPower()),
        );
      default:
        throw new LabError(`the scenario ${scenario} cannot run with many services`);
    }
  }

  private otherThan(machine: Machine): Machine[] {
    return this.stack.machines.filter((each) => each !== machine);
  }

  /** Undoes the last fault, and returns the victim of the next one. */
  private async restore(): Promise<Victim> {
    const { machines } = this.stack;
    await Promise.all(machines.map((machine) => machine.powerOn()));
    await this.stack.settle();
    const readHolders = () =>
      machines.map((machine) => ({ machine, addresses: heldAddresses(machine, this.addresses) }));
    await waitUntil("every address is on exactly one node", () => {
      const held = readHolders().flatMap(({ addresses }) => addresses);
      return held.length === this.addresses.length && new Set(held).size === held.length;
    });
    await this.client.runOrFail(["ip", "neigh", "flush", "dev", "eth0"]);
    return at(
      readHolders().sort((a, b) => b.addresses.length - a.addresses.length),
      0,
    );
  }

  /**
   * Moves the victim's addresses to another node, and returns the measurements. Each address has an idle connection
   * until all have moved, so that there is something to drain.
   */
  private async measureStandby(victim: Victim): Promise<Metrics> {
    const argv = ["bash", "-c", HOLD_CONNECTIONS, "hold", ...victim.addresses];
    const connections = this.client.spawn(argv, ["pipe", "ignore", "inherit"]);
    const exited = once(connections, "exit");
    const target = at(this.otherThan(victim.machine), 0);
    const metrics = await this.measureFault(victim, (recovered) =>
      Promise.all([this.stack.move(victim.machine, target), recovered.then(() => connections.stdin?.end())]),
    );
    await exited;
    if (connections.exitCode !== 0) throw new LabError("the client could not open its idle connections");
    return metrics;
  }

  private async measureFault({ machine, addresses }: Victim, inject: Inject): Promise<Metrics> {
    const rate = Math.min(MAX_RATE, RATE_PER_ADDRESS * addresses.length);
    const prober = this.lab.startProber({ machine: this.client, host: addresses, port: 80, rate });
    await waitForResponses(prober, addresses, [machine]);
    const fromMs = monotonicMs();
    const survivors = this.otherThan(machine);
    const recovered = waitForResponses(prober, addresses, survivors);
    await Promise.all([inject(recovered), recovered.then(() => delay(STEADY_MS))]);
    await waitForResponses(prober, addresses, survivors);
    // Results arrive in batches, so the time since the last one is no gap.
    const toMs = prober.lastSuccess()?.endedMs ?? monotonicMs();
    const outage = measureWorstOutage(prober.endedSince(fromMs), addresses, { fromMs, toMs });
    await prober.stop();
    return {
      movedAddresses: addresses.length,
      outageMs: outage.downtimeMs,
      slowestMs: outage.slowestMs,
      failedRequests: outage.failed,
      clientDelayMs: outage.proberLateMs,
      ...this.stack.takeMetrics?.(machine),
    };
  }
}

/** Waits until each address has had a new response from one of these machines. */
function waitForResponses(prober: Prober, addresses: readonly string[], machines: readonly Machine[]): Promise<void> {
  const sinceMs = monotonicMs();
  const names = machines.map(({ name }) => name);
  return waitUntil(`${names.join(" or ")} serves ${addresses.length} addresses`, () => {
    const responses = prober.endedSince(sinceMs).filter(({ servedBy = "" }) => names.includes(servedBy));
    return new Set(responses.map(({ host }) => host)).size === addresses.length;
  });
}
