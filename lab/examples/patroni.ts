/** An address that follows Patroni's primary. Patroni, etcd and PostgreSQL run outside the cluster, on all three nodes. */
import { readdirSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import type { NodeName } from "../../src/core/model/names.js";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import { recordViolation } from "../common/safety.js";
import { holdsAddress } from "../measure/address-watch.js";
import type { Machine } from "../namespaces/machine.js";
import { AS_POSTGRES, checkRows, createSchema, createSocketDirectory, VIP, Writer } from "./postgresql-client.js";
import type { Setup, Site } from "./site.js";

const CONFIGURATION = "/etc/patroni/patroni.yml";
const TIMEOUT_MS = 120_000;
/** Shortens the two failovers. Later versions of Patroni raise it to their minimum of 20. */
const TTL_SECONDS = 10;

/** An entry of `GET /cluster` in Patroni's REST API. */
interface Member {
  readonly name: NodeName;
  readonly role: string;
  readonly state: string;
}

export const patroni: Setup = {
  name: "patroni",
  title: "Patroni: the address follows the primary through a switchover, a killed Patroni and a power cut",
  nodes: 3,
  files: { "patroni.yml": "patroni" },
  resources: { recipe: "Patroni" },
  servers: [],
  needsRoot: true,
  prepare,
  boot: createSocketDirectory,
  beforeLoad: startPatroni,
  run,
};

async function prepare(machine: Machine): Promise<void> {
  const version = Math.max(...readdirSync("/usr/lib/postgresql").map(Number));
  const edits = [
    `s/^name: .*/name: ${machine.name}/`,
    `s/connect_address: [0-9.]*/connect_address: ${machine.address}/`,
    `s|postgresql/[0-9]*/bin|postgresql/${version}/bin|`,
    `s/ttl: .*/ttl: ${TTL_SECONDS}/`,
  ];
  await machine.runOrFail(["sed", "-i", edits.join(";"), CONFIGURATION]);
  await machine.runOrFail(["install", "-d", "-o", "postgres", "/var/lib/pgcluster"]);
}

async function startPatroni(site: Site): Promise<void> {
  const machines = site.cluster.nodes.map(({ machine }) => machine);
  const peers = machines.map(({ name, address }) => `${name}=http://${address}:2380`);
  for (const machine of machines) {
    const [client, peer] = [2379, 2380].map((port) => `http://${machine.address}:${port}`);
    machine.startLogged("etcd", [
      ...["etcd", `--name=${machine.name}`, "--data-dir=/var/lib/pgcluster/etcd", `--initial-cluster=${peers}`],
      ...[`--listen-client-urls=${client}`, `--advertise-client-urls=${client}`],
      ...[`--listen-peer-urls=${peer}`, `--initial-advertise-peer-urls=${peer}`],
    ]);
    machine.startLogged("patroni", [...AS_POSTGRES, "patroni", CONFIGURATION]);
  }
  await waitForReplication(site, "lb1", 3);
}

async function run(site: Site): Promise<void> {
  const initial = await waitForReplication(site, "lb1", 3);
  await site.waitForMove("db-vip", initial.primary);
  await createSchema(site.machine(initial.primary));
  const writer = new Writer(site.client);
  const expectPrimary = async (node: NodeName, event: string) => {
    await site.waitForMove("db-vip", node);
    await checkRows(site, writer, event);
  };
  try {
    await writer.waitForCommits();
    const body = JSON.stringify({ leader: initial.primary, candidate: initial.standby });
    await site.get(`http://${site.machine(initial.primary).address}:8008/switchover`, ["--data", body]);
    await expectPrimary(initial.standby, `switchover to ${initial.standby}`);

    const second = await waitForReplication(site, initial.standby, 3);
    const orphan = site.machine(second.primary);
    orphan.signalByName("patroni", "SIGKILL");
    await expectPrimary(second.standby, `death of Patroni on ${orphan.name}`);
    const isStandby = await orphan.runOrFail([...AS_POSTGRES, "psql", "-Atc", "SELECT pg_is_in_recovery()"]);
    site.expect(`PostgreSQL on ${orphan.name} is still a primary`, isStandby.trim() === "f", true);
    const hasAddress = holdsAddress(orphan, VIP);
    if (hasAddress) recordViolation(`${orphan.name} and ${second.standby} held ${VIP} at once`);
    site.expect(`${orphan.name} has the address`, hasAddress, false);

    const third = await waitForReplication(site, second.standby, 2);
    await site.machine(third.primary).cutPower();
    await expectPrimary(third.standby, `power cut of ${third.primary}`);
  } finally {
    await writer.stop();
  }
}

/** Waits until `count` members run, as Patroni on the node `asked` sees them, and one is a synchronous standby. */
async function waitForReplication(site: Site, asked: NodeName, count: number) {
  let reply = "";
  for (const deadline = monotonicMs() + TIMEOUT_MS; monotonicMs() < deadline; await delay(250)) {
    reply = await site.get(`http://${site.machine(asked).address}:8008/cluster`, ["--fail"]);
    const members: readonly Member[] = reply ? JSON.parse(reply).members : [];
    const running = members.filter(({ state }) => state === "running" || state === "streaming");
    const [primary, standby] = ["leader", "sync_standby"].map((role) => running.find((each) => each.role === role));
    if (primary && standby && running.length === count) return { primary: primary.name, standby: standby.name };
  }
  throw new LabError(`Patroni has no synchronous standby: see patroni.log on each node; last seen: ${reply}`);
}
