/** Purges the package from a pair that is in use. package.test.ts covers a machine without systemd. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { activeNode } from "../../lab/cluster/running-cluster.js";
import { SITE_ADDRESS } from "../../lab/services/site.js";
import { SystemdCluster } from "../../lab/systemd/cluster.js";
import { eventually } from "./support/eventually.js";
import { openLabForFile } from "./support/in-lab.js";
import { inSystemdLab } from "./support/in-systemd-lab.js";

const UNIT = "[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n";
const DESCRIBE_HOST = `
  grep . /proc/sys/net/ipv4/conf/eth0/arp_announce /proc/sys/net/ipv4/conf/eth0/promote_secondaries
  ip -4 -brief address; ip rule; ip -4 route show table all; nft list tables
  find /run /etc /var/lib -name '*quorate*'`;

await inSystemdLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("a purge during a drain or in maintenance restores the host, and names the disabled unit", async () => {
    const cluster = await SystemdCluster.boot(lab(), 2);
    const describeHosts = () => Promise.all(cluster.nodes.map((node) => node.sh(DESCRIBE_HOST)));
    const before = await describeHosts();
    for (const node of cluster.nodes) await node.writeFile("/etc/systemd/system/app.service", UNIT);
    await cluster.form();
    await cluster.configure(`
      property two-node-mode=availability
      primitive vip ocf:quorate:vip params ip=${SITE_ADDRESS} meta requires=lease
      primitive app systemd:app meta requires=quorum
      location vip-on-lb1 vip 100: lb1`);
    await cluster.waitFor("lb1 has the address", (model) => activeNode(model, "vip") === "lb1");
    const first = cluster.node("lb1");
    assert.match(await first.sh(DESCRIBE_HOST), /arp_announce:2/);

    await first.sh("systemd-run socat TCP-LISTEN:81 PIPE");
    const client = await lab().startClient("client");
    client.spawn(["socat", "-u", `TCP:${SITE_ADDRESS}:81,retry=60`, "STDOUT"], "ignore");
    await eventually("a client is connected", async () => (await first.sh("ss -Htn sport = :81")) !== "");
    const removal = await first.sh("dpkg --remove quorate");
    assert.match(removal, /^quorate: app.service stays disabled/m);
    assert.doesNotMatch(removal, /was not stopped/);
    assert.match(await first.sh(DESCRIBE_HOST), /quorate-handover/);
    await first.sh("dpkg --purge quorate");

    const second = cluster.node("lb2");
    await cluster.waitFor("lb2 runs the unit", (model) => activeNode(model, "app") === "lb2");
    await second.sh("crm --wait resource maintenance app on; systemctl stop quorated");
    const purge = await second.sh("dpkg --purge quorate");
    assert.match(purge, /^quorate: app.service stays disabled/m);
    assert.match(purge, /^quorate: app was not stopped/m);
    assert.deepEqual(await describeHosts(), before);
  });
});
