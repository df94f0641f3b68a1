/** Quorate with an `address` set-up for each service, applied from one quorate.yaml. All settings are the defaults. */

import { appendFileSync } from "node:fs";
import { stringify } from "yaml";
import { sum } from "../../../../src/core/model/collections.js";
import { checkId, vipId } from "../../../../src/formats/setups/objects.js";
import type { Cluster } from "../../../cluster/cluster.js";
import { LabError } from "../../../common/command.js";
import { monotonicMs } from "../../../common/monotonic.js";
import type { Machine } from "../../../namespaces/machine.js";
import { SITE_ADDRESS } from "../../../services/site.js";
import type { Metrics } from "../outcome.js";
import { readLog, startCluster } from "../quorate.js";
import { type Stack, type StackSettings, startMissingProxy, waitUntil } from "../stack.js";
import { checkedUrl, serviceAddresses } from "./addresses.js";

const LEASE_EVENTS = ["operation.lease-lapsed", "operation.lease-expired"];
/** The state of a hundred services is expensive to read. */
const SETTLING = { pollMs: 400, timeoutMs: 120_000 };

export class QuorateServices implements Stack {
  readonly address = SITE_ADDRESS;
  readonly checkPeriodMs = 1000;
  private readonly setups: readonly { name: string; vip: string; check: string }[];
  private cluster: Cluster | undefined;
  private standby: Machine | undefined;
  private commandTimes: Metrics = {};
  /** In ms since 1970. */
  private reportedUntil = 0;

  constructor(
    private readonly settings: StackSettings,
    count: number,
  ) {
    this.setups = serviceAddresses(count).map((vip, index) => ({
      name: `site${index}`,
      vip,
      check: checkedUrl(index),
    }));
  }

  get machines(): readonly Machine[] {
    return this.startedCluster.nodes.map(({ machine }) => machine);
  }

  async start(): Promise<void> {
    this.cluster = await startCluster(this.settings, {}, { ownNodejs: true });
    await this.startProxies();
    await this.cluster.waitUntilSettled();
    // A cluster that has never had a configuration would load the file by itself, without the command's trials.
    await this.cluster.crm("configure", "property", "cluster-name=lab");
    const text = stringify({ setup: this.setups.map((address) => ({ address })) });
    for (const { configFile } of this.cluster.nodes) appendFileSync(configFile, text);
    this.commandTimes = { applyMs: await this.timeCommand("configure", "apply", this.cluster.node("lb1").configFile) };
  }

  async settle(): Promise<void> {
    await this.startProxies();
    if (this.standby) await this.startedCluster.crm("--force", "node", "online", this.standby.name);
    this.standby = undefined;
    await waitUntil("every check passes on every node, and the cluster is idle", () => this.isSettled(), SETTLING);
  }

  async move(from: Machine): Promise<void> {
    this.standby = from;
    this.commandTimes = { waitMs: await this.timeCommand("--wait", "node", "standby", from.name) };
  }

  takeMetrics(victim?: Machine): Metrics {
    const log = this.startedCluster.nodes.flatMap(({ logFile }) => readLog(logFile, this.reportedUntil));
    const countStops = (machine: Machine) => {
      const stops = new Set(this.setups.map(({ name }) => `dispatching stop ${vipId(name, 4)} on ${machine.name}`));
      return log.filter(({ msg }) => stops.has(msg)).length;
    };
    if (this.standby && countStops(this.standby) === 0)
      throw new LabError("the logs show no stop for the standby, so they would not show other moves either");
    const metrics = {
      ...this.commandTimes,
      leaseLapses: log.filter(({ event = "" }) => LEASE_EVENTS.includes(event)).length,
      needlessMoves: sum(this.machines.filter((machine) => machine !== victim).map(countStops)),
    };
    this.commandTimes = {};
    this.reportedUntil = Date.now();
    return metrics;
  }

  private async isSettled(): Promise<boolean> {
    const state = (await this.startedCluster.dcStatus())?.state;
    if (state?.activity !== "") return false;
    return Object.values(state.status.nodes).every(
      (node) => node.state === "member" && this.setups.every(({ name }) => node.attributes[checkId(name, 0)] === "1"),
    );
  }

  private async timeCommand(...args: readonly string[]): Promise<number> {
    const startMs = monotonicMs();
    await this.startedCluster.crm("--yes", ...args);
    return monotonicMs() - startMs;
  }

  private async startProxies(): Promise<void> {
    await Promise.all(this.machines.map((machine) => startMissingProxy(machine, this.settings)));
  }

  private get startedCluster(): Cluster {
    if (!this.cluster) throw new LabError("the cluster was not started");
    return this.cluster;
  }
}
