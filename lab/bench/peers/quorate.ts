/** The Quorate stack, set up with `crm setup load-balancer` and without a fence device. */
import { readFileSync } from "node:fs";
import { unlessThrown } from "../../../src/core/model/invariant.js";
import { TIMING_PROFILES } from "../../../src/core/model/timing.js";
import { Cluster, type ClusterSettings } from "../../cluster/cluster.js";
import { LabError } from "../../common/command.js";
import type { Machine } from "../../namespaces/machine.js";
import { SITE_ADDRESS } from "../../services/site.js";
import type { Contender, Layout } from "./contenders.js";
import type { Metrics } from "./outcome.js";
import { findPhases, type LogRecord } from "./phases.js";
import { countLinks, INNER_LINK, isRunning, type Stack, type StackSettings } from "./stack.js";

/** Sixteen daemons take most of this to start on two cores. */
const TIMEOUT_MS = 120_000;
/** A killed daemon is not restarted during a run, because keepalived is not either. */
const PAIR = { size: 2, twoNode: true, restartMs: 3_600_000 };

/** The lab's subnet is too small for these, so they are in 198.18.8.0/23. They sort the same as text and as numbers. */
const MANY_ADDRESSES = [8, 9].flatMap((subnet) =>
  Array.from({ length: 125 }, (_, index) => `198.18.${subnet}.${100 + index}`),
);

export class Quorate implements Stack {
  /** The last address, which an agent that works in order adds last. */
  readonly address: string;
  readonly checkPeriodMs = 2000;
  private readonly addresses: readonly string[];
  private cluster: Cluster | undefined;
  private hasMoveConstraint = false;

  constructor(
    private readonly settings: StackSettings,
    private readonly contender: Extract<Contender, { stack: "quorate" }>,
  ) {
    this.addresses = contender.hasManyAddresses ? MANY_ADDRESSES : [SITE_ADDRESS];
    this.address = this.addresses.at(-1) ?? SITE_ADDRESS;
  }

  get machines(): readonly Machine[] {
    return this.startedCluster.nodes.map(({ machine }) => machine);
  }

  async start(): Promise<void> {
    const { client, haproxyFile } = this.settings;
    const { size = 3, logsPhases } = this.contender;
    const settings = { size, ...(logsPhases && ({ log: "debug" } as const)) };
    // Memory is compared only for three nodes, and each copy takes 100 MB of disk.
    this.cluster = await startCluster(this.settings, this.contender, { ...settings, ownNodejs: size === 3 });
    if (this.contender.hasManyAddresses) await Promise.all([client, ...this.machines].map(joinLargeSubnet));
    await this.cluster.waitUntilSettled(TIMEOUT_MS);
    const options = ["--proxy", "haproxy", "--config", haproxyFile, "--timing", this.contender.timing, "--yes"];
    await this.cluster.crm("setup", "load-balancer", ...options, "--vip", ...this.addresses);
  }

  /**
   * Clears any move constraint, and waits until HAProxy runs on every node. Also clears failures, because the cluster
   * treats a proxy that crashes repeatedly differently.
   */
  async settle(): Promise<void> {
    const cluster = this.startedCluster;
    await cluster.waitUntilSettled(TIMEOUT_MS);
    if (this.hasMoveConstraint) await cluster.crm("resource", "clear", "lb-vip");
    this.hasMoveConstraint = false;
    await cluster.crm("resource", "cleanup", "lb-proxy");
    const runsEverywhere = () => this.machines.every((machine) => isRunning(machine, "haproxy"));
    await cluster.waitFor("HAProxy runs on every node", runsEverywhere, TIMEOUT_MS);
    await cluster.waitUntilSettled(TIMEOUT_MS);
  }

  async move(_from: Machine, to: Machine): Promise<void> {
    this.hasMoveConstraint = true;
    await this.startedCluster.crm("resource", "move", "lb-vip", to.name);
  }

  killDaemon(machine: Machine): void {
    this.startedCluster.node(machine.name).signalDaemon("SIGKILL");
  }

  async viewEpoch(): Promise<number> {
    const { state } = await this.startedCluster.waitFor("a DC in a quorate partition", () => true, TIMEOUT_MS);
    return state.view?.id.epoch ?? 0;
  }

  phases(since: number, outageMs: number): Metrics | undefined {
    if (!this.contender.logsPhases) return undefined;
    const logs = this.startedCluster.nodes.map(({ logFile }) => readLog(logFile, since));
    return logs.map((log) => findPhases(log, outageMs)).find((phases) => phases !== undefined);
  }

  private get startedCluster(): Cluster {
    if (!this.cluster) throw new LabError("the cluster was not started");
    return this.cluster;
  }
}

/** Returns a cluster with the product's default token timeout. Does not wait for it to form. */
export async function startCluster(
  { lab, client }: StackSettings,
  layout: Layout,
  settings: ClusterSettings = {},
): Promise<Cluster> {
  const cluster = await Cluster.start(lab, {
    ...settings,
    ...(layout.isPair && PAIR),
    links: countLinks(layout),
    heartbeatLink: layout.hasInnerNetwork && INNER_LINK,
    tokenMs: TIMING_PROFILES.default,
  });
  // A pair pings its gateway, and most networks have one.
  const route = ["ip", "route", "replace", "default", "via", client.address];
  if (layout.isPair) await Promise.all(cluster.nodes.map(({ machine }) => runAtEveryBoot(machine, route)));
  return cluster;
}

/** Returns the records from `since` on, in ms since 1970. A power cut may leave a partial line. */
export function readLog(file: string, since: number): readonly LogRecord[] {
  const lines = readFileSync(file, "utf8").split("\n");
  const records = lines.flatMap((line) => unlessThrown(() => JSON.parse(line) as LogRecord) ?? []);
  return records.filter(({ time }) => Date.parse(time) >= since);
}

/** Gives the machine an address in the subnet of MANY_ADDRESSES, now and at every boot. */
async function joinLargeSubnet(machine: Machine): Promise<void> {
  const address = `${machine.address.replace("198.18.0.", "198.18.8.")}/23`;
  await runAtEveryBoot(machine, ["ip", "address", "add", address, "dev", "eth0"]);
}

/** Runs the command now and at every later boot of the machine. */
async function runAtEveryBoot(machine: Machine, argv: readonly string[]): Promise<void> {
  const { boot } = machine;
  machine.boot = () => machine.runOrFail(argv).then(boot);
  await machine.runOrFail(argv);
}
