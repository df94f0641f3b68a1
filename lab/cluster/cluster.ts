/** A cluster of real daemons in the lab, on nodes lb1, lb2 and so on. */
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { formatDuration, type Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { LabError } from "../common/command.js";
import type { LabWatchdog } from "../devices/watchdog.js";
import type { Lab } from "../lab.js";
import { type DaemonExit, LabNode } from "./node.js";
import { RunningCluster } from "./running-cluster.js";
import { LONG_TOKEN_MS, requireSuitableToken } from "./token.js";

export { activeNode, isMember } from "./running-cluster.js";

export interface ClusterSettings {
  /** Default `lab`. */
  readonly name?: string;
  /** The number of nodes; default 3. */
  readonly size?: number;
  /** The prefix of the node names; default `lb`. Needed for a second cluster in the same lab. */
  readonly prefix?: string;
  /** Default LONG_TOKEN_MS. Demos and benchmarks pass the product's default. */
  readonly tokenMs?: Millis;
  /** Links per node, 1 to 4; default 1. */
  readonly links?: number;
  /** The only link that the cluster uses, from 0; by default it uses all. */
  readonly heartbeatLink?: number;
  /** Puts node `i` in `subnets[i]`, behind the lab's router, instead of using `links`. */
  readonly subnets?: readonly number[];
  readonly linkMode?: "passive" | "active";
  readonly twoNode?: boolean;
  readonly waitForAll?: boolean;
  /** The address and algorithm of a quorate-witness. */
  readonly witness?: { readonly address: string; readonly algorithm: "ffsplit" | "lms" };
  /** Gives every node a watchdog with this timeout. */
  readonly watchdogMs?: Millis;
  readonly log?: "debug" | "info" | "warn" | "error";
  /** The delay before a failed daemon is restarted; default 1000. */
  readonly restartMs?: Millis;
  /** Gives every node its own copy of Node.js, as real machines have. Needed to measure memory. */
  readonly ownNodejs?: boolean;
}

export class Cluster extends RunningCluster<LabNode> {
  private constructor(
    private readonly lab: Lab,
    nodes: readonly LabNode[],
    private readonly watchdogs: ReadonlyMap<NodeName, LabWatchdog>,
  ) {
    super(nodes);
  }

  /** Creates the nodes and powers them on. Does not wait for the cluster to form. */
  static async start(lab: Lab, settings: ClusterSettings = {}): Promise<Cluster> {
    if (settings.tokenMs !== undefined) requireSuitableToken(settings.tokenMs);
    const names = Array.from({ length: settings.size ?? 3 }, (_, index) => `${settings.prefix ?? "lb"}${index + 1}`);
    const machines = names.map((name, index) => {
      const subnet = settings.subnets?.[index];
      return lab.addMachine(name, "node", subnet === undefined ? settings.links : { subnet });
    });
    const members = machines.map(({ name, addresses }, index) => ({
      name,
      id: index + 1,
      addresses: addresses.filter((_, link) => settings.heartbeatLink === undefined || link === settings.heartbeatLink),
    }));
    const key = randomBytes(32).toString("hex");
    const { watchdogMs } = settings;
    const watchdogs = new Map(
      machines.flatMap((machine) =>
        watchdogMs === undefined ? [] : [[machine.name, lab.addWatchdog(machine, watchdogMs)] as const],
      ),
    );
    const nodes = machines.map((machine) => {
      const common = commonYaml(settings, members);
      const watchdog = watchdogYaml(watchdogs.get(machine.name), watchdogMs);
      const reboot = `echo itself reboot ${machine.name} >'${lab.powerDirectory}/requests'`;
      const yaml = (paths: object) => stringify({ ...common, node: machine.name, reboot, ...watchdog, ...paths });
      return new LabNode(machine, yaml, key, settings.restartMs ?? 1000);
    });
    if (settings.ownNodejs) for (const node of nodes) node.copyNodejs();
    await Promise.all(machines.map((machine) => machine.powerOn()));
    return new Cluster(lab, nodes, watchdogs);
  }

  watchdog(name: NodeName): LabWatchdog {
    const found = this.watchdogs.get(name);
    if (!found) throw new LabError(`${name} has no watchdog`);
    return found;
  }

  /** Runs `crm configure load replace` on the document, without a watch. The extension of `name` selects YAML or crm syntax. */
  async load(document: string, name = "cluster.yaml"): Promise<void> {
    const file = join(this.lab.settings.directory, name);
    writeFileSync(file, document);
    await this.waitFor("a DC in a quorate partition", () => true);
    await this.crm("--yes", "--no-undo", "configure", "load", "replace", file);
  }

  get unexpectedExits(): readonly DaemonExit[] {
    return this.nodes.flatMap((node) => node.unexpectedExits);
  }
}

function watchdogYaml(watchdog: LabWatchdog | undefined, timeoutMs: Millis = 0): object {
  return watchdog ? { watchdog: { device: watchdog.device, timeout: formatDuration(timeoutMs) } } : {};
}

function commonYaml(settings: ClusterSettings, nodes: readonly object[]) {
  const { witness } = settings;
  return {
    cluster: settings.name ?? "lab",
    token: formatDuration(settings.tokenMs ?? LONG_TOKEN_MS),
    port: 5405,
    link_mode: settings.linkMode ?? "passive",
    nodes,
    quorum: {
      two_node: settings.twoNode ?? false,
      wait_for_all: settings.waitForAll ?? settings.twoNode ?? false,
      ...(witness ? { witness: witness.address, witness_algorithm: witness.algorithm } : {}),
    },
    log: settings.log ?? "info",
  };
}
