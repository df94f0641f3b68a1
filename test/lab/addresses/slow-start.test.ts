// Tags: nightly
/** A leased address whose start outlasts the lifetime of one second with which the agent adds it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { stringify } from "yaml";
import { activeNode, Cluster } from "../../../lab/cluster/cluster.js";
import { SITE_ADDRESS } from "../../../lab/services/site.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

/** The conflict probe leaves the test time to freeze the daemon before the agent adds the address. */
const CONFIGURATION = stringify({
  resources: { vip: { agent: "ocf:quorate:vip", params: { ip: SITE_ADDRESS, conflict_wait: "3s" } } },
});

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("the address expires while the daemon is stalled, and then returns without a failure", async () => {
    const cluster = await Cluster.start(lab(), { tokenMs: 30_000 });
    const client = await lab().startClient("client");
    const holder = cluster.node("lb1");
    const { machine } = holder;
    const answers = async () => (await client.run(["ping", "-c1", "-W1", SITE_ADDRESS])).code === 0;
    // The first start of all may have to wait for its lease, which a frozen daemon would never grant.
    await cluster.waitUntilSettled();
    await cluster.load(CONFIGURATION);
    await eventually("the address answers", async () => assert.ok(await answers()));
    await cluster.crm("--force", "--wait", "resource", "stop", "vip");

    let events = "";
    machine.spawn(["ip", "-4", "monitor", "address"], ["ignore", "pipe", "ignore"]).stdout?.on("data", (data) => {
      events += data;
    });
    const started = cluster.crm("resource", "start", "vip");
    const isProbing = async () => (await machine.runOrFail(["ip", "neighbour", "show", SITE_ADDRESS])) !== "";
    await eventually("the agent probes the address", async () => assert.ok(await isProbing()));
    holder.signalDaemon("SIGSTOP");
    await eventually("the kernel removes the address", () => assert.match(events, /Deleted/));
    holder.signalDaemon("SIGCONT");
    await started;

    await eventually("the address answers again", async () => assert.ok(await answers()));
    assert.equal(activeNode(await cluster.waitUntilSettled(), "vip"), holder.name);
    assert.match(await cluster.crm("resource", "failcount", "vip", "show", holder.name), /value=0$/m);
  });
});
