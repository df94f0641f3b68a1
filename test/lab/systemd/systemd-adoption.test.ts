// Tags: nightly
/** The cluster leaves a proxy's unit as it has found it. HAProxy's is enabled on both nodes, but runs only on lb1. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { isMember } from "../../../lab/cluster/running-cluster.js";
import { startLoad } from "../../../lab/measure/load.js";
import { SITE_ADDRESS } from "../../../lab/services/site.js";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";

const HAPROXY_CONFIG = `global
  stats socket /run/haproxy.sock level admin
defaults
  mode http
  option idle-close-on-response
  timeout connect 5s
  timeout server 30s
  timeout client 30s
frontend site
  bind :80
  http-request return status 200 content-type text/plain string here
backend app
  server one 198.18.0.98:80
  server two 198.18.0.99:80
`;
const SET_UP = `setup load-balancer --vip ${SITE_ADDRESS} --proxy haproxy --prefer lb1`;
const LEFTOVERS = `find /run/systemd/system /run/quorate/agents/ /run/resource-agents /var/lib/quorate/agents \
  -name 'haproxy*' -o -name 'nginx*' 2>/dev/null || true`;

function defineTests(): void {
  const lab = openLabForFile();
  let cluster: SystemdCluster;
  const onFirst = (script: string) => cluster.node("lb1").sh(script);
  const onBoth = (script: string) => Promise.all(cluster.nodes.map(async (node) => (await node.sh(script)).trim()));
  const crm = (line: string) => onFirst(`crm --yes --wait ${line} 2>&1`);
  const mainPid = () => onFirst("systemctl show --value --property=MainPID haproxy");
  const running = (unit: string) => onBoth(`systemctl --quiet is-active ${unit} && echo yes || echo no`);

  const expectAsFound = () =>
    eventually("the units are as they were found", async () => {
      assert.deepEqual(await running("haproxy"), ["yes", "no"]);
      assert.deepEqual(await onBoth("systemctl is-enabled haproxy"), ["enabled", "enabled"]);
      assert.deepEqual(await onBoth(LEFTOVERS), ["", ""]);
    });

  test("a set-up and its removal keep the process, but not the states of `crm backend`", async () => {
    cluster = await SystemdCluster.boot(lab(), 2);
    for (const node of cluster.nodes) await node.writeFile("/etc/haproxy/haproxy.cfg", HAPROXY_CONFIG);
    await cluster.node("lb2").sh("systemctl stop haproxy");
    await cluster.form();
    const pid = await mainPid();
    assert.match(
      await crm(SET_UP),
      /lb1, the cluster adopts haproxy.service.*lb2, the cluster starts haproxy.service/s,
    );
    await crm("backend disable app/one --force");
    const servers = () => onFirst("echo 'show stat' | socat - /run/haproxy.sock");
    assert.match(await servers(), /MAINT/);
    assert.match(await crm("setup remove lb"), /lb-proxy will be deleted: it keeps running/);
    await expectAsFound();
    assert.equal(await mainPid(), pid);
    assert.doesNotMatch(await servers(), /MAINT/);
  });

  test("the undo of a failed set-up keeps the process", async () => {
    const pid = await mainPid();
    const failed = await cluster.node("lb1").sh(`! crm --yes ${SET_UP} --check tcp://127.0.0.1:9 2>&1`);
    assert.match(failed, /undone|undid|restored/);
    await expectAsFound();
    assert.equal(await mainPid(), pid);
  });

  test("neither a reboot nor standby changes how a unit was found", async () => {
    await crm(SET_UP);
    await cluster.node("lb2").reboot();
    await cluster.waitFor("lb2 has rejoined", (model) => isMember(model, "lb2"));
    await cluster.waitUntilSettled();
    await crm("node standby lb1");
    assert.deepEqual(await running("haproxy"), ["no", "yes"]);
    await crm("setup remove lb");
    await expectAsFound();
    await crm("node online lb1");
  });

  test("another proxy stops the old one until the set-up is removed", async () => {
    await crm(SET_UP);
    assert.match(await crm("setup load-balancer --proxy nginx"), /haproxy.service is stopped but stays enabled/);
    assert.deepEqual(await running("haproxy"), ["no", "no"]);
    assert.deepEqual(await running("nginx"), ["yes", "yes"]);
    await crm("setup remove lb");
    await expectAsFound();
  });

  test("a deletion with `crm configure` cleans up after a failed start", async () => {
    const second = cluster.node("lb2");
    const dropIn = "/etc/systemd/system/haproxy.service.d/fail.conf";
    await second.writeFile(dropIn, "[Service]\nExecStartPre=/bin/false\n");
    await second.sh("systemctl daemon-reload");
    const pid = await mainPid();
    await onFirst("printf 'primitive edge ocf:quorate:haproxy\\nclone edges edge\\n' >/tmp/edge.crm");
    await assert.rejects(crm("--force configure load update /tmp/edge.crm"), /edge is not running on lb2/);
    await crm("--force configure delete edges edge");
    await expectAsFound();
    assert.equal(await mainPid(), pid);
    await second.sh(`rm ${dropIn}; systemctl daemon-reload`);
  });

  test("a purge keeps the process, and fails no request", async () => {
    await crm(SET_UP);
    const pid = await mainPid();
    const machine = await lab().startClient("client");
    const stop = startLoad({ machine, host: SITE_ADDRESS, port: 80, rate: 20, keepAlive: 4, timeoutMs: 30_000 });
    await eventually("a client is connected", async () => assert.notEqual(await onFirst("ss -Htn sport = :80"), ""));
    const output = await onFirst("dpkg --purge quorate");
    const result = await stop();
    assert.match(output, /haproxy.service keeps running/);
    assert.ok(result.sent > 0 && result.failed === 0, JSON.stringify(result));
    await cluster.node("lb2").sh("dpkg --purge quorate");
    await expectAsFound();
    assert.equal(await mainPid(), pid);
  });

  test("a removal of the package starts a unit that the cluster has stopped", async () => {
    await cluster.node("lb1").installPackage();
    await onFirst("crm cluster init --yes --name lab --interface eth0");
    await crm(SET_UP);
    await crm("resource stop lb-proxies");
    assert.deepEqual(await running("haproxy"), ["no", "no"]);
    await onFirst("dpkg --remove quorate");
    await expectAsFound();
  });
}

await inSystemdLab(import.meta.url, defineTests, { image: "services" });
