// Tags: full
/**
 * The calls with which the Ansible role `ha_cluster` configures a running cluster through its crmsh back end. It builds
 * the configuration in a shadow CIB, and applies the difference as a patch.
 */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { openFixture } from "./support/cluster-fixture.js";

/** The role deletes each object that exists, and then defines it. */
const OBJECTS: readonly (readonly [id: string, definition: string])[] = [
  ["defaults", "rsc_defaults defaults: resource-stickiness=100"],
  ["timeouts", "op_defaults timeouts: timeout=30s"],
  ["power", "primitive power stonith:fence_lab params switch=/run/power"],
  ["a", "primitive a ocf:quorate:Dummy meta priority=1 op monitor interval=10s op start timeout=20s"],
  ["b", "primitive b ocf:quorate:Dummy"],
  ["db", "primitive db ocf:quorate:Stateful"],
  ["web", "group web a b"],
  ["cln_db", "clone cln_db db meta promotable=true"],
  ["fencing_topology", "fencing_topology lb1: power lb2: power"],
  ["loc_web", "location loc_web web rule 20: \\#uname eq lb2"],
  ["loc_db", "location loc_db cln_db role=Promoted rule inf: \\#uname eq lb2"],
  ["loc_w", "location loc_w /^w/ rule -inf: \\#uname eq lb3"],
  ["col_web", "colocation col_web inf: web cln_db:Promoted"],
  ["ord_web", "order ord_web Mandatory: cln_db:promote web:start"],
];

const { cluster, runner } = await openFixture("property stonith-enabled=false");

function run(line: string) {
  const [tool = "", ...argv] = line.split(" ");
  return runner.run(tool, argv);
}

async function output(line: string): Promise<string> {
  const { exitCode, stdout, stderr } = await run(line);
  assert.equal(exitCode, 0, `${line}: ${stderr}`);
  return stdout;
}

async function play(): Promise<void> {
  await output("crm --force configure property maintenance-mode=true");
  assert.match(await output("crm status"), /Resource management is DISABLED/);
  writeFileSync(join(runner.folder, "original.xml"), await output("cibadmin --query"));
  await output("crm configure cib new role --force");
  await output("crm -c role configure property stonith-enabled=false");
  for (const [id, definition] of OBJECTS) {
    if ((await run(`crm -c role configure show ${id}`)).exitCode === 0)
      await output(`crm --force -c role configure delete ${id}`);
    await output(`crm -c role configure ${definition}`);
  }
  await output("crm -c role configure property stonith-enabled=true");
  await output("crm --cib role configure verify");
  const diff = await run("crm_diff --no-version --original original.xml --new .cib/shadow.role");
  assert.ok(diff.exitCode === 0 || diff.exitCode === 1, diff.stderr);
  writeFileSync(join(runner.folder, "patch.xml"), diff.stdout);
  if (diff.exitCode === 1) await output("cibadmin --verbose --patch --xml-file patch.xml");
  await output("crm --force configure property maintenance-mode=false");
  cluster.settle();
}

test("the role configures the cluster, and a second run changes nothing", async () => {
  await play();
  const configuration = await output("crm configure show");
  assert.match(await output("crm resource locate web"), /lb2/);
  await play();
  assert.equal(await output("crm configure show"), configuration);
  assert.match(await output("crm resource locate web"), /lb2/);
});

test("a patch that edits the status is still refused", async () => {
  writeFileSync(
    join(runner.folder, "status.xml"),
    `<diff format="2"><change operation="delete" path="/cib/status/node_state[@id='2']"/></diff>`,
  );
  assert.match((await run("cibadmin --patch --xml-file status.xml")).stderr, /changing the status section/);
});

test("the levels that crmsh offers below configure work there", async () => {
  assert.equal(await output("crm configure ra classes"), await output("crm ra classes"));
  assert.equal(await output("crm configure cibstatus origin"), await output("crm cibstatus origin"));
});
