// Tags: nightly
/**
 * Builds a two-node web cluster with Debian's pcs, on machines that have installed our packages. The steps are those of
 * Clusters from Scratch that need no pcsd. ocf:pacemaker:Stateful replaces DRBD, which needs a kernel module.
 */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { test } from "node:test";
import { LONG_TOKEN } from "../../../lab/cluster/token.js";
import { makePackage, whyPackageUnavailable } from "../../../lab/common/debian-package.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { mountPrivateRoot } from "../../../lab/namespaces/root-overlay.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { copyFile } from "../support/installed-package.js";

const VIP = "198.18.0.100";
const PACKAGES = ["pcs", "resource-agents-paf"];
const NEEDED = [
  "/usr/sbin/pcs",
  "/usr/sbin/apache2",
  "/usr/sbin/fence_dummy",
  "/usr/lib/ocf/resource.d/heartbeat/pgsqlms",
];
const missing = NEEDED.find((file) => !existsSync(file));
const skip = whyPackageUnavailable() || (missing !== undefined && `${missing} is not installed`);

const sh = (machine: Machine, script: string, input = "") =>
  machine.runOrFail(["sh", "-ec", `cd /tmp; ${script}`], { input, timeoutMs: 300_000 });

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("pcs builds a web cluster, moves the site and sees it fail over", { skip }, async () => {
    const lb1 = lab().addMachine("lb1", "node");
    const lb2 = lab().addMachine("lb2", "node");
    await installCluster([lb1, lb2]);
    const client = await lab().startClient("client");
    const pcs = (line: string) => sh(lb1, `pcs ${line}`);
    const servedBy = (node: string) =>
      eventually(`${node} serves the site`, async () => {
        const { stdout } = await client.run(["sh", "-c", `sleep 0.2; curl -sm1 http://${VIP}/`]);
        assert.equal(stdout.trim(), node);
      });

    assert.match(await pcs("status"), /^Cluster name: web\n.*Online: \[ lb1 lb2 \]/s);
    assert.match(await pcs("status nodes corosync"), /Online: lb1 lb2/);
    assert.match(await pcs("quorum status"), /Quorate: +Yes/);

    // A fence device, prepared in a file.
    assert.match(await pcs("stonith describe fence_dummy"), /pcmk_host_list/);
    await pcs("cluster cib fencing.xml");
    await pcs("-f fencing.xml stonith create power fence_dummy pcmk_host_list='lb1 lb2' op monitor interval=60s");
    await pcs("-f fencing.xml property set stonith-enabled=true");
    assert.doesNotMatch(await sh(lb1, "crm configure show"), /power/, "the file is not the cluster");
    await pcs("cluster cib-push fencing.xml --config");
    await pcs("cluster verify --full");

    // An address and a web server that follows it.
    await pcs(`resource create address IPaddr2 ip=${VIP} cidr_netmask=24 op monitor interval=30s`);
    await pcs("constraint location address prefers lb1=10");
    await sh(lb1, "crm_resource --wait");
    await pcs("resource defaults update resource-stickiness=100");
    await pcs("resource op defaults update timeout=240s");
    await pcs(
      "resource create site apache configfile=/etc/apache2/apache2.conf statusurl=http://127.0.0.1/server-status",
    );
    await pcs("constraint colocation add site with address INFINITY");
    await pcs("constraint order address then site");
    await servedBy("lb1");

    // Stickiness outweighs a preference, but not a move.
    await pcs("constraint location site prefers lb2=50");
    await sh(lb1, "crm_resource --wait");
    assert.match(await pcs("resource status"), /site\s.*Started lb1/);
    await pcs("resource move site lb2");
    await servedBy("lb2");
    assert.doesNotMatch(await pcs("constraint --full"), /cli-prefer/);

    // Replicated data, which must be promoted where the site runs.
    await pcs("cluster cib data.xml");
    await pcs("-f data.xml resource create data ocf:pacemaker:Stateful op monitor interval=29s role=Promoted");
    await pcs("-f data.xml resource promotable data promoted-max=1 clone-max=2 notify=true");
    await pcs("-f data.xml constraint colocation add site with Promoted data-clone");
    await pcs("-f data.xml constraint order promote data-clone then start site");
    await pcs("cluster cib-push data.xml --config --wait=120");
    await pcs("node standby lb1 --wait=120");
    assert.match(await pcs("resource status"), /Promoted: \[ lb2 \]\s+\* Stopped: \[ lb1 \]/);
    await pcs("node unstandby lb1 --wait=120");
    await servedBy("lb2");

    await lb2.cutPower();
    await servedBy("lb1");
    assert.match(await pcs("stonith history"), /reboot of lb2 .*successful/);
    assert.match(await pcs("resource status"), /Promoted: \[ lb1 \]/);

    await pcs("resource delete site");
    assert.notEqual((await lb1.run(["pgrep", "apache2"])).code, 0);
    assert.doesNotMatch(await pcs("constraint"), /site/);
  });
});

/** Installs both packages in place of Pacemaker, if the host has that, and waits until all nodes are online. */
async function installCluster(nodes: readonly Machine[]): Promise<void> {
  const main = await makePackage();
  const compat = await makePackage("compat");
  const members = nodes.map(({ name, address }, index) => ({ name, id: index + 1, address }));
  const settings = JSON.stringify({ cluster: "web", token: LONG_TOKEN, nodes: members, quorum: { two_node: true } });
  const key = randomBytes(32).toString("hex");
  await Promise.all(
    nodes.map(async (node) => {
      node.boot = () => mountPrivateRoot(node);
      await node.powerOn();
      await copyFile(node, main, "/tmp/quorate.deb");
      await copyFile(node, compat, "/tmp/compat.deb");
      await sh(node, "apt-get install -qy --no-install-recommends ./quorate.deb ./compat.deb");
      const states = await sh(node, `dpkg-query --show --showformat '\${db:Status-Status} ' ${PACKAGES.join(" ")}`);
      assert.deepEqual(states.trim().split(" "), ["installed", "installed"]);
      await sh(node, "mkdir -p /run/lock; rm -f /etc/corosync/corosync.conf; hostname >/var/www/html/index.html");
      await sh(node, `cat >/etc/quorate/quorate.yaml; umask 077; echo ${key} >/etc/quorate/key`, settings);
      await sh(node, "setsid -f quorated >/run/quorated.log 2>&1");
    }),
  );
  for (const node of nodes)
    await eventually("all nodes are online", async () =>
      assert.match((await node.run(["crm_mon", "-1"])).stdout, /Online: \[ lb1 lb2 \]/),
    ).catch(async (error: Error) => {
      const reports = nodes.map((each) => sh(each, "hostname; crm_mon -1 2>&1 || true; tail -n 30 /run/quorated.log"));
      assert.fail([error.message, ...(await Promise.all(reports))].join("\n"));
    });
}
