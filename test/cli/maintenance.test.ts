// Tags: full
/** What the commands leave behind and say when maintenance begins and ends, and the exit code of `--wait`. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { openFixture } from "./support/cluster-fixture.js";

const FILE = `primitive db ocf:quorate:Dummy op monitor interval=1s
primitive app ocf:quorate:Dummy
group stack db app meta resource-stickiness=100
location first stack 10: lb1
property stonith-enabled=false`;

const { cluster, runner, crm } = await openFixture(`${FILE}\nprimitive web ocf:quorate:Dummy\nclone webs web`);

test("the end of maintenance removes the setting", async () => {
  const original = await crm("configure show");
  for (const line of ["maintenance on", "resource maintenance db", "resource unmanage webs"]) await crm(line);
  for (const line of ["maintenance off", "resource maintenance db off", "resource manage webs"]) await crm(line);
  assert.equal(await crm("configure show"), original);
});

test("a member stays in its group's maintenance, but a default is overridden", async () => {
  await crm("resource maintenance stack on");
  assert.match(await crm("resource maintenance db off"), /db stays unmanaged: stack is in maintenance/);
  await crm("resource maintenance stack off");
  await crm("configure rsc_defaults is-managed=false");
  await crm("resource manage stack");
  assert.match(await crm("configure show stack"), /is-managed=true/);
  await crm("configure rsc_defaults is-managed=");
});

test("a deletion in maintenance announces the later stop", async () => {
  writeFileSync(join(runner.folder, "web.crm"), FILE);
  assert.doesNotMatch(await crm("configure plan web.crm"), /multiple-active/);
  await crm("maintenance on");
  for (const command of ["plan --prune", "apply --prune --yes"])
    assert.match(await crm(`configure ${command} web.crm`), /web will stop on lb1, lb2, lb3 when maintenance ends/);
  await crm("--wait maintenance off");
});

test("--wait fails if maintenance prevents what was asked for", async () => {
  await crm("maintenance on");
  assert.match(await crm("--wait resource stop app", 1), /app is still active on lb1/);
  assert.match(await crm("--wait node standby lb1", 1), /db is still active on lb1/);
  for (const line of ["resource start app", "node online lb1", "maintenance off"]) await crm(line);
});

test("--wait fails if a resource does not arrive or start", async () => {
  cluster.step("op-fail db start rc=1 on lb2 times=1");
  assert.match(await crm("--wait resource move stack lb2", 1), /db is not running on lb2/);
  await crm("--wait resource move stack lb3");
  await crm("--yes configure location nowhere stack rule -inf: defined #uname");
  assert.match(await crm("--wait resource start stack", 1), /db is not running;/);
});
