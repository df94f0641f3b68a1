// Tags: full
/** Commands that set one option translate legacy names and warn of typos, like a loaded file. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Configuration } from "../../src/core/cib/configuration.js";
import { effectiveValues } from "../../src/core/cib/options/attribute-sets.js";
import { type CannedDaemon, cannedDaemon, doneResponse } from "./support/canned-daemon.js";
import { runTool } from "./support/run-tool.js";
import { WEB_CLUSTER } from "./support/web-cluster.js";

let daemon: CannedDaemon;
const written: Configuration[] = [];

before(async () => {
  daemon = await cannedDaemon(WEB_CLUSTER, (request) => {
    if (request.kind === "replace-configuration") written.push(request.configuration);
    return doneResponse("");
  });
});

after(() => daemon.close());

async function run(line: string) {
  const [tool = "", ...argv] = line.split(" ");
  const result = await runTool(tool, argv, daemon.socket);
  assert.equal(result.exitCode, 0, result.stderr);
  return result;
}

test("a likely typo is accepted with a warning", async () => {
  const { stderr } = await run("crm_resource -r vip --meta -p target-rol -v Stopped");
  assert.match(stderr, /^WARNING: unknown meta attribute "target-rol": .* \(did you mean "target-role"\?\)$/m);
  assert.equal((await run("crm resource meta vip set owner ops")).stderr, "");
});

test("single edits are translated", async () => {
  for (const line of [
    "crm_attribute -n default-resource-stickiness -v 77",
    "crm configure property stonith-action=poweroff",
    "crm resource meta vip set resource_stickiness 5",
  ])
    assert.match((await run(line)).stderr, /^WARNING: .* was translated to /m, line);
  assert.equal((await run("crm resource meta vip show resource_stickiness")).stdout, "10\n");
  const [moved, respelled, renamed] = written;
  assert.equal(effectiveValues(moved?.rscDefaults)["resource-stickiness"], "77");
  assert.equal(effectiveValues(respelled?.properties)["stonith-action"], "off");
  assert.match(JSON.stringify(renamed), /"resource-stickiness":"5"/);
  assert.doesNotMatch(JSON.stringify(written), /default-resource|resource_stickiness|poweroff/);
});
