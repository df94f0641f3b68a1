/** The Quorate stack. */
import type { Millis } from "../../../src/core/model/duration.js";
import type { StatusModel } from "../../../src/status/model.js";
import { Cluster } from "../../cluster/cluster.js";
import { LabWitness } from "../../cluster/witness.js";
import { LabError } from "../../common/command.js";
import type { Machine } from "../../namespaces/machine.js";
import { machineNames, type Profile } from "./contenders.js";
import { dummyLines, serviceLines, TUNED_TOKEN_MS } from "./service-lines.js";
import type { ClusterManager, StackSettings } from "./stack.js";

const TIMEOUT_MS = 120_000;

const TOKENS_MS: Readonly<Partial<Record<Profile["timing"], Millis>>> = { tuned: TUNED_TOKEN_MS, limit: 60 };

export class Quorate implements ClusterManager {
  readonly witness: Machine | undefined;
  private cluster: Cluster | undefined;
  private lines: readonly string[] = [];

  constructor(private readonly settings: StackSettings) {
    if (settings.profile.topology === "witness") this.witness = settings.lab.addMachine("witness", "web");
  }

  get machines(): readonly Machine[] {
    return this.startedCluster.nodes.map(({ machine }) => machine);
  }

  async start(): Promise<void> {
    const { lab, profile } = this.settings;
    const tokenMs = TOKENS_MS[profile.timing];
    this.cluster = await Cluster.start(lab, {
      size: machineNames(profile).length,
      ...(tokenMs !== undefined && { tokenMs }),
      ...(this.witness && { witness: { address: this.witness.address, algorithm: "ffsplit" } }),
      twoNode: profile.topology === "pair",
    });
    if (this.witness) await new LabWitness(this.witness).start(this.cluster.node("lb1"));
    await this.cluster.waitUntilSettled(TIMEOUT_MS);
    const properties = profile.topology === "pair" ? await this.preparePair() : [];
    await this.loadConfiguration(serviceLines(this.settings, "ocf:quorate:vip", properties));
    if (profile.timing === "fast") await this.cluster.crm("cluster", "timing", "fast");
  }

  /** A witness that has just started withholds its vote, so the votes are awaited too. */
  async settle(): Promise<void> {
    const hasAllVotes = ({ state: { status } }: StatusModel) => status.quorum?.votes === status.quorum?.expected;
    await this.startedCluster.waitFor("all votes are present", hasAllVotes, TIMEOUT_MS);
    await this.startedCluster.waitUntilSettled(TIMEOUT_MS);
  }

  async move(_from: Machine, to: Machine): Promise<void> {
    await this.startedCluster.crm("resource", "move", "vip", to.name);
  }

  async dc(): Promise<Machine> {
    const { state } = await this.startedCluster.waitUntilSettled(TIMEOUT_MS);
    return this.startedCluster.node(state.dc ?? "").machine;
  }

  /** Starts a gateway, and returns the cluster properties for two nodes alone. */
  private async preparePair(): Promise<readonly string[]> {
    const gateway = this.settings.lab.addMachine("gateway", "web");
    await gateway.powerOn();
    return ["two-node-mode=availability", `two-node-gateway=${gateway.address}`];
  }

  private async loadConfiguration(lines: readonly string[]): Promise<void> {
    this.lines = [...this.lines, ...lines];
    await this.startedCluster.load(`${this.lines.join("\n")}\n`, "service.crm");
  }

  addDummies(count: number): Promise<void> {
    return this.loadConfiguration(dummyLines(count, this.settings.profile));
  }

  private get startedCluster(): Cluster {
    if (!this.cluster) throw new LabError("the cluster was not started");
    return this.cluster;
  }
}
