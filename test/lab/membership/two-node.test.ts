// Tags: fast
/** Tests failover in a two-node cluster with `two_node` and `wait_for_all`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { activeNode, Cluster, isMember } from "../../../lab/cluster/cluster.js";
import { monotonicMs } from "../../../lab/common/monotonic.js";
import { fenceCount, SITE_ADDRESS, SITE_PORT, siteConfiguration } from "../../../lab/services/site.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });

  test("the survivor of two nodes fences its peer, serves alone, and lets it rejoin", async () => {
    const cluster = await Cluster.start(lab(), { size: 2, twoNode: true, waitForAll: true });
    const machines = cluster.nodes.map((node) => node.machine);
    const names = cluster.nodes.map((node) => node.name);
    const watch = lab().watchAddress(SITE_ADDRESS, machines);
    const prober = lab().startProber({
      machine: await lab().startClient("client"),
      host: SITE_ADDRESS,
      port: SITE_PORT,
      rate: 20,
    });
    await cluster.waitFor("both are members", (model) => names.every((name) => isMember(model, name)));
    await cluster.load(siteConfiguration(lab(), names));
    await prober.firstSuccess(0, 60_000);

    const victim = await cluster.waitUntilActive("web");
    const fromMs = monotonicMs();
    await cluster.node(victim).machine.cutPower();
    await cluster.waitFor(`${victim} fenced and replaced`, (model) => {
      return fenceCount(model, victim) === 1 && ![undefined, victim].includes(activeNode(model, "web"));
    });
    assert.ok(await prober.firstSuccess(monotonicMs(), 60_000), "the service recovers");
    const outage = await prober.measure({ fromMs, toMs: monotonicMs() });
    assert.ok(outage.failed > 0, JSON.stringify(outage));

    const back = await cluster.waitUntilSettled();
    assert.ok(names.every((name) => isMember(back, name)));
    assert.notEqual(activeNode(back, "web"), victim, "the service does not fail back");
    assert.deepEqual(watch.conflicts, []);
    assert.deepEqual(cluster.unexpectedExits, []);
  });
});
