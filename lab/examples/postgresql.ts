/** PostgreSQL under PAF's agent. A client records its commits, and none is lost in a switchover or a power cut. */
import { join } from "node:path";
import { effectiveValues } from "../../src/core/cib/options/attribute-sets.js";
import type { NodeName } from "../../src/core/model/names.js";
import { SOCKET } from "../cluster/cluster-node.js";
import { PROJECT } from "../common/project.js";
import { AS_POSTGRES, checkRows, createSchema, createSocketDirectory, PASSWORD, Writer } from "./postgresql-client.js";
import type { Setup, Site } from "./site.js";

const BASE = "/var/lib/pgcluster";
const TIMEOUT_MS = 120_000;

export const postgresql: Setup = {
  name: "postgresql",
  title: "PostgreSQL with PAF: no committed row is lost in a switchover or a power cut",
  nodes: 3,
  files: {},
  resources: "resources.crm",
  servers: [],
  needsRoot: true,
  boot: createSocketDirectory,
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
  await createSchema(primary);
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
    await switchOver(site, "lb2");
    await checkRows(site, writer, "switchover to lb2");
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

/** Runs the commands of the example's README on a node that is not the DC. A wait that ends early cancels the move. */
async function switchOver(site: Site, primary: NodeName): Promise<void> {
  const { dc = "" } = (await site.waitUntilSettled()).state;
  const node = site.cluster.node(site.otherNode(dc));
  const move = ["--move", "--promoted", "--resource=dbs", `--node=${primary}`];
  for (const args of [move, ["--wait"], ["--clear", "--resource=dbs"]])
    site.expect(`exit code of crm_resource ${args[0]}`, (await node.agentTool("crm_resource", ...args)).code, 0);
  site.expect("primary", await site.holder("vip"), primary);
}

/**
 * Waits until these nodes are replicating. PAF gives a standby a score above 1 once it is streaming from the primary.
 */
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
