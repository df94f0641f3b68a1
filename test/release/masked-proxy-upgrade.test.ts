/** Version 0.5.0 starts a proxy directly if its unit is masked. The upgrade must not take those nodes from the proxy. */
import assert from "node:assert/strict";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { activeNode } from "../../lab/cluster/running-cluster.js";
import { SystemdCluster } from "../../lab/systemd/cluster.js";
import { PACKAGE_NAME } from "../../lab/systemd/node.js";
import { buildRelease, packageOf, SIXTH_RELEASE } from "../compatibility/releases.js";
import { eventually } from "../lab/support/eventually.js";
import { openLabForFile } from "../lab/support/in-lab.js";
import { inSystemdLab } from "../lab/support/in-systemd-lab.js";

function defineTests(): void {
  const lab = openLabForFile();

  test("a proxy under a masked unit keeps running and keeps its standby, until the mask is made again", async () => {
    const cluster = await SystemdCluster.boot(lab(), 2);
    const holder = cluster.node("lb1");
    const standby = cluster.node("lb2");
    copyFileSync(join(cluster.sharedDirectory, PACKAGE_NAME), join(cluster.sharedDirectory, "new.deb"));
    copyFileSync(packageOf(SIXTH_RELEASE), join(cluster.sharedDirectory, PACKAGE_NAME));
    for (const node of cluster.nodes) await node.sh("systemctl mask --now haproxy");
    await cluster.form();
    // Without a clone, nothing on the standby shows that the proxy could start there.
    await cluster.configure(`primitive lb ocf:quorate:haproxy
      location prefer lb 100: lb1
      property two-node-mode=auto readiness-check-interval=3s`);
    const runsOn = (name: string) => cluster.waitFor(`lb runs on ${name}`, (model) => activeNode(model, "lb") === name);
    await runsOn("lb1");
    const pid = await holder.sh("pgrep -ox haproxy");

    for (const node of [standby, holder]) await node.installPackage("/lab/new.deb");
    await cluster.waitUntilSettled();
    assert.equal(await holder.sh("pgrep -ox haproxy"), pid);
    await standby.reboot();
    await cluster.waitUntilSettled();
    await holder.sh("crm --yes --wait node standby");
    await runsOn("lb2");
    await holder.sh("crm --yes --wait node online");
    await runsOn("lb1");

    await standby.sh("systemctl unmask haproxy; systemctl mask haproxy");
    await eventually("the status names the mask", async () =>
      assert.match(await holder.sh("crm status full || true"), /haproxy\.service is masked: run 'systemctl unmask/),
    );
    await holder.sh("crm --yes --wait resource param lb set unit none");
    await holder.sh("crm --yes --wait node standby");
    await runsOn("lb2");
  });
}

await inSystemdLab(import.meta.url, defineTests, { prepare: async () => buildRelease(SIXTH_RELEASE) });
