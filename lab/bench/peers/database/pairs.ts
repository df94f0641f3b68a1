/** Two pairs of nodes with systemd that do the same job: PostgreSQL on a shared disk, with an address and a fence device. */
import type { Millis } from "../../../../src/core/model/duration.js";
import { TIMING_PROFILES } from "../../../../src/core/model/timing.js";
import type { SharedDisk } from "../../../devices/shared-disk.js";
import type { Lab } from "../../../lab.js";
import { DATA_DIRECTORY, formatDisk, PREPARE_NODE, UNIT } from "../../../services/postgresql.js";
import { SystemdCluster } from "../../../systemd/cluster.js";
import { POWER_DIRECTORY, SHARED_DISK, type SharedPaths } from "../../../systemd/init.js";
import { SystemdNode } from "../../../systemd/node.js";
import { corosyncConf, whyNotIdle } from "../pacemaker.js";
import { waitUntil } from "../stack.js";

export interface Pair {
  readonly name: string;
  readonly nodes: readonly SystemdNode[];
  readonly address: string;
  /** Matches the cgroups of the cluster's daemons. */
  readonly units: RegExp;
  /** The commands that put their own node into standby, and bring it back. */
  readonly standby: string;
  readonly online: string;
  /** The time for which a crash can go unnoticed. The crashes are spread evenly over it. */
  readonly pollingMs: Millis;
  /** Waits until both nodes are members, and the database runs in an idle cluster. */
  settle(): Promise<void>;
}

const DISK_BYTES = 512 * 2 ** 20;
/** The intervals that `crm setup service` chooses. Pacemaker has no default: without an interval, it does not monitor. */
const MONITOR_SECONDS = { mount: 20, vip: 10, unit: 10 };

export async function startQuorate(lab: Lab): Promise<Pair> {
  const address = lab.nextAddress("floating");
  const cluster = await SystemdCluster.boot(lab, 2, await addDisk(lab, "quorate"));
  const { nodes } = cluster;
  await Promise.all(
    nodes.map((node) => node.sh("dpkg --purge --force-depends pacemaker pacemaker-cli-utils corosync")),
  );
  await prepare(nodes);
  await cluster.form(TIMING_PROFILES.default);
  await cluster.node("lb1").sh(`
    crm fence add fence_lab switch=${POWER_DIRECTORY}
    crm --yes fence test lb2`);
  await cluster.waitUntilSettled();
  await cluster
    .node("lb1")
    .sh(`crm --yes setup service --name db --unit ${UNIT} --vip ${address} --mount ${SHARED_DISK}:${DATA_DIRECTORY}`);
  return {
    name: "Quorate",
    nodes,
    address,
    units: /quorated/,
    standby: "crm --yes node standby",
    online: "crm node online",
    pollingMs: 0,
    settle: async () => {
      await cluster.waitUntilActive("db-unit");
      // The third crash on a node would move the database.
      await cluster.crm("--wait", "resource", "cleanup", "db-unit");
    },
  };
}

export async function startPacemaker(lab: Lab): Promise<Pair> {
  const address = lab.nextAddress("floating");
  const disk = await addDisk(lab, "pacemaker");
  const paths: SharedPaths = { shared: lab.settings.directory, power: lab.powerDirectory, disk: disk.directory };
  const first = new SystemdNode(lab.addMachine("pm1", "node"), paths);
  const nodes = [first, new SystemdNode(lab.addMachine("pm2", "node"), paths)];
  const names = nodes.map(({ name }) => name);
  await Promise.all(nodes.map((node) => node.powerOn()));
  await prepare(nodes);
  const conf = corosyncConf(nodes.map(({ machine }) => machine)).replace("corosync_votequorum", "$&\n  two_node: 1");
  const start = async (node: SystemdNode) => {
    await node.writeFile("/etc/corosync/corosync.conf", conf);
    await node.sh("systemctl enable --now corosync pacemaker");
  };
  await Promise.all(nodes.map(start));
  const isIdle = async () =>
    nodes.every(({ machine }) => machine.alive) && (await whyNotIdle(first.machine, names)) === "";
  const settle = () => waitUntil("Pacemaker is idle", isIdle, { pollMs: 200, timeoutMs: 120_000 });
  await settle();
  await first.sh("cibadmin --modify --scope configuration --xml-pipe", pacemakerConfiguration(address, names));
  return {
    name: "Pacemaker",
    nodes,
    address,
    units: /corosync|pacemaker/,
    standby: "crm_standby --update on",
    online: "crm_standby --delete",
    pollingMs: MONITOR_SECONDS.unit * 1000,
    settle,
  };
}

function addDisk(lab: Lab, name: string): Promise<SharedDisk> {
  return lab.addSharedDisk(`${name}.img`, DISK_BYTES);
}

async function prepare(nodes: readonly SystemdNode[]): Promise<void> {
  await nodes[0]?.sh(formatDisk(SHARED_DISK));
  await Promise.all(nodes.map((node) => node.sh(`systemctl disable --now haproxy; ${PREPARE_NODE}`)));
}

/** The stickiness is the one that `crm cluster init` sets. Without it, the database could follow a node that returns. */
function pacemakerConfiguration(address: string, names: readonly string[]): string {
  const mount = { device: SHARED_DISK, directory: DATA_DIRECTORY, run_fsck: "no" };
  return `<configuration>
  <resources>
    <primitive id="power" class="stonith" type="fence_lab">
      ${parameters("power", { switch: POWER_DIRECTORY, pcmk_host_list: names.join(" ") })}
    </primitive>
    <group id="db">
      ${primitive("mount", 'class="ocf" provider="heartbeat" type="Filesystem"', mount)}
      ${primitive("vip", 'class="ocf" provider="heartbeat" type="IPaddr2"', { ip: address })}
      ${primitive("unit", `class="systemd" type="${UNIT}"`, {})}
      <meta_attributes id="db-meta"><nvpair id="db-stickiness" name="resource-stickiness" value="1"/></meta_attributes>
    </group>
  </resources>
</configuration>`;
}

function primitive(id: keyof typeof MONITOR_SECONDS, agent: string, values: Record<string, string>): string {
  const monitor = `<op id="${id}-monitor" name="monitor" interval="${MONITOR_SECONDS[id]}s"/>`;
  return `<primitive id="${id}" ${agent}>${parameters(id, values)}<operations>${monitor}</operations></primitive>`;
}

function parameters(id: string, values: Record<string, string>): string {
  const pairs = Object.entries(values).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<instance_attributes id="${id}-parameters">${pairs.join("")}</instance_attributes>`;
}
