// Tags: full
/** Loading a file leaves alone what commands such as `crm node standby` have set. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { describeOperatingState } from "../../src/core/cib/operating-state.js";
import { openFixture } from "./support/cluster-fixture.js";

const FILE = `primitive a ocf:quorate:Dummy
primitive b ocf:quorate:Dummy
group g b
location prefer a 50: lb1
property stonith-enabled=false`;

const { cluster, runner } = await openFixture(FILE);

const state = () => describeOperatingState(cluster.state.revision.configuration);

async function crm(line: string, file = FILE): Promise<string> {
  writeFileSync(join(runner.folder, "web.crm"), file);
  // Each comment suggests the opposite of what the command does.
  const comment = line.includes("web.crm") ? "by hand" : "crm configure apply web.crm";
  const { exitCode, stdout, stderr } = await runner.run("crm", ["--force", "--comment", comment, ...line.split(" ")]);
  assert.equal(exitCode, 0, stderr);
  cluster.settle();
  return stdout + stderr;
}

test("an unchanged file changes nothing, and names the state that it keeps", async () => {
  for (const line of ["node standby lb2", "resource stop g", "resource ban a lb3", "resource manage a"])
    await crm(line);
  await crm("configure property maintenance-mode=true");
  const expected = [
    "maintenance-mode=true of the cluster",
    "standby=on of lb2",
    "target-role=Stopped of g",
    "the ban of a from lb3",
  ];
  for (const command of ["plan", "apply", "load replace", "load update", "load push"]) {
    assert.match(
      await crm(`configure ${command} web.crm`),
      /keeping .*target-role=Stopped of g.*already up to date|up to date.*keeping/s,
    );
    assert.deepEqual(state(), expected);
  }
  assert.match(await crm("configure save saved.crm"), /saved.crm includes .*standby=on of lb2/);
});

test("a value in the file, or --reset-state, ends the state and says so", async () => {
  assert.match(
    await crm("configure apply web.crm", `${FILE}\nnode lb2 attributes standby=off`),
    /this ends standby=on of lb2\n/,
  );
  assert.match(await crm("configure plan web.crm --reset-state"), /apply web.crm --base \S+ --reset-state/);
  assert.match(await crm("configure apply web.crm --reset-state"), /this ends maintenance-mode=true/);
  assert.deepEqual(state(), []);
});

test("state that a file has set ends when the file no longer names it", async () => {
  await crm("configure apply web.crm", FILE.replace("group g b", "group g b meta target-role=Stopped"));
  await crm("node standby lb3");
  assert.match(await crm("configure apply web.crm"), /this ends target-role=Stopped of g/);
  assert.deepEqual(state(), ["standby=on of lb3"]);
});

test("an earlier start of a member does not override the file's stop of its group", async () => {
  await crm("resource start b");
  await crm("configure apply web.crm", FILE.replace("group g b", "group g b meta target-role=Stopped"));
  assert.doesNotMatch(await crm("configure show b"), /Started/);
});
