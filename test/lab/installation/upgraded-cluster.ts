/**
 * A load balancer whose machines can each run another version of Quorate, for rolling-upgrade.test.ts.
 *
 * To install a version is to do what its package does (deploy/debian/postinst): run `crm cluster restart` on a node, and
 * restart the witness. test/release covers the package itself.
 */
import assert from "node:assert/strict";
import { closeSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { LONG_TOKEN, LONG_TOKEN_MS } from "../../../lab/cluster/token.js";
import type { CommandResult } from "../../../lab/common/command.js";
import { PROJECT } from "../../../lab/common/project.js";
import type { Lab } from "../../../lab/lab.js";
import { holdsAddress } from "../../../lab/measure/address-watch.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { mountPrivateDirectories } from "../../../lab/namespaces/private-mounts.js";
import { isProgram, signalProcess } from "../../../lab/namespaces/processes.js";
import { HAPROXY_CONFIG } from "../../../lab/services/proxied-site.js";
import { formatDuration } from "../../../src/core/model/duration.js";
import { witnessLeaseMs } from "../../../src/core/witness/client.js";
import { eventually } from "../support/eventually.js";

export const PROXY_FILE = "/etc/haproxy/haproxy.cfg";
/**
 * The rollout of a file reloads HAProxy. Without this option, the old worker then closes its idle connections, and a
 * request that a client is just sending on one fails.
 */
export const PROXY_CONFIG = `${HAPROXY_CONFIG}  option idle-close-on-response\n`;

export interface Layout {
  readonly title: string;
  /** The name of the cluster, and the prefix of its machines' names. */
  readonly name: string;
  readonly size: number;
  readonly hasWitness: boolean;
  /** What `crm setup` must print as the mode. */
  readonly mode: "leases" | "availability";
}

/** A node whose commands come from the installed version. The lab's own client could not decode the new field. */
export class Node {
  /** The root of the installed version. */
  installed = PROJECT;

  constructor(readonly machine: Machine) {}

  get name(): string {
    return this.machine.name;
  }

  run(program: string, ...args: readonly string[]): Promise<CommandResult> {
    return this.machine.run([join(this.installed, "bin", program), ...args], { timeoutMs: 180_000 });
  }

  async crm(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.run("crm.js", "--yes", ...args);
    assert.equal(code, 0, `crm ${args.join(" ")} on ${this.name}: ${stdout}${stderr}`);
    return stdout;
  }

  async install(version: string): Promise<void> {
    this.installed = version;
    await this.crm("cluster", "restart");
  }

  listProxyPids(): number[] {
    return this.machine.processes().flatMap((each) => (isProgram(each, "haproxy") ? each.pid : []));
  }

  read(path: string): string {
    return readFileSync(join(this.machine.disk, path), "utf8");
  }
}

export class Witness {
  constructor(readonly machine: Machine) {}

  /** Writes the configuration for the cluster of `node`, and starts this version. */
  async setUp(cluster: string, node: Node): Promise<void> {
    const key = "/etc/quorate/witness.key";
    const settings = {
      longest_lease: formatDuration(witnessLeaseMs(LONG_TOKEN_MS)),
      clusters: [{ name: cluster, key }],
    };
    writeFileSync(join(this.machine.disk, key), (await node.run("quorated.js", "--witness-key")).stdout, {
      mode: 0o600,
    });
    writeFileSync(join(this.machine.disk, "etc/quorate/witness.yaml"), JSON.stringify(settings));
    await this.start(PROJECT);
  }

  /** Resolves when the new process has granted its vote. The nodes alone would still count that of the old process. */
  async install(version: string): Promise<void> {
    const findProcesses = () => this.machine.processes().filter(({ command }) => command.includes("quorate-witness"));
    for (const { pid } of findProcesses()) signalProcess(pid, "SIGTERM");
    await eventually("the witness has exited", () => assert.deepEqual(findProcesses(), []));
    await this.start(version);
    await this.waitForLog(/granted the votes/);
  }

  private async start(version: string): Promise<void> {
    const log = openSync(this.logFile, "w");
    this.machine.spawn([join(version, "bin/quorate-witness.js")], ["ignore", log, log]);
    closeSync(log);
    const { version: number } = JSON.parse(readFileSync(join(version, "package.json"), "utf8"));
    await this.waitForLog(new RegExp(`starting quorate-witness ${number}`));
  }

  private waitForLog(line: RegExp): Promise<void> {
    return eventually(`the witness logs ${line}`, () => assert.match(readFileSync(this.logFile, "utf8"), line));
  }

  /** The log of the current process. */
  private get logFile(): string {
    return join(this.machine.disk, "witness.log");
  }
}

export class UpgradedCluster {
  private constructor(
    readonly nodes: readonly [Node, ...Node[]],
    readonly witness: Witness | undefined,
    readonly address: string,
  ) {}

  /** Returns a healthy load balancer of this version. `gateway` is the nodes' default gateway, which a pair pings. */
  static async start(lab: Lab, layout: Layout, gateway: Machine): Promise<UpgradedCluster> {
    const startMachine = async (name: string) => {
      const machine = lab.addMachine(name, "node");
      machine.boot = () => mountPrivateDirectories(machine, lab);
      await machine.powerOn();
      await machine.runOrFail(["ip", "route", "replace", "default", "via", gateway.address]);
      return machine;
    };
    const nodes: [Node, ...Node[]] = [new Node(await startMachine(`${layout.name}1`))];
    while (nodes.length < layout.size) nodes.push(new Node(await startMachine(`${layout.name}${nodes.length + 1}`)));
    const witness = layout.hasWitness ? new Witness(await startMachine(`${layout.name}-witness`)) : undefined;

    const settings = {
      cluster: layout.name,
      token: LONG_TOKEN,
      nodes: nodes.map(({ machine: { name, address } }, index) => ({ name, id: index + 1, address })),
      ...(witness && { quorum: { witness: witness.machine.address } }),
    };
    for (const { machine } of nodes) {
      writeFileSync(join(machine.disk, "etc/quorate/key"), "ab".repeat(32), { mode: 0o600 });
      writeFileSync(join(machine.disk, "etc/quorate/quorate.yaml"), JSON.stringify(settings));
      writeFileSync(join(machine.disk, PROXY_FILE), PROXY_CONFIG);
    }
    const [first] = nodes;
    await witness?.setUp(layout.name, first);
    await Promise.all(nodes.map((node) => node.crm("cluster", "start")));
    await eventually("all nodes are members", async () => {
      const { stdout } = await first.run("agent/crm_node", "--partition");
      assert.equal(stdout.trim(), nodes.map(({ name }) => name).join(" "));
    });

    const cluster = new UpgradedCluster(nodes, witness, lab.nextAddress("floating"));
    const plan = await first.crm("setup", "load-balancer", "--vip", cluster.address, "--proxy", "haproxy");
    assert.match(plan, new RegExp(`Mode: ${layout.mode}`));
    await cluster.waitUntilHealthy(first);
    return cluster;
  }

  /** The checks of the runbook after each installation. */
  waitUntilHealthy(node: Node): Promise<void> {
    return eventually("the cluster is healthy", async () => {
      const { stdout } = await node.run("crm.js", "status", "--json");
      assert.match(stdout, /^\{/);
      const { verdict } = JSON.parse(stdout);
      assert.equal(verdict.level, "ok", JSON.stringify(verdict));
      if (!this.witness) return;
      assert.match((await node.run("crm.js", "cluster", "quorum")).stdout, /3 of 3 votes \(1 from the witness\)/);
    });
  }

  async findDc(asked: Node): Promise<Node> {
    const { stdout } = await asked.run("agent/crmadmin", "--dc_lookup");
    return this.nodes.find(({ name }) => stdout.includes(name)) ?? assert.fail(`no DC: ${stdout}`);
  }

  listStandbys(): Node[] {
    return this.nodes.filter(({ machine }) => !holdsAddress(machine, this.address));
  }

  async powerOff(): Promise<void> {
    await Promise.all(
      [...this.nodes, ...(this.witness ? [this.witness] : [])].map(({ machine }) => machine.cutPower()),
    );
  }
}
