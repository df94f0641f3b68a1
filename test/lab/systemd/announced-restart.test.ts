// Tags: nightly, timed
/** Upgrades under real systemd, with daemons that start more slowly than the grace period after a crash allows. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import { TIMING_PROFILES } from "../../../src/core/model/timing.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";
import { assertNoFencing } from "../support/safety-assertions.js";

const SLOW_START = "[Service]\nExecStartPre=/bin/sleep 4\n";

await inSystemdLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("upgrades disturb nothing, and a power failure during a restart is fenced", async () => {
    const cluster = await SystemdCluster.boot(lab(), 3);
    await cluster.setUp(TIMING_PROFILES.default);
    const holder = cluster.node("lb1");
    const address = holder.machine.address.replace(/\d+$/, "200");
    await cluster.configure(`
      primitive vip ocf:quorate:vip params ip=${address} meta requires=lease op monitor interval=5s
      location vip-on-lb1 vip 100: lb1
      property daemon-restart-timeout=1h
    `);
    await holder.sh("systemctl is-active resource-agents-deps.target");
    await holder.sh("systemd-run --unit watch -p StandardOutput=file:/run/addresses ip monitor address");
    for (const node of cluster.nodes)
      await node.writeFile("/etc/systemd/system/quorated.service.d/slow.conf", SLOW_START);

    await Promise.all(cluster.nodes.map((node) => node.installPackage()));
    await holder.sh("systemctl restart quorated; crm cluster status");
    await cluster.waitUntilSettled();
    assertNoFencing(lab().powerSwitch.history);
    const changes = await holder.sh("cat /run/addresses");
    assert.ok(changes.includes(address), "the renewals of the address were observed");
    assert.doesNotMatch(changes, /Deleted/);
    assert.match(await holder.sh("systemctl show -P StatusText quorated"), /^(Member|Joining)/);
    assert.match(await cluster.crm("history", "log"), /quorated on lb1 is restarting as announced/);

    const victim = cluster.node("lb3");
    await victim.writeFile("/etc/systemd/system/quorated.service.d/slow.conf", SLOW_START.replace("4", "80"));
    await victim.sh("systemctl daemon-reload; quorated --restart; sleep 3");
    await victim.machine.cutPower();
    await cluster.waitFor("lb3 is fenced", ({ state }) =>
      state.status.fencing.some((each) => each.state === "succeeded"),
    );
    const warnings = await Promise.all(["lb1", "lb2"].map((name) => cluster.node(name).journalctl("-p", "warning")));
    assert.match(warnings.join(""), /lb3.*event=fencing\.succeeded/);
  });
});
