/** Tests the failover of an address with `requires=lease`, which needs no fence device. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { stringify } from "yaml";
import { activeNode, Cluster, isMember } from "../../lab/cluster/cluster.js";
import { WireWatch } from "../../lab/measure/wire-watch.js";
import { SITE_ADDRESS } from "../../lab/services/site.js";
import { eventually } from "./support/eventually.js";
import { inLab, openLabForFile } from "./support/in-lab.js";

const LEASED_CONFIGURATION = stringify({
  rsc_defaults: { "resource-stickiness": 100 },
  resources: {
    vip: {
      agent: "ocf:quorate:vip",
      params: { ip: SITE_ADDRESS, cidr_netmask: 24, nic: "eth0" },
      meta: { requires: "lease" },
      op: { monitor: { interval: "1s", timeout: "10s" } },
    },
  },
});

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });

  test("without a fence device a leased address leaves a frozen node and two nodes never answer for it", async (t) => {
    const cluster = await Cluster.start(lab(), { size: 3 });
    const names = cluster.nodes.map((node) => node.name);
    const watch = new WireWatch(
      SITE_ADDRESS,
      cluster.nodes.map((node) => node.machine),
    );
    t.after(() => watch.stop());
    await cluster.waitFor("all are members", (model) => names.every((name) => isMember(model, name)));
    await cluster.load(LEASED_CONFIGURATION);
    const holder = activeNode(await cluster.waitUntilSettled(), "vip") ?? "";
    const { machine } = cluster.node(holder);
    assert.match(
      await listAddresses(machine),
      /198\.18\.0\.100\/24 .*valid_lft \dsec/s,
      "the address has a kernel lifetime",
    );

    cluster.node(holder).signalDaemon("SIGSTOP");
    const hasMoved = (model: Parameters<typeof activeNode>[0]) =>
      ![undefined, holder].includes(activeNode(model, "vip"));
    await cluster.waitFor("another node has the address", hasMoved);
    await eventually("the lifetime has ended", async () => !(await listAddresses(machine)).includes(SITE_ADDRESS));

    cluster.node(holder).signalDaemon("SIGCONT");
    await cluster.waitFor(`${holder} is back`, (model) => isMember(model, holder));
    assert.ok(hasMoved(await cluster.waitUntilSettled()), "the address does not fail back");
    assert.deepEqual(
      watch.history.filter(({ machines }) => machines.length > 1),
      [],
    );
  });
});

function listAddresses(machine: { runOrFail(argv: readonly string[]): Promise<string> }): Promise<string> {
  return machine.runOrFail(["ip", "addr", "show", "dev", "eth0"]);
}
