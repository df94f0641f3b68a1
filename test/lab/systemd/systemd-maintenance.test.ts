// Tags: nightly, timed
/**
 * Planned maintenance under real systemd: upgrades and reboots of the active node cause no fencing and no failed
 * request, while one core is busy. Run it with `npm test -- test/lab/systemd/systemd-maintenance.test.ts`, as root.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { isMember } from "../../../lab/cluster/cluster.js";
import { PROJECT } from "../../../lab/common/project.js";
import { startLoad } from "../../../lab/measure/load.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import type { SystemdNode } from "../../../lab/systemd/node.js";
import { TIMING_PROFILES } from "../../../src/core/model/timing.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";
import { assertNoFencing } from "../support/safety-assertions.js";

const ROUNDS = 3;
const REQUESTS_PER_SECOND = 100;
/** Generous, for a loaded machine. The slowest response is reported as `worstMs`. */
const TIMEOUT_MS = 8000;
/** The busy loop ends earlier, with the lab. */
const BUSY_SECONDS = 900;

/** Follows docs/how-to/maintenance.md: without the option, a request can race with the close of an idle connection. */
const HAPROXY_CONFIG = `defaults
  mode http
  option idle-close-on-response
  timeout connect 5s
  timeout server 30s
  timeout client 30s
frontend site
  bind :80
  http-request return status 200 content-type text/plain string here
`;

const clusterConfig = (address: string) => `
  primitive proxy ocf:quorate:haproxy op monitor interval=2s meta requires=fencing
  clone proxies proxy
  primitive vip ocf:quorate:vip params ip=${address} op monitor interval=2s meta requires=fencing resource-stickiness=100
  colocation vip-with-proxy inf: vip proxies
  order proxy-first Mandatory: proxies vip
`;

await inSystemdLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: SystemdCluster;
  let client: Machine;
  let address: string;

  test("the installed package serves a site", async () => {
    address = lab().nextAddress("floating");
    client = await lab().startClient("client");
    cluster = await SystemdCluster.boot(lab());
    for (const node of cluster.nodes) await node.writeFile("/etc/haproxy/haproxy.cfg", HAPROXY_CONFIG);
    await cluster.setUp(TIMING_PROFILES.default);
    await cluster.configure(clusterConfig(address));
    assert.match(await client.runOrFail(["curl", "--silent", "--fail", `http://${address}/`]), /here/);
    client.spawn([process.execPath, join(PROJECT, "dist/lab/programs/busy-loop.js"), String(BUSY_SECONDS)], "ignore");
  });

  async function findActiveNode(): Promise<SystemdNode> {
    return cluster.node(await cluster.waitUntilActive("vip"));
  }

  /** Runs the steps while two clients send requests, with and without keep-alive. */
  async function assertUndisturbed(context: TestContext, steps: () => Promise<void>): Promise<void> {
    const stops = [0, 8].map((keepAlive) =>
      startLoad({
        machine: client,
        host: address,
        port: 80,
        rate: REQUESTS_PER_SECOND,
        keepAlive,
        timeoutMs: TIMEOUT_MS,
      }),
    );
    const stopLoad = () => Promise.all(stops.map((stop) => stop()));
    const results = await steps().then(stopLoad, async (error) => {
      await stopLoad();
      throw error;
    });
    context.diagnostic(JSON.stringify(results));
    assertNoFencing(lab().powerSwitch.history);
    for (const result of results) assert.ok(result.sent > 0 && result.failed === 0, JSON.stringify(results));
  }

  async function upgradeActiveNode(): Promise<void> {
    const node = await findActiveNode();
    const { boots } = node;
    const daemonPid = () => node.sh("systemctl show --value --property=MainPID quorated");
    const oldPid = await daemonPid();
    await node.installPackage();
    await eventually("a new daemon has rejoined", async () => {
      assert.notEqual(await daemonPid(), oldPid);
      assert.equal((await node.state())?.quorate, true);
    });
    assert.equal((await findActiveNode()).name, node.name, "the address has not moved");
    assert.equal(node.boots, boots);
  }

  test("three reboots of the active node", async (context) => {
    await assertUndisturbed(context, async () => {
      for (let round = 0; round < ROUNDS; round++) {
        const node = await findActiveNode();
        await node.reboot();
        await cluster.waitFor(`${node.name} has rejoined`, (model) => isMember(model, node.name));
        assert.notEqual((await findActiveNode()).name, node.name);
      }
    });
  });

  test("three upgrades of the active node", async (context) => {
    await assertUndisturbed(context, async () => {
      for (let round = 0; round < ROUNDS; round++) await upgradeActiveNode();
    });
  });

  test("an upgrade after which the daemon starts slowly", async (context) => {
    const node = await findActiveNode();
    await node.writeFile("/run/systemd/system/quorated.service.d/slow.conf", "[Service]\nExecStartPre=/bin/sleep 3\n");
    await assertUndisturbed(context, upgradeActiveNode);
  });

  test("an update of the HAProxy package, on one node in standby at a time", async (context) => {
    await assertUndisturbed(context, async () => {
      // dpkg replaces the program by renaming a new file over it, and then runs the scripts that dpkg-reconfigure runs.
      for (const node of cluster.nodes)
        await node.sh(`crm --wait node standby ${node.name}
          cp /usr/sbin/haproxy /usr/sbin/haproxy.new; mv /usr/sbin/haproxy.new /usr/sbin/haproxy; dpkg-reconfigure haproxy
          crm --wait node online ${node.name}`);
      for (const node of cluster.nodes) assert.equal((await node.sh("pgrep --count --exact haproxy")).trim(), "2");
      for (const node of cluster.nodes)
        assert.equal(
          (await node.sh('readlink "/proc/$(pgrep --oldest --exact haproxy)/exe"')).trim(),
          "/usr/sbin/haproxy",
        );
    });
  });

  test("a restart of the proxies", async (context) => {
    const active = await findActiveNode();
    await assertUndisturbed(context, async () => void (await active.sh("crm resource restart proxies")));
  });

  test("journalctl -p warning shows a fencing", async () => {
    const dc = cluster.node((await cluster.waitUntilSettled()).state.self);
    const victim = cluster.nodes.find((node) => node !== dc)?.name ?? "";
    await dc.sh("journalctl --rotate --vacuum-time=1us");
    await lab().network.isolate(victim);
    await eventually(`${victim} is fenced`, () => assert.ok(lab().powerSwitch.history.includes(`reboot ${victim}`)));
    await eventually("the fencing is logged as a warning", async () => {
      const warnings = await dc.journalctl("--priority=warning", "--unit=quorated", "--output=cat");
      assert.ok(warnings.split("\n").some((line) => /fenc/i.test(line) && line.includes(victim)));
    });
  });
});
