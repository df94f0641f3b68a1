/** Clients with open connections must not stay on a node whose service has failed its check. */
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Cluster } from "../../../lab/cluster/cluster.js";
import { HeldConnections } from "../../../lab/measure/held-connections.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { proxiedSite } from "../../../lab/services/proxied-site.js";
import { SITE_ADDRESS } from "../../../lab/services/site.js";
import { missing } from "../../unit/resource-agents/agent-under-test.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

/** Half of them are idle, so only a reset can end them. */
const CONNECTION_COUNT = 4;

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  const skip = missing("haproxy") || missing("/usr/sbin/nft");
  let cluster: Cluster;
  let client: Machine;

  const faultFile = (node: string) => join(lab().settings.directory, `broken.${node}`);
  const openConnections = () => HeldConnections.open(client, CONNECTION_COUNT, 80, [SITE_ADDRESS]);
  const waitUntilAllClosed = ({ closedConnections }: HeldConnections) =>
    eventually("all connections have ended", () => assert.equal(closedConnections.length, CONNECTION_COUNT));
  const holder = () => cluster.waitUntilActive("vip");

  async function repair(node: string): Promise<void> {
    rmSync(faultFile(node));
    await cluster.waitFor("the check passes", ({ state }) => state.status.nodes[node]?.attributes.app === "1");
  }

  test("set-up: an address follows a check", { skip }, async () => {
    cluster = await Cluster.start(lab(), { size: 3 });
    client = await lab().startClient("client");
    const names = cluster.nodes.map(({ name }) => name);
    await cluster.load(proxiedSite(lab(), names, SITE_ADDRESS));
    const command = `test ! -e ${faultFile("$(uname -n)")}`;
    await cluster.crm(
      "configure",
      "primitive",
      "app",
      "ocf:quorate:check",
      "params",
      `command=${command}`,
      "user=root",
      "interval=200ms",
    );
    await cluster.crm("configure", "clone", "apps", "app");
    await cluster.crm("configure", "location", "needs-app", "vip", "rule", "-inf:", "app", "eq", "0");
  });

  test("the address leaves without a drain, and the history names the check", { skip }, async () => {
    const source = await holder();
    const held = await openConnections();
    writeFileSync(faultFile(source), "");
    await waitUntilAllClosed(held).finally(() => held.close());
    const target = await holder();
    assert.equal(await client.runOrFail(["curl", "-sS", "-m", "30", SITE_ADDRESS]), "here");
    const incident = `check app failed on ${source} (exit code 1); vip started on ${target} (recovered, no service for`;
    await eventually("the history has the incident", async () =>
      assert.ok((await cluster.crm("history", "events")).includes(incident)),
    );
    await repair(source);
  });

  test("a drain ends when the check fails on the old holder", { skip }, async () => {
    const source = await holder();
    const held = await openConnections();
    try {
      await cluster.crm("resource", "move", "vip", cluster.nodes.find(({ name }) => name !== source)?.name ?? "");
      await cluster.waitFor("the old holder drains", ({ state }) => {
        return state.status.nodes[source]?.attributes["held-connections.vip"] === String(CONNECTION_COUNT);
      });
      assert.equal(await held.countResponding(10_000), CONNECTION_COUNT);
      writeFileSync(faultFile(source), "");
      await waitUntilAllClosed(held);
    } finally {
      await held.close();
    }
    await eventually("the journal says why", async () =>
      assert.match(await cluster.crm("history", "log"), /failed during the drain/),
    );
  });
});
