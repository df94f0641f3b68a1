/** Moves twelve services at once, with and without connections, and counts the drain processes. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { stringify } from "yaml";
import { activeNode, Cluster } from "../../../lab/cluster/cluster.js";
import type { LabNode } from "../../../lab/cluster/node.js";
import { HeldConnections } from "../../../lab/measure/held-connections.js";
import { HAPROXY_CONFIG } from "../../../lab/services/proxied-site.js";
import type { StatusModel } from "../../../src/status/model.js";
import { missing } from "../../unit/resource-agents/agent-under-test.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const SERVICES = Array.from({ length: 12 }, (_, index) => ({ id: `vip${index}`, ip: `198.18.0.${101 + index}` }));
const ADDRESSES = SERVICES.map(({ ip }) => ip);
const CONNECTION_COUNT = 2 * SERVICES.length;
const LIST_LEFTOVERS =
  "nft list tables | grep handover; ip address show dev lo to 198.18.0.0/24; ip rule show priority 1";

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  const skip = missing("haproxy") || missing("/usr/sbin/nft");
  let cluster: Cluster;

  /** The addresses prefer `holder`. A short `drain_timeout` also ends the relay of a move early. */
  async function placeAll(holder: string, drainSeconds: number): Promise<void> {
    const resources = SERVICES.map(({ id, ip }) => [
      id,
      {
        agent: "ocf:quorate:vip",
        params: { ip, nic: "eth0", drain_timeout: drainSeconds },
        meta: { requires: "lease" },
      },
    ]);
    const constraints = SERVICES.map(({ id }) => [`${id}-place`, { location: id, node: holder, score: 1000 }]);
    await cluster.load(
      stringify({
        properties: { "stonith-enabled": false },
        resources: Object.fromEntries(resources),
        constraints: Object.fromEntries(constraints),
      }),
    );
    await cluster.waitFor(`all are on ${holder}`, (model) =>
      SERVICES.every(({ id }) => activeNode(model, id) === holder),
    );
    await cluster.waitUntilSettled();
  }

  /** Returns a function that gives, for each node, the number of different drain processes seen since this call. */
  function watchDrainProcesses(context: TestContext): () => number[] {
    const seen = cluster.nodes.map((node) => ({ node, pids: new Set<number>() }));
    const sample = () => {
      for (const { node, pids } of seen) for (const pid of drainProcesses(node)) pids.add(pid);
      return seen.map(({ pids }) => pids.size);
    };
    const timer = setInterval(sample, 250);
    context.after(() => clearInterval(timer));
    return sample;
  }

  async function waitUntilClean(): Promise<void> {
    for (const node of cluster.nodes)
      await eventually(`nothing remains on ${node.name}`, async () => {
        assert.deepEqual(drainProcesses(node), []);
        assert.equal(await node.machine.runOrFail(["sh", "-c", LIST_LEFTOVERS]), "");
      });
  }

  test("set-up: three nodes with a server each", { skip }, async () => {
    cluster = await Cluster.start(lab(), { size: 3, restartMs: 200 });
    const file = join(lab().settings.directory, "haproxy.cfg");
    writeFileSync(file, HAPROXY_CONFIG);
    for (const { machine } of cluster.nodes) await machine.runOrFail(["haproxy", "-D", "-f", file]);
    await placeAll("lb1", 2);
  });

  test("a move without connections starts no drain process, and its rules are removed", { skip }, async (context) => {
    const countProcesses = watchDrainProcesses(context);
    await placeAll("lb2", 2);
    await waitUntilClean();
    assert.deepEqual(countProcesses(), [0, 0, 0]);
    await eventually("all moves were handovers", async () => {
      const journal = await cluster.crm("history", "log");
      for (const { id } of SERVICES) assert.match(journal, new RegExp(`migrate_from ${id} `));
      assert.doesNotMatch(journal, /without connection handover/);
    });
  });

  test("one process on each side drains all connections, and outlasts the daemons", { skip }, async (context) => {
    await placeAll("lb2", 600);
    const countProcesses = watchDrainProcesses(context);
    const held = await HeldConnections.open(await lab().startClient("client"), CONNECTION_COUNT, 80, ADDRESSES);
    const isReported = ({ state }: StatusModel) =>
      SERVICES.every(({ id }) => state.status.nodes.lb2?.attributes[`held-connections.${id}`] === "2");
    try {
      await placeAll("lb3", 600);
      await cluster.waitFor("lb2 reports its connections", isReported);
      for (const [name, signal] of [
        ["lb2", "SIGKILL"],
        ["lb3", "SIGUSR2"],
      ] as const) {
        const incarnation = ({ state }: StatusModel) =>
          state.view?.members.find(({ node }) => node === name)?.incarnation ?? 0;
        const before = incarnation(await cluster.waitUntilSettled());
        cluster.node(name).signalDaemon(signal);
        await cluster.waitFor(`${name} is back`, (model) => incarnation(model) > before && isReported(model));
      }
      assert.equal(await held.countResponding(60_000), CONNECTION_COUNT);
      assert.deepEqual(held.closedConnections, []);
    } finally {
      await held.close();
    }
    await waitUntilClean();
    assert.deepEqual(countProcesses(), [0, 1, 1]);
    await cluster.waitFor("the attributes are gone", ({ state }) =>
      Object.values(state.status.nodes).every(
        ({ attributes }) => !Object.keys(attributes).some((name) => name.includes(".vip")),
      ),
    );
  });
});

function drainProcesses({ machine }: LabNode): number[] {
  return machine.processes().flatMap(({ pid, command }) => (/vip-drain/.test(command) ? [pid] : []));
}
