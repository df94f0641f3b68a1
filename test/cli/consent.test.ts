/** A script needs --yes to leave a running service nowhere, unless its command asks for just that. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { openFixture } from "./support/cluster-fixture.js";

const { crm, run } = await openFixture(`primitive power stonith:fence_sim
primitive fs ocf:test:Dummy
primitive app ocf:test:Dummy
group site fs app
primitive db ocf:test:Stateful
clone dbs db meta promotable=true
location only-two dbs role=Promoted -inf: lb3
location not-closed site rule -inf: room eq closed
node lb1 attributes standby=on
node lb3 attributes standby=on`);

test("a command that takes a service down unawares is refused", async () => {
  const lines = [
    "node standby lb2",
    "node standby lb2 reboot",
    "node attribute lb2 set standby on",
    "resource ban site lb2",
    "configure location nowhere dbs role=Promoted -inf: lb2",
  ];
  for (const line of lines)
    assert.match(await crm(line, ExitCode.unsafe), /no node will take over.*run the command again with --yes/s, line);
  assert.match(await crm("node standby lb2 --dry-run"), /needs a confirmation, or --yes/);
});

test("a command that asks for the outage needs no consent", async () => {
  const lines = [
    "resource stop fs",
    "resource demote dbs",
    "resource meta fs set target-role Stopped",
    "node standby --all",
    "cluster stop --all",
    "configure property stop-all-resources=true",
  ];
  for (const line of lines) {
    const output = await crm(`${line} --dry-run`);
    assert.match(output, /no node will take over/, line);
    assert.doesNotMatch(output, /--yes/, line);
  }
});

test("a tool predicts the change of an attribute that a rule reads", async () => {
  assert.match(await run("crm_attribute -N lb2 -n room -v closed"), /no node will take over/);
  await run("crm_attribute -N lb2 -n room -D");
  assert.equal(await run("crm_attribute -N lb2 -n colour -v closed"), "");
});

test("crm asks before it changes an attribute that a rule reads, and only then", async () => {
  assert.match(await crm("node attribute lb2 set room closed", ExitCode.unsafe), /no node will take over/);
  assert.equal(await crm("node attribute lb2 set colour open"), "");
});

test("Pacemaker's tools only warn", async () => {
  assert.match(await run("crm_standby -N lb2 -v on"), /no node will take over/);
});
