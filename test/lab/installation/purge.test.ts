// Tags: nightly
/** Purges the package from a pair that is in use. package.test.ts covers a machine without systemd. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { activeNode } from "../../../lab/cluster/running-cluster.js";
import { SITE_ADDRESS } from "../../../lab/services/site.js";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import type { SystemdNode } from "../../../lab/systemd/node.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";

const UNIT = "[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n";
const DESCRIBE_HOST = `
  grep . /proc/sys/net/ipv4/conf/eth0/arp_announce /proc/sys/net/ipv4/conf/eth0/promote_secondaries
  ip -4 -brief address; ip rule; ip -4 route show table all; nft list tables
  find /run /etc /var/lib -name '*quorate*' -o -name app.service.d
  systemctl list-units --plain --no-legend --state=active,failed 'quorate*' app.service`;
/** systemd would otherwise restart the daemon at once. */
const CRASH_FOR_GOOD = `
  mkdir /run/systemd/system/quorated.service.d
  printf '[Service]\\nRestart=no\\n' >/run/systemd/system/quorated.service.d/test.conf
  systemctl daemon-reload
  quorated --crash
  until systemctl --quiet is-failed quorated; do sleep 0.1; done
  rm -r /run/systemd/system/quorated.service.d
  systemctl daemon-reload`;

await inSystemdLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: SystemdCluster;
  let before: readonly string[];
  const describeHosts = () => Promise.all(cluster.nodes.map((node) => node.sh(DESCRIBE_HOST)));

  async function connectClient(name: string, holder: SystemdNode): Promise<void> {
    await holder.sh("systemd-run --collect socat TCP-LISTEN:81,reuseaddr PIPE");
    const client = await lab().startClient(name);
    client.spawn(["socat", "-u", `TCP:${SITE_ADDRESS}:81,retry=60`, "STDOUT"], "ignore");
    await eventually("a client is connected", async () => assert.notEqual(await holder.sh("ss -Htn sport = :81"), ""));
  }

  test("a purge during a drain or in maintenance restores the host, and names the disabled unit", async () => {
    cluster = await SystemdCluster.boot(lab(), 2);
    before = await describeHosts();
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

    await connectClient("client", first);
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
    await second.sh("systemctl stop app");
    assert.deepEqual(await describeHosts(), before);
  });

  test("a purge after a crash during a drain stops the resources and restores the host", async () => {
    await cluster.form();
    await cluster.configure(`
      property two-node-mode=availability
      primitive vip ocf:quorate:vip params ip=${SITE_ADDRESS} meta requires=lease
      primitive app systemd:app meta requires=quorum
      group site vip app
      location site-on-lb1 site 100: lb1`);
    await cluster.waitFor("lb1 runs the unit", (model) => activeNode(model, "app") === "lb1");
    await connectClient("client2", cluster.node("lb1"));
    await cluster.node("lb1").sh("crm --wait node standby lb1");
    assert.match(await cluster.node("lb2").sh(DESCRIBE_HOST), /quorate-handover/);
    await Promise.all(cluster.nodes.map((node) => node.sh(CRASH_FOR_GOOD)));

    for (const node of cluster.nodes.toReversed())
      assert.doesNotMatch(await node.sh("dpkg --purge quorate 2>&1"), /was not stopped|has not ended/);
    assert.deepEqual(await describeHosts(), before);
  });

  test("a purge removes the gate that a leased address in maintenance has left", async () => {
    const node = cluster.node("lb1");
    await node.installPackage();
    await node.sh(`
      crm cluster init --yes --name lab --interface eth0
      crm --wait configure primitive vip ocf:quorate:vip params ip=${SITE_ADDRESS} meta requires=lease
      crm --wait resource maintenance vip on
      systemctl stop quorated`);
    assert.match(await node.sh(DESCRIBE_HOST), /table inet quorate-lease/);
    await node.sh("dpkg --purge quorate");
    assert.deepEqual(await describeHosts(), before);
  });
});
