/** Runs the metadata parser and the executor on the OCF agents from Debian's packages. */
import assert from "node:assert/strict";
import { before, test } from "node:test";
import { overlaySystemDirectories } from "../../../lab/namespaces/system-overlay.js";
import { readAgentMetadata } from "../../../src/agents/metadata-run.js";
import { formatAgent } from "../../../src/core/cib/configuration.js";
import { checkAgent, formatResult, privateExecutor, thirdPartyAgents } from "../../conformance/ocf/survey.js";
import { inLab } from "../support/in-lab.js";
import { singleUserSkipReason } from "./server-fixtures.js";

const EXPECTED_RESULTS: Readonly<Record<string, RegExp>> = {
  "ocf:heartbeat:Dummy": /^0 ok$/,
  "ocf:heartbeat:IPaddr2": /^0 ok$/,
  "ocf:heartbeat:Raid1": /^6 not configured: Please set OCF_RESKEY_raidconf/,
  "ocf:heartbeat:Route": /^0 ok$/,
  "ocf:heartbeat:clvm": /^5 not installed: .*sbin\/clvmd/,
  "ocf:heartbeat:sybaseASE": /^2 invalid parameter: sybaseASE: Unable to detect 'sybase_home'/,
  "ocf:pacemaker:HealthCPU": /^0 ok$/,
  "ocf:pacemaker:ping": /^0 ok$/,
};

await inLab(import.meta.url, () => {
  const agents = thirdPartyAgents();
  const skip = agents.length === 0 ? "no agents of other packages are installed" : singleUserSkipReason();
  before(() => (skip ? undefined : overlaySystemDirectories()));

  test("the metadata of every installed agent can be parsed", { skip }, async () => {
    const unreadable: string[] = [];
    for (const agent of agents) {
      const result = await readAgentMetadata(agent);
      if (result.kind !== "metadata") unreadable.push(`${formatAgent(agent)}: ${JSON.stringify(result)}`);
    }
    assert.deepEqual(unreadable, []);
  });

  test("validate-all results include the exit reason", { skip }, async () => {
    const executor = privateExecutor();
    for (const agent of agents) {
      const expected = EXPECTED_RESULTS[formatAgent(agent)];
      if (expected) assert.match(formatResult((await checkAgent(agent, executor)).result), expected);
    }
    executor.close();
  });
});
