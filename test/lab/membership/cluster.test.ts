/** Tests failover on a three-node cluster of real daemons, while a client sends requests. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { getPriority } from "node:os";
import { test } from "node:test";
import { activeNode, Cluster, isMember } from "../../../lab/cluster/cluster.js";
import { monotonicMs } from "../../../lab/common/monotonic.js";
import { assertSafety } from "../../../lab/common/safety.js";
import type { AddressWatch } from "../../../lab/measure/address-watch.js";
import { startLoad } from "../../../lab/measure/load.js";
import type { Outage } from "../../../lab/measure/outage.js";
import type { Prober } from "../../../lab/measure/prober.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { fenceCount, SITE_ADDRESS, SITE_PORT, siteConfiguration } from "../../../lab/services/site.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { countConnectionAttempts, countSynRetransmissions } from "../support/tcp-counters.js";

/** The index of the scheduling policy in /proc/PID/stat, and its values (proc(5), sched(7)). */
const SCHEDULING_POLICY = 40;
const SCHED_OTHER = "0";
const SCHED_RR = "2";
/** Some containers have no real-time CPU budget. */
const noRealTime =
  spawnSync("chrt", ["--rr", "1", "true"]).status !== 0 && "real-time scheduling is not permitted on this host";

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });
  let cluster: Cluster;
  let client: Machine;
  let prober: Prober;
  let watch: AddressWatch;

  async function servingNode(): Promise<string> {
    const model = await cluster.waitUntilSettled();
    const node = activeNode(model, "web");
    assert.ok(node, "the web server is active");
    return node;
  }

  /** Runs the action, waits for the service to recover, and returns the outage that the client saw. */
  async function measureDuring(action: () => Promise<void>): Promise<Outage> {
    const fromMs = monotonicMs();
    await action();
    assert.ok(await prober.firstSuccess(monotonicMs(), 60_000), "the service recovers");
    return prober.measure({ fromMs, toMs: monotonicMs() });
  }

  async function injectAndAwaitFailover(victim: string, injectFault: () => Promise<void>): Promise<void> {
    const before = fenceCount(await cluster.waitUntilSettled(), victim);
    await injectFault();
    await cluster.waitFor(`${victim} fenced and replaced`, (model) => {
      return fenceCount(model, victim) === before + 1 && ![undefined, victim].includes(activeNode(model, "web"));
    });
  }

  test("three daemons form a cluster, load a configuration and serve requests", async () => {
    cluster = await Cluster.start(lab());
    client = await lab().startClient("client");
    watch = lab().watchAddress(
      SITE_ADDRESS,
      cluster.nodes.map((node) => node.machine),
    );
    // On a busy machine, the web server cannot keep up with the default rate, and then answers every request too late.
    prober = lab().startProber({ machine: client, host: SITE_ADDRESS, port: SITE_PORT, rate: 20 });
    const names = cluster.nodes.map((node) => node.name);
    await cluster.waitFor("all are members", (model) => names.every((name) => isMember(model, name)));
    await cluster.load(siteConfiguration(lab(), names));
    assert.equal((await prober.firstSuccess(0, 60_000))?.servedBy, "site");
    assert.equal(watch.holder(), await servingNode());
  });

  test("the daemon has real-time priority, and its resources do not", { skip: noRealTime }, async () => {
    const processes = cluster.node(await servingNode()).machine.processes();
    const schedulingPolicy = (program: RegExp) => {
      const found = processes.find(({ command }) => program.test(command));
      const fields = readFileSync(`/proc/${found?.pid ?? assert.fail(`${program} runs`)}/stat`, "utf8").split(" ");
      return fields.at(SCHEDULING_POLICY);
    };
    assert.deepEqual([/^\S+ \S*quorated\.js /, /^\S+ \S*web-server\.js /].map(schedulingPolicy), [
      SCHED_RR,
      SCHED_OTHER,
    ]);
  });

  test("the executor has a raised priority, which its resources do not inherit", { skip: noRealTime }, async () => {
    const processes = cluster.node(await servingNode()).machine.processes();
    const niceValue = (program: RegExp) =>
      getPriority(processes.find(({ command }) => program.test(command))?.pid ?? assert.fail(`${program} runs`));
    // A daemon that was started with another priority keeps it.
    const inherited = niceValue(/ipc-worker/);
    assert.equal(niceValue(/executor-worker/), inherited === 0 ? -10 : inherited);
    assert.equal(niceValue(/quorated\.js/), inherited === 0 ? -15 : inherited, "the main process goes first");
    assert.equal(niceValue(/^\S+ \S*web-server\.js /), inherited);
  });

  test("the daemon's real-time threads have one priority, so none can starve another", {
    skip: noRealTime,
  }, async () => {
    const processes = cluster.node(await servingNode()).machine.processes();
    const tasks = `/proc/${processes.find(({ command }) => /^\S+ \S*quorated\.js /.test(command))?.pid}/task`;
    const priorities = readdirSync(tasks)
      .map((task) =>
        readFileSync(`${tasks}/${task}/stat`, "utf8")
          .replace(/\(.*\)/, "name")
          .split(" "),
      )
      .filter((fields) => fields.at(SCHEDULING_POLICY) === SCHED_RR)
      .map((fields) => fields.at(SCHEDULING_POLICY - 1));
    assert.ok(priorities.length > 1);
    assert.equal(new Set(priorities).size, 1);
  });

  test("a node in standby hands its resources over and is not fenced", async () => {
    const from = await servingNode();
    await measureDuring(async () => {
      await cluster.crm("node", "standby", from);
      await cluster.waitFor(
        "web runs on another node",
        (model) => ![undefined, from].includes(activeNode(model, "web")),
      );
    });
    await cluster.crm("node", "online", from);
    const model = await cluster.waitUntilSettled();
    assertSafety("a standby causes no fencing", () => assert.equal(fenceCount(model, from), 0));
  });

  test("after a power cut the active node is fenced, its resources move, and it rejoins", async () => {
    const victim = await servingNode();
    const outage = await measureDuring(() =>
      injectAndAwaitFailover(victim, () => cluster.node(victim).machine.cutPower()),
    );
    assert.ok(outage.failed > 0);
    await cluster.waitUntilSettled();
  });

  test("an isolated active node is fenced by the majority, and rejoins when the network heals", async () => {
    const victim = await servingNode();
    await measureDuring(() => injectAndAwaitFailover(victim, () => lab().network.isolate(victim)));
    await lab().network.heal();
    await cluster.waitUntilSettled();
  });

  test("an active node whose daemon is frozen is fenced before its resources start elsewhere", async () => {
    const victim = await servingNode();
    await measureDuring(() => injectAndAwaitFailover(victim, async () => cluster.node(victim).signalDaemon("SIGSTOP")));
    await cluster.waitUntilSettled();
  });

  test("a new DC fences the failed DC without interrupting the service", async () => {
    const { state } = await cluster.waitUntilSettled();
    const dc = state.dc ?? "";
    const other = cluster.nodes.find((node) => node.name !== dc)?.name ?? "";
    if ((await servingNode()) === dc) await cluster.crm("resource", "move", "site", other);
    const serving = activeNode(
      await cluster.waitFor(
        "web runs on a node other than the DC",
        (current) => ![undefined, dc].includes(activeNode(current, "web")),
      ),
      "web",
    );
    const before = fenceCount(await cluster.waitUntilSettled(), dc);
    // A process counts as started before it listens.
    assert.ok(await prober.firstSuccess(monotonicMs(), 60_000), "the service responds");
    // A busy host answers too late for the prober. A request that was dropped for a while shows in the retransmissions.
    const machine = await lab().startClient("patient");
    const target = { machine, host: SITE_ADDRESS, port: SITE_PORT };
    const stopLoad = startLoad({ ...target, rate: 20, keepAlive: 0, timeoutMs: 60_000 });
    await eventually("the load has begun", async () => assert.ok((await countConnectionAttempts(machine)) > 0));
    await cluster.node(dc).machine.cutPower();
    await cluster.waitFor("a new DC has fenced the old one", (current) => {
      return current.state.dc !== dc && fenceCount(current, dc) === before + 1;
    });
    assert.ok(await prober.firstSuccess(monotonicMs(), 60_000), "the service still responds");
    const load = await stopLoad();
    assert.equal(load.failed, 0, load.firstError);
    assert.equal(await countSynRetransmissions(machine), 0, "no connection attempt was dropped");
    assert.equal(activeNode(await cluster.waitUntilSettled(), "web"), serving);
  });

  test("a daemon that shuts down moves its resources away first and is not fenced", async () => {
    const leaving = await servingNode();
    const before = fenceCount(await cluster.waitUntilSettled(), leaving);
    await cluster.node(leaving).stopDaemon();
    assert.notEqual(watch.holder(), leaving);
    const model = await cluster.waitFor("the node has left", (current) => !isMember(current, leaving));
    assertSafety("a shutdown causes no fencing", () => assert.equal(fenceCount(model, leaving), before));
    cluster.node(leaving).startDaemon();
    await cluster.waitUntilSettled();
  });

  test("the address was never on two nodes, and no daemon exited unexpectedly", () => {
    assert.deepEqual(watch.conflicts, []);
    assert.deepEqual(cluster.unexpectedExits, []);
    assert.deepEqual(lab().errors, []);
  });
});
