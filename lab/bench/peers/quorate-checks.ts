/** Quorate with an address that follows health checks. As under keepalived, HAProxy runs outside the cluster. */
import { Cluster } from "../../cluster/cluster.js";
import { LabError } from "../../common/command.js";
import type { Machine } from "../../namespaces/machine.js";
import { SITE_ADDRESS } from "../../services/site.js";
import type { CheckKind } from "./contenders.js";
import { type Stack, type StackSettings, startMissingProxy } from "./stack.js";

const CHECK_PARAMETERS: Readonly<Record<CheckKind, string>> = {
  http: "target=http://127.0.0.1/",
  process: "target=process:haproxy",
};

export class QuorateWithChecks implements Stack {
  readonly address = SITE_ADDRESS;
  readonly checkPeriodMs = 1000;
  private cluster: Cluster | undefined;

  constructor(
    private readonly settings: StackSettings,
    private readonly checks: readonly CheckKind[],
  ) {}

  get machines(): readonly Machine[] {
    return this.cluster?.nodes.map(({ machine }) => machine) ?? [];
  }

  async start(): Promise<void> {
    this.cluster = await Cluster.start(this.settings.lab);
    await this.cluster.waitUntilSettled();
    await this.cluster.load(configuration(this.checks), "resources.crm");
  }

  async settle(): Promise<void> {
    await Promise.all(this.machines.map((machine) => startMissingProxy(machine, this.settings)));
    await this.cluster?.waitFor("every check passes on every node", ({ state }) =>
      Object.values(state.status.nodes).every(({ attributes }) =>
        this.checks.every((_, index) => attributes[`check${index}`] === "1"),
      ),
    );
    await this.cluster?.waitUntilSettled();
  }

  move(): Promise<void> {
    return Promise.reject(new LabError("only a failed check moves this stack's address"));
  }
}

function configuration(checks: readonly CheckKind[]): string {
  const lines = checks.flatMap((kind, index) => [
    `primitive check${index} ocf:quorate:check params ${CHECK_PARAMETERS[kind]} interval=1s meta requires=quorum`,
    `clone checks${index} check${index}`,
    `location vip-needs-check${index} vip rule -inf: not_defined check${index} or check${index} eq 0`,
  ]);
  const vip = `primitive vip ocf:quorate:vip params ip=${SITE_ADDRESS} meta requires=lease resource-stickiness=100`;
  return [`${vip} op monitor interval=2s`, ...lines, ""].join("\n");
}
