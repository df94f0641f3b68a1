// Tags: full
/** A command whose question is declined sends no change to the daemon. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { openFixture } from "./support/cluster-fixture.js";

const CONFIGURATION = `primitive power stonith:fence_sim
primitive db ocf:test:Dummy
primitive app ocf:test:Dummy
rsc_ticket db-at-site manual: db
property stonith-timeout=5s
op_defaults timeout=2s`;

const DIRECTORY = mkdtempSync(join(tmpdir(), "quorate-confirmations-"));
const WITHOUT_RESOURCES = join(DIRECTORY, "no-resources.crm");

/** The crash tests that act on the local machine are left out, because a fault in them would harm that machine. */
const QUESTIONS: readonly (readonly [command: string, question: RegExp])[] = [
  ["node clearstate lb2", /confirm that lb2 is off/],
  ["node fence lb2", /want to fence lb2/],
  ["node delete lb3", /remove lb3 from the cluster/],
  ["cluster remove lb3", /remove lb3 from the cluster/],
  ["cluster quorum cancel-wait", /all missing nodes are powered off/],
  ["cluster drill", /to each standby and back/],
  ["cluster crash_test --fence-node lb2", /want to fence lb2/],
  ["fence test lb2", /want to fence lb2/],
  ["configure erase", /delete all resources, constraints and options/],
  [`configure load replace ${WITHOUT_RESOURCES}`, /delete all resources/],
  ["site ticket grant manual", /Grant ticket manual/],
  ["site ticket revoke manual", /Revoke ticket manual/],
  ["site ticket remove automatic", /Remove ticket automatic/],
];

const QUERIES = ["get-state", "get-activity", "query-device", "check-readiness"];

const crm = (line: string) => runner.run("crm", line.split(" "));

const { cluster, runner } = await openFixture(CONFIGURATION);

before(async () => {
  writeFileSync(WITHOUT_RESOURCES, "property stonith-timeout=5s\n");
  for (const line of [
    "cluster etcd set --endpoints https://etcd1:2379",
    "site ticket grant manual",
    "site ticket add automatic",
  ]) {
    const { exitCode, stderr } = await crm(`--yes ${line}`);
    assert.equal(exitCode, 0, stderr);
  }
  cluster.runFor(60_000);
});
after(() => rmSync(DIRECTORY, { recursive: true }));

for (const [command, question] of QUESTIONS) {
  test(`crm ${command.replace(DIRECTORY, "")} changes nothing if its question is declined`, async () => {
    const earlier = cluster.requests.length;
    // Without a terminal the command quotes its question, which shows that it gets that far.
    assert.match((await crm(command)).stderr, question);
    const declined = await crm(`--no ${command}`);
    const changes = cluster.requests.slice(earlier).filter(({ kind }) => !QUERIES.includes(kind));
    assert.deepEqual(changes, []);
    assert.equal(declined.exitCode, 1, declined.stderr);
  });
}
