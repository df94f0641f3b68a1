/** A node that counts as off and is alive: with `fence-reaction=panic` it resets its machine when it learns of that, and comes back. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { stringify } from "yaml";
import { Cluster, isMember } from "../../lab/cluster/cluster.js";
import { inLab, openLabForFile } from "./support/in-lab.js";

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });

  test("an administrator was wrong when he said that it is off", async () => {
    const cluster = await Cluster.start(lab());
    const victim = cluster.node("lb3");
    await cluster.waitFor("lb3 is a member", (picture) => isMember(picture, "lb3"));
    await cluster.load(stringify({ properties: { "fence-reaction": "panic" } }));
    const { initPid } = victim.machine;
    await lab().network.unplug(victim.machine.port(0));
    await cluster.waitFor("lb3 is lost", (picture) => !isMember(picture, "lb3"));
    await cluster.node("lb1").command("crm", "--yes", "node", "clearstate", "lb3");
    await lab().network.plug(victim.machine.port(0));
    await cluster.waitFor("lb3 is back", (picture) => isMember(picture, "lb3"));
    assert.notEqual(victim.machine.initPid, initPid, "it is another start of the machine");
    assert.deepEqual(victim.unexpectedEnds, []);
  });
});
