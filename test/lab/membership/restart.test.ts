/** Kills daemons and checks that a prompt restart causes neither fencing nor a resource restart. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { test } from "node:test";
import { readDispatchedActions } from "../../../lab/bench/dispatched-actions.js";
import { killAndWait, pickVictim } from "../../../lab/bench/restart.js";
import { ViewWatch } from "../../../lab/bench/view-watch.js";
import { activeNode, Cluster } from "../../../lab/cluster/cluster.js";
import { startLoad } from "../../../lab/measure/load.js";
import { fenceCount, SITE_ADDRESS, SITE_PORT, siteConfiguration } from "../../../lab/services/site.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { countSynRetransmissions } from "../support/tcp-counters.js";

const TIMEOUT_MS = 60_000;

interface Case {
  readonly timing: string;
  readonly tokenMs: number;
  /** The supervisor's restart delay. */
  readonly restartMs: number;
  /** The prefix of the node names. */
  readonly prefix: string;
}

const CASES: readonly Case[] = [
  // The token timeout is well above a daemon's start-up time on a busy host.
  { timing: "within the token timeout", tokenMs: 10_000, restartMs: 100, prefix: "lb" },
  // The peers declare the node lost, then wait one more token timeout for it to return.
  { timing: "after the token timeout", tokenMs: 10_000, restartMs: 10_100, prefix: "web" },
];

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  for (const { timing, prefix, ...settings } of CASES) {
    test(`a killed daemon that restarts ${timing} rejoins without affecting the service`, async (context) => {
      const cluster = await Cluster.start(lab(), { ...settings, prefix });
      const watch = new ViewWatch(cluster.nodes);
      const names = cluster.nodes.map((node) => node.name);
      const machines = cluster.nodes.map((node) => node.machine);
      const client = await lab().startClient(`${prefix}-client`);
      // The cases share one address, and an open watch would keep the process alive after a failure.
      context.after(async () => {
        await watch.close();
        await Promise.all([client, ...machines].map((machine) => machine.cutPower()));
      });
      await watch.waitForAll(TIMEOUT_MS);
      await cluster.load(siteConfiguration(lab(), names));
      const isServed = async () => (await client.run(["curl", "-fm1", `${SITE_ADDRESS}:${SITE_PORT}`])).code === 0;
      await eventually("the site is served", async () => assert.ok(await isServed()));

      const serving = activeNode(await cluster.waitUntilSettled(TIMEOUT_MS), "web") ?? "";
      const webServerPids = () => {
        const processes = cluster.node(serving).machine.processes();
        return processes.filter((each) => each.command.includes("web-server.js")).map((each) => each.pid);
      };
      const before = { pids: webServerPids(), actions: readDispatchedActions(["vip", "web"], cluster.nodes) };
      const addressWatch = lab().watchAddress(SITE_ADDRESS, machines);
      const synRetransmissions = await countSynRetransmissions(client);
      // A busy host answers late. A request that was dropped for a while shows in the retransmissions instead.
      const target = { machine: client, host: SITE_ADDRESS, port: SITE_PORT };
      const stopLoad = startLoad({ ...target, rate: 20, keepAlive: 0, timeoutMs: TIMEOUT_MS });
      const killed = new Set<string>();
      for (let round = 0; round < 3; round++) {
        const victim = pickVictim(await cluster.waitUntilSettled(TIMEOUT_MS), round);
        await killAndWait(cluster, watch, victim);
        killed.add(victim);
      }
      const after = await cluster.waitUntilSettled(TIMEOUT_MS);
      const load = await stopLoad();

      assert.ok(killed.has(serving) && killed.size >= 2, `killed: ${[...killed].join(" ")}`);
      assert.equal(cluster.unexpectedExits.length, 3);
      assert.equal(before.pids.length, 1);
      assert.ok(before.actions.length > 0, "the initial starts are in the log");
      assert.deepEqual(webServerPids(), before.pids, "the web server was not restarted");
      assert.deepEqual(
        readDispatchedActions(["vip", "web"], cluster.nodes),
        before.actions,
        "nothing was started or stopped",
      );
      assert.deepEqual([...new Set(addressWatch.holderChanges.map((each) => each.holder))], [serving]);
      for (const name of names) assert.equal(fenceCount(after, name), 0, name);
      assert.equal(load.failed, 0, load.firstError);
      assert.ok(load.sent > 0);
      assert.equal(await countSynRetransmissions(client), synRetransmissions, "no connection attempt was dropped");
    });
  }

  test("a resource that was deleted before a restart is stopped with the parameters of its start", async () => {
    const cluster = await Cluster.start(lab(), { prefix: "solo", size: 1 });
    const { machine } = cluster.node("solo1");
    const isRunning = () => existsSync(machine.pathInside("/run/deleted.state"));
    const crm = (line: string) => cluster.crm("--force", ...line.split(" "));
    await cluster.load(
      "property stonith-enabled=false\nprimitive db ocf:quorate:Dummy params state=/run/deleted.state\n",
      "deleted.crm",
    );
    await cluster.waitUntilSettled(TIMEOUT_MS);
    await crm("maintenance on");
    await crm("--yes configure delete db");
    await cluster.node("solo1").stopDaemon();
    cluster.node("solo1").startDaemon();
    await cluster.waitUntilSettled(TIMEOUT_MS);
    assert.ok(isRunning(), "maintenance leaves the resource alone");
    await crm("--wait maintenance off");
    assert.ok(!isRunning(), "the resource is stopped");
  });
});
