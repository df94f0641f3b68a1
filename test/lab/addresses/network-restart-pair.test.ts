// Tags: nightly, timed
/** A pair in availability mode with an IPv4 and an IPv6 address, on hosts whose network ifupdown manages. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { activeNode } from "../../../lab/cluster/running-cluster.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { SITE_ADDRESS } from "../../../lab/services/site.js";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import { TIMING_PROFILES } from "../../../src/core/model/timing.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";

const SITE_ADDRESS_6 = "2001:2::100";
const CLIENT_ADDRESS_6 = "2001:2::51";
/** Longer than the lifetime that an address has in availability mode. */
const LIFETIME_MS = 8000;
const OBSERVATION_MS = 1500;

await inSystemdLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: SystemdCluster;
  let client: Machine;

  async function waitForHolder(): Promise<string> {
    await cluster.waitUntilSettled();
    const status = await cluster.waitFor(
      "a node has the addresses",
      (model) => activeNode(model, "vip6") !== undefined,
    );
    for (const address of [SITE_ADDRESS, SITE_ADDRESS_6])
      await eventually(`${address} answers`, async () =>
        assert.equal((await client.run(["ping", "-c1", "-W1", address])).code, 0),
      );
    return activeNode(status, "vip6") ?? "";
  }

  test("set-up", async () => {
    cluster = await SystemdCluster.boot(lab(), 2);
    client = await lab().startClient("client");
    await client.run(["ip", "address", "add", `${CLIENT_ADDRESS_6}/64`, "dev", "eth0", "nodad"]);
    for (const [index, node] of cluster.nodes.entries())
      await node.sh(`
        printf 'iface eth0 inet6 static\\n  address 2001:2::1${index + 1}/64\\n' >>/etc/network/interfaces
        systemctl restart networking`);
    await cluster.form(TIMING_PROFILES.default);
    await cluster.configure(`
      property two-node-mode=availability
      primitive vip4 ocf:quorate:vip params ip=${SITE_ADDRESS} meta requires=lease op monitor interval=10s
      primitive vip6 ocf:quorate:vip params ip=${SITE_ADDRESS_6} meta requires=lease op monitor interval=10s
      rsc_defaults resource-stickiness=100
      group site vip4 vip6`);
  });

  test("the former holder still reaches its IPv6 network after a move", async () => {
    const holder = cluster.node(await waitForHolder());
    await holder.sh("crm --wait node standby; crm --wait node online");
    await delay(LIFETIME_MS);
    assert.notEqual(await waitForHolder(), holder.name);
    await holder.sh(`ping -c1 -W3 ${CLIENT_ADDRESS_6}`);
  });

  test("both addresses return after a restart of the holder's network, and no failure is counted", async () => {
    const holder = cluster.node(await waitForHolder());
    await holder.sh("systemctl restart networking");
    await delay(OBSERVATION_MS);
    await waitForHolder();
    assert.match(await holder.sh("journalctl -u quorated"), /vip6: could not restore the address/);
    assert.doesNotMatch(await holder.sh("cibadmin --query --scope status"), /fail-count/);
  });
});
