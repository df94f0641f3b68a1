// Tags: nightly
/** A direct start of HAProxy with Debian's configuration, under real systemd with journald as the only logger. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";

const FRONTEND = `
frontend web
  bind :80
  http-request return status 200 content-type text/plain string served
`;

await inSystemdLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("a chrooted HAProxy logs to the journal, and a competing unit is reported with its fix", async () => {
    const cluster = await SystemdCluster.boot(lab(), 1);
    await cluster.setUp();
    const node = cluster.node("lb1");
    const statusShows = (pattern: RegExp) =>
      eventually(`the status shows ${pattern}`, async () => assert.match(await cluster.status(), pattern));
    await node.sh("systemctl disable --now haproxy");
    await node.sh("cat >>/etc/haproxy/haproxy.cfg; rm -r /run/haproxy", FRONTEND);
    await cluster.configure("primitive proxy ocf:quorate:haproxy params unit=none op monitor interval=1s");
    assert.equal(await node.sh("curl -s http://127.0.0.1/logged"), "served");
    await eventually("the request is logged", async () =>
      assert.match(await node.journalctl("-t", "haproxy"), /GET \/logged/),
    );

    await node.sh("systemctl start haproxy");
    await statusShows(/shares 0\.0\.0\.0:80 with haproxy .*systemctl disable --now haproxy\.service/);
    await node.sh("systemctl disable --now haproxy.service");
    await eventually("the unit is no longer reported", async () =>
      assert.doesNotMatch(await cluster.status(), /haproxy\.service/),
    );
    assert.equal(await node.sh("curl -s http://127.0.0.1/"), "served");
    assert.doesNotMatch(await node.sh("crm_mon -1f"), /fail-count/);

    await node.writeFile("/etc/systemd/system/app.service", "[Service]\nExecStart=sleep infinity\n");
    await node.sh("systemctl daemon-reload; mount -o remount,size=8m /run; ! cat /dev/zero >/run/filler");
    await cluster.configure("primitive app systemd:app");
    assert.equal((await node.sh("systemctl is-active app")).trim(), "active", "a unit starts although /run is full");
  });
});
