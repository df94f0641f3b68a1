/** With `fence-reaction=panic`, a node that learns that it was declared fenced reboots itself. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { stringify } from "yaml";
import { Cluster, isMember } from "../../../lab/cluster/cluster.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });

  test("a running node that an administrator declared down reboots and rejoins", async () => {
    const cluster = await Cluster.start(lab());
    const victim = cluster.node("lb3");
    await cluster.waitFor("lb3 is a member", (model) => isMember(model, "lb3"));
    await cluster.load(stringify({ properties: { "fence-reaction": "panic" } }));
    const { initPid } = victim.machine;
    await lab().network.unplug(victim.machine.port(0));
    await cluster.waitFor("lb3 is lost", (model) => !isMember(model, "lb3"));
    await cluster.node("lb1").command("crm", "--yes", "node", "clearstate", "lb3");
    await lab().network.plug(victim.machine.port(0));
    await cluster.waitFor("lb3 is back", (model) => isMember(model, "lb3"));
    assert.notEqual(victim.machine.initPid, initPid, "the machine has rebooted");
    assert.deepEqual(victim.unexpectedExits, []);
  });
});
