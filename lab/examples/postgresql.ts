/** PostgreSQL under PAF's agent. A client records its commits, and none is lost in a switchover or a power cut. */
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { effectiveValues } from "../../src/core/cib/options/attribute-sets.js";
import type { NodeName } from "../../src/core/model/names.js";
import { SOCKET } from "../cluster/cluster-node.js";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import { PROJECT } from "../common/project.js";
import type { Machine } from "../namespaces/machine.js";
import type { Setup, Site } from "./site.js";

const VIP = "198.18.0.100";
const BASE = "/var/lib/pgcluster";
const PASSWORD = "secret";
const TIMEOUT_MS = 120_000;
const AS_POSTGRES = ["setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups", "env", "--chdir=/"];
const SCHEMA = `SET synchronous_commit = local; CREATE ROLE app LOGIN PASSWORD '${PASSWORD}';
CREATE TABLE orders (id int PRIMARY KEY); GRANT ALL ON orders TO app`;

export const postgresql: Setup = {
  name: "postgresql",
  title: "PostgreSQL with PAF: no committed row is lost in a switchover or a power cut",
  nodes: 3,
  files: {},
  resources: "resources.crm",
  servers: [],
  needsRoot: true,
  // Debian creates this directory at boot, through tmpfiles.d.
  boot: async (machine) => void (await machine.runOrFail(["install", "-d", "-o", "postgres", "/run/postgresql"])),
  beforeLoad: createDatabases,
  run,
};

async function createDatabases(site: Site): Promise<void> {
  const create = (node: NodeName, ...args: string[]) =>
    site.machine(node).runOrFail([join(PROJECT, "examples/postgresql/create-database"), ...args], {
      env: { PGPASSWORD: PASSWORD, QUORATE_SOCKET: SOCKET, PATH: `${join(PROJECT, "bin/agent")}:${process.env.PATH}` },
      timeoutMs: TIMEOUT_MS,
    });
  const primary = site.machine("lb1");
  await create("lb1", "primary");
  await primary.runOrFail([...AS_POSTGRES, "psql", "--command", SCHEMA]);
  await Promise.all(["lb2", "lb3"].map((node) => create(node, "standby", primary.address)));
  await primary.runOrFail([...AS_POSTGRES, `${BASE}/bin/pg_ctl`, "stop", `--pgdata=${BASE}/data`]);
}

async function run(site: Site): Promise<void> {
  const { cluster } = site;
  await waitForStandbys(site, ["lb2", "lb3"]);
  site.expect("primary", await site.holder("vip"), "lb1");
  const writer = new Writer(site.client);
  try {
    await writer.waitForCommits();
    await cluster.node("lb1").agentTool("crm_resource", "--move", "--promoted", "--resource=dbs", "--node=lb2");
    await site.waitForMove("vip", "lb2");
    await checkRows(site, writer, "switchover to lb2");
    await cluster.crm("resource", "clear", "dbs");
    await waitForStandbys(site, ["lb1", "lb3"]);
    const { status } = (await site.waitUntilSettled()).state;
    const attributes = Object.values(status.nodes).flatMap((node) => Object.keys(node.attributes));
    site.expect("failed operations", attributes.filter((name) => name.startsWith("fail-count-")).length, 0);

    await site.machine("lb2").cutPower();
    await checkRows(site, writer, "power cut of lb2");
    const { fencing } = (await cluster.waitFor("a DC in a quorate partition", () => true)).state.status;
    const fenced = fencing.filter(({ state }) => state === "succeeded").map(({ target }) => target);
    site.expect("fenced", fenced, ["lb2"]);
  } finally {
    await writer.stop();
  }
}

/** PAF gives a standby a score above 1 once it is streaming from the primary. */
async function waitForStandbys(site: Site, nodes: readonly NodeName[]): Promise<void> {
  await site.cluster.waitFor(
    `${nodes.join(" and ")} are replicating`,
    ({ state }) =>
      nodes.every(
        (node) => Number(effectiveValues(state.revision.configuration.nodes[node]?.attributes)["master-db"]) > 1,
      ),
    TIMEOUT_MS,
  );
}

async function checkRows(site: Site, writer: Writer, event: string): Promise<void> {
  await writer.waitForCommits();
  const committed = [...writer.committed];
  const stored = new Set((await site.client.runOrFail(psql("SELECT id FROM orders"))).split("\n").map(Number));
  const lost = committed.filter((id) => !stored.has(id));
  site.expect(`rows lost after the ${event}, of ${committed.length} committed`, lost.length, 0);
}

function psql(statement: string): string[] {
  const target = `host=${VIP} user=app password=${PASSWORD} dbname=postgres connect_timeout=3 tcp_user_timeout=3000`;
  return ["psql", "--no-psqlrc", "--no-align", "--tuples-only", "--command", statement, `${target} keepalives_idle=1`];
}

/** Inserts numbered rows through the VIP, and records those whose commit was confirmed. */
class Writer {
  readonly committed: number[] = [];
  private isStopped = false;
  private readonly finished: Promise<void>;

  constructor(private readonly machine: Machine) {
    this.finished = this.write();
  }

  /** Waits for several more commits, so that they cannot all have been in flight before the call. */
  async waitForCommits(): Promise<void> {
    const wanted = this.committed.length + 5;
    for (const deadline = monotonicMs() + TIMEOUT_MS; this.committed.length < wanted; await delay(50)) {
      if (monotonicMs() > deadline) throw new LabError(`the database at ${VIP} does not accept writes`);
    }
  }

  stop(): Promise<void> {
    this.isStopped = true;
    return this.finished;
  }

  private async write(): Promise<void> {
    for (let id = 1; !this.isStopped; id++) {
      const { code } = await this.machine.run(psql(`INSERT INTO orders VALUES (${id})`));
      if (code === 0) this.committed.push(id);
      await delay(code === 0 ? 20 : 200);
    }
  }
}
