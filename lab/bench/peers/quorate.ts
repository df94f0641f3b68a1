/** The Quorate stack. In the unfenced profile the address uses a lease, and other resources require only quorum. */
import type { Millis } from "../../../src/core/model/duration.js";
import { Cluster } from "../../cluster/cluster.js";
import { LabError } from "../../common/command.js";
import type { Machine } from "../../namespaces/machine.js";
import { dummyLines, type StackDialect, serviceLines, TUNED_TOKEN_MS } from "./service-lines.js";
import { type ClusterManager, MACHINE_NAMES, type Profile, type StackSettings } from "./stack.js";

const TIMEOUT_MS = 120_000;

const TOKENS_MS: Readonly<Partial<Record<Profile, Millis>>> = { tuned: TUNED_TOKEN_MS, quick: 200, limit: 60 };

const DIALECT: StackDialect = {
  addressAgent: "ocf:quorate:vip",
  unfencedAddress: "meta requires=lease",
  fastAddress: "conflict_wait=0",
  unfencedOthers: "meta requires=quorum",
};

export class Quorate implements ClusterManager {
  private cluster: Cluster | undefined;
  private lines: readonly string[] = [];

  constructor(private readonly settings: StackSettings) {}

  get machines(): readonly Machine[] {
    return this.startedCluster.nodes.map(({ machine }) => machine);
  }

  async start(): Promise<void> {
    const { lab, profile } = this.settings;
    const tokenMs = TOKENS_MS[profile];
    const token = tokenMs === undefined ? {} : { tokenMs };
    this.cluster = await Cluster.start(lab, { size: MACHINE_NAMES.length, ...token });
    await this.cluster.waitUntilSettled(TIMEOUT_MS);
    await this.loadConfiguration(serviceLines(this.settings, DIALECT));
  }

  async settle(): Promise<void> {
    await this.startedCluster.waitUntilSettled(TIMEOUT_MS);
  }

  async move(_from: Machine, to: Machine): Promise<void> {
    await this.startedCluster.crm("resource", "move", "vip", to.name);
  }

  async dc(): Promise<Machine> {
    const { state } = await this.startedCluster.waitUntilSettled(TIMEOUT_MS);
    return this.startedCluster.node(state.dc ?? "").machine;
  }

  private async loadConfiguration(lines: readonly string[]): Promise<void> {
    this.lines = [...this.lines, ...lines];
    await this.startedCluster.load(`${this.lines.join("\n")}\n`, "service.crm");
  }

  addDummies(count: number): Promise<void> {
    return this.loadConfiguration(dummyLines(count, this.settings.profile, DIALECT));
  }

  private get startedCluster(): Cluster {
    if (!this.cluster) throw new LabError("the cluster was not started");
    return this.cluster;
  }
}
