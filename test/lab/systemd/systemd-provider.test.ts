// Tags: long
/** The driver `hetzner` as users run it: from the package, under systemd, and with an account of its own. */
import assert from "node:assert/strict";
import { before, describe, test } from "node:test";
import { monotonicMs } from "../../../lab/common/monotonic.js";
import type { Prober } from "../../../lab/measure/prober.js";
import { Cloud, DRIVER_OPTIONS, FLOATING_IP, SECOND_FLOATING_IP } from "../../../lab/services/cloud.js";
import { TOKEN } from "../../../lab/services/hetzner-api.js";
import { HAPROXY_CONFIG } from "../../../lab/services/proxied-site.js";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import { missing } from "../../unit/resource-agents/agent-under-test.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";

const PROVIDER = `${DRIVER_OPTIONS.join(" ")} --token-file /root/token`;
/** Found before /usr/bin/hcloud. */
const RECORDING_HCLOUD = '#!/bin/sh\nid -un >>/tmp/hcloud-users\nexec /usr/bin/hcloud "$@"\n';

function defineTests(): void {
  const lab = openLabForFile();

  describe("a pair in a cloud", { skip: missing("hcloud") }, () => {
    let cloud: Cloud;
    let cluster: SystemdCluster;
    let prober: Prober;

    const waitUntilServed = () =>
      eventually("the client is served", async () => {
        assert.ok(await prober.firstSuccess(monotonicMs(), 1000));
        return cluster.node(cloud.api.ownerOf(FLOATING_IP) ?? "");
      });

    before(async () => {
      cloud = await Cloud.start(lab());
      cluster = await SystemdCluster.boot(lab(), 2);
      const client = await lab().startClient("client");
      await cloud.connectSystemdNodes(cluster.nodes);
      await cloud.connect([client]);
      for (const node of cluster.nodes) {
        await node.writeFile("/etc/haproxy/haproxy.cfg", HAPROXY_CONFIG);
        await node.writeFile("/etc/systemd/system/shop.service", "[Service]\nExecStart=sleep infinity\n");
        await node.writeFile("/usr/local/bin/hcloud", RECORDING_HCLOUD);
        await node.sh("chmod 755 /usr/local/bin/hcloud; systemctl restart haproxy; umask 077; cat >/root/token", TOKEN);
      }
      await cluster.form();
      prober = lab().startProber({ machine: client, host: FLOATING_IP, port: 80, rate: 20, timeoutMs: 5000 });
    });

    test("the set-up has the address delivered, by a driver without privileges", async () => {
      await cluster.node("lb1").sh(`crm setup load-balancer --yes --vip ${FLOATING_IP} --proxy haproxy ${PROVIDER}`);
      await waitUntilServed();
      for (const node of cluster.nodes) {
        assert.equal(await node.sh("sort -u /tmp/hcloud-users"), "quorate-driver\n");
        assert.ok(!(await node.journalctl()).includes(TOKEN));
      }
    });

    test("a holder that reboots serves until the provider has switched", async () => {
      const holder = await waitUntilServed();
      cloud.api.switchMs = 3000;
      const fromMs = monotonicMs();
      await holder.reboot();
      assert.notEqual(await waitUntilServed(), holder);
      await prober.measure({ fromMs, toMs: monotonicMs() });
      // A connection that is open during the switch ends.
      const { lastSwitch } = cloud;
      const lost = prober
        .endedSince(fromMs)
        .filter(({ error, sentMs }) => error !== undefined && sentMs >= fromMs)
        .filter(({ sentMs, endedMs }) => sentMs > lastSwitch.toMs || endedMs < lastSwitch.fromMs);
      assert.deepEqual(lost, []);
      cloud.api.switchMs = 200;
      await eventually("the node is back", async () => assert.match(await holder.sh("crm status"), /Verdict: healthy/));
    });

    test("a unit and its address fail over at a power cut", async () => {
      const options = `--unit shop --may-run-twice --port none --vip ${SECOND_FLOATING_IP}`;
      await cluster.node("lb1").sh(`crm setup service --yes ${options} ${PROVIDER}`);
      const holder = cluster.node(cloud.api.ownerOf(SECOND_FLOATING_IP) ?? "");
      const peer = cluster.node(holder.name === "lb1" ? "lb2" : "lb1");
      await holder.machine.cutPower();
      await eventually("the peer serves", async () => {
        assert.equal(cloud.api.ownerOf(SECOND_FLOATING_IP), peer.name);
        assert.equal(await peer.sh("systemctl is-active shop || true"), "active\n");
      });
      assert.equal(await waitUntilServed(), peer);
    });
  });
}

await inSystemdLab(import.meta.url, defineTests);
