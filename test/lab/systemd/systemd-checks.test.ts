// Tags: nightly
/** Health checks of real systemd units. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";
import { assertNoFencing } from "../support/safety-assertions.js";

const HAPROXY_CONFIG = `frontend page
  mode http
  timeout client 10s
  bind :80
  http-request return status 200
`;
const CONFIGURATION = `primitive own-runs ocf:quorate:check params target=systemd:own interval=1h
primitive proxy systemd:haproxy op monitor interval=60s op stop timeout=20s meta check=http://127.0.0.1/ check-interval=200ms check-timeout=1s check-start-period=60s
primitive app systemd:app op monitor interval=60s
group all own-runs proxy app
location all-on-lb1 all 100: lb1
`;

await inSystemdLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("a unit's exit fails its check, a hung unit is restarted, and a unit on a standby is reported", async () => {
    const cluster = await SystemdCluster.boot(lab(), 2);
    const node = cluster.node("lb1");
    const expectStatus = (pattern: RegExp) =>
      eventually(`the status has ${pattern}`, async () =>
        assert.match(await node.sh("crm status full || true"), pattern),
      );
    await cluster.setUp();
    for (const each of cluster.nodes) {
      for (const unit of ["own", "app"])
        await each.writeFile(`/etc/systemd/system/${unit}.service`, "[Service]\nExecStart=/bin/sleep infinity\n");
      await each.writeFile("/etc/haproxy/haproxy.cfg", HAPROXY_CONFIG);
      await each.sh("systemctl disable --now haproxy; systemctl daemon-reload; systemctl start own");
    }
    await cluster.configure(CONFIGURATION);
    const resultOf = async (id: string) => (await cluster.dcStatus())?.state.status.nodes.lb1?.conditions?.checks[id];
    const expectReason = (id: string, reason: string) =>
      eventually(`${id}: ${reason}`, async () => assert.equal((await resultOf(id))?.reason, reason));

    await expectReason("own-runs", "the unit is active");
    await node.sh("systemctl kill --signal=KILL own");
    await expectReason("own-runs", "the unit is failed");
    await node.sh("systemctl start own");
    await expectReason("own-runs", "the unit is active");
    await node.sh("systemctl stop own");
    await expectReason("own-runs", "the unit is inactive");
    await node.sh("systemctl start own");
    await expectReason("own-runs", "the unit is active");

    await expectReason("proxy", "HTTP status 200");
    assert.doesNotMatch(await node.sh("crm status full || true"), /outside the cluster's control/);
    // Only systemd kills the hung proxy, so its TimeoutStopSec must be below the timeout of the stop.
    await node.sh(`mkdir -p /etc/systemd/system/haproxy.service.d
      printf '[Service]\\nExecStartPre=/bin/sleep 2\\nTimeoutStopSec=3\\n' >/etc/systemd/system/haproxy.service.d/slow.conf
      systemctl daemon-reload && systemctl restart haproxy`);
    await expectReason("proxy", "HTTP status 200");
    assert.doesNotMatch(await node.sh("crm status full || true"), /Failed Resource Actions/);
    await cluster
      .node("lb2")
      .writeFile("/etc/systemd/system/app.service.d/zzz-no-guard.conf", "[Unit]\nAssertPathExists=\n");
    await cluster.node("lb2").sh("systemctl daemon-reload; systemctl start app");
    await node.sh("systemctl kill --signal=STOP haproxy");
    await expectStatus(/the health check failed: timed out after 1 s/);
    await eventually("the proxy answers again", async () =>
      assert.match(await node.sh("curl -sfm 1 localhost && echo yes || true"), /yes/),
    );
    await expectStatus(/lb2.*app.service is running outside the cluster's control/);
    await cluster.node("lb2").sh("systemctl stop app");
    await eventually("the warning ends", async () =>
      assert.doesNotMatch(await node.sh("crm status full || true"), /outside/),
    );
    assertNoFencing(lab().powerSwitch.history);
  });
});
