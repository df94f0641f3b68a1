/** Tests a change of the token on real daemons, under a leased address. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { stringify } from "yaml";
import { activeNode, Cluster, isMember } from "../../../lab/cluster/cluster.js";
import { SITE_ADDRESS } from "../../../lab/services/site.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const VIP = {
  agent: "ocf:quorate:vip",
  params: { ip: SITE_ADDRESS, cidr_netmask: 24, nic: "eth0" },
  meta: { requires: "lease" },
};

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });

  test("the token changes in both directions without a view change, and overrides quorate.yaml", async () => {
    const cluster = await Cluster.start(lab(), { size: 3, tokenMs: 7000 });
    await cluster.waitFor("all are members", (model) => cluster.nodes.every(({ name }) => isMember(model, name)));
    await cluster.load(stringify({ resources: { vip: VIP } }));
    const holder = cluster.node(await cluster.waitUntilActive("vip"));
    const before = await eventually("the first lease has begun", async () => {
      assert.notEqual(await holder.machine.runOrFail(["ip", "address", "show", "to", SITE_ADDRESS]), "");
      const model = await cluster.waitUntilSettled();
      assert.equal(activeNode(model, "vip"), holder.name);
      return model;
    });
    const crm = (...args: string[]) => cluster.crm(...args);

    assert.match(await crm("cluster", "timing"), /Timing: +7s \(from quorate.yaml\)/);
    assert.match(await crm("cluster", "timing", "5s"), /lost after 5s /);
    await crm("corosync", "set", "totem.token", "6000");
    assert.equal((await crm("corosync", "get", "totem.token")).trim(), "6000");

    const after = await cluster.waitUntilSettled();
    assert.deepEqual(after.state.view, before.state.view);
    assert.deepEqual(
      after.state.status.nodes[holder.name]?.operations,
      before.state.status.nodes[holder.name]?.operations,
      "the address was not restarted or repaired",
    );
  });
});
