/** Quorate with `crm setup address`. As under keepalived, HAProxy runs outside the cluster. */

import { checkId } from "../../../src/formats/setups/objects.js";
import type { Cluster } from "../../cluster/cluster.js";
import { LabError } from "../../common/command.js";
import type { Machine } from "../../namespaces/machine.js";
import { SITE_ADDRESS } from "../../services/site.js";
import type { CheckKind, Contender } from "./contenders.js";
import { startCluster } from "./quorate.js";
import { type Stack, type StackSettings, startMissingProxy } from "./stack.js";

/** Returns the value of `--check`. An HTTP check has the default settings. */
function checkOption(kind: CheckKind, index: number): string {
  return kind === "http" ? `http://127.0.0.1/${index === 0 ? "" : `?${index}`}` : "process:haproxy fall=1";
}

export class QuorateWithChecks implements Stack {
  readonly address = SITE_ADDRESS;
  readonly checkPeriodMs = 1000;
  private cluster: Cluster | undefined;

  constructor(
    private readonly settings: StackSettings,
    private readonly contender: Extract<Contender, { stack: "quorate-checks" }>,
  ) {}

  get machines(): readonly Machine[] {
    return this.cluster?.nodes.map(({ machine }) => machine) ?? [];
  }

  async start(): Promise<void> {
    this.cluster = await startCluster(this.settings, this.contender);
    await this.cluster.waitUntilSettled();
    await this.startProxies();
    const checks = this.contender.checks.flatMap((kind, index) => ["--check", checkOption(kind, index)]);
    await this.cluster.crm("setup", "address", "--yes", "--vip", SITE_ADDRESS, ...checks);
  }

  async settle(): Promise<void> {
    await this.startProxies();
    await this.cluster?.waitFor("every check passes on every node", ({ state }) =>
      Object.values(state.status.nodes).every(({ attributes }) =>
        this.contender.checks.every((_, index) => attributes[checkId("address", index)] === "1"),
      ),
    );
    await this.cluster?.waitUntilSettled();
  }

  move(): Promise<void> {
    return Promise.reject(new LabError("only a failed check moves this stack's address"));
  }

  private async startProxies(): Promise<void> {
    await Promise.all(this.machines.map((machine) => startMissingProxy(machine, this.settings)));
  }
}
