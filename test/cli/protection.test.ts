// Tags: full
/** What the commands say about protection, and how it follows the cluster's shape. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openFixture } from "./support/cluster-fixture.js";

const { cluster, runner } = await openFixture(`primitive vip ocf:quorate:vip params ip=198.18.0.100 meta requires=lease
primitive gateway ocf:quorate:ping params host_list=198.18.0.21
clone gateways gateway
primitive db ocf:test:Dummy`);

const crm = async (line: string) => (await runner.run("crm", line.split(" "))).stdout;

test("crm status and crm why name the protection, and crm_mon does not", async () => {
  const status = await crm("status");
  assert.match(
    status,
    /\nProtection:\n {2}\* vip: lease\n {2}\* gateway: not needed .*\n {2}\* db: nothing \(there is no/,
  );
  assert.match(await crm("why vip"), /\nProtection of vip: lease\.\n$/);
  assert.doesNotMatch((await runner.run("crm_mon", ["-1"])).stdout, /Protection/);
});

test("a stateless agent runs without a fence device", async () => {
  assert.match(await crm("status"), /Started: \[ lb1 lb2 lb3 \]/);
});

test("a node without a device is named beforehand", async () => {
  await crm("--force configure primitive power stonith:fence_sim params pcmk_host_list=lb1,lb2");
  assert.match(await crm("why db"), /Protection of db: fence device power on lb1 lb2; nothing \(.*\) on lb3\./);
});

test("a node without sbd, and a virtual machine with nothing but SBD, are named beforehand", async () => {
  await crm("--force configure primitive poison stonith:fence_sbd params devices=/dev/sdb pcmk_host_list=lb2,lb3");
  assert.match(await crm("status"), /Fencing: lb3 cannot be fenced \(sbd is not running\)/);
  assert.match((await runner.run("crm", ["fence", "test", "lb3", "--ask-only"])).stderr, /sbd is not running/);

  const sbd = { disks: [{ paths: ["/dev/sdb"] }], hasWatchdog: true };
  for (const node of ["lb2", "lb3"]) cluster.setMachineFacts(node, { virtual: true, sbd });
  assert.match(await crm("status"), /Fencing: never tested .*; lb3 is a virtual machine, which .* while paused/);
  assert.match(await crm("cluster health"), /lb3 is a virtual machine/);
});

test("crm cluster stop is refused if a leased address would end in maintenance", async () => {
  await crm("maintenance on");
  cluster.settle();
  const holder = /vip\s.*Started (\w+)/.exec(await crm("status"))?.[1];
  for (const target of [`${holder}`, "--all"]) {
    const { stdout, exitCode } = await runner.run("crm", ["cluster", "stop", target, "--dry-run"]);
    assert.match(stdout, /vip will stop on \w+, and no node will take over: a leased address ends with its daemon/);
    assert.equal(exitCode, 107);
  }
});

test("the status says why SBD cannot fence a node that has not been seen, and what to do", async () => {
  await crm("maintenance off");
  for (const step of ["crash lb1 lb2 lb3", "boot lb1 lb2", "run for=15s"]) cluster.step(step);
  const status = await crm("status");
  assert.match(status, /lb3 cannot be fenced \(the node is not known to run sbd\)/);
  assert.match(status, /power it off and run `crm node clearstate lb3`/);
});
