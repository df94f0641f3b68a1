// Tags: nightly, long
/** Runs Debian's agents on a real cluster: start, recovery from a fault, failover and stop. */
import assert from "node:assert/strict";
import { defaultMaxListeners, setMaxListeners } from "node:events";
import { type TestContext, test } from "node:test";
import { overlaySystemDirectories } from "../../../lab/namespaces/system-overlay.js";
import { thirdPartyAgents } from "../../conformance/ocf/survey.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { SCENARIOS } from "./life-cycle/all-scenarios.js";
import { ScenarioRunner } from "./life-cycle/runner.js";
import type { AgentScenario } from "./life-cycle/scenario.js";
import { singleUserSkipReason } from "./server-fixtures.js";

// The scenarios run at once, and Node.js adds a listener for each to the signal of the hook that they share.
setMaxListeners(defaultMaxListeners + SCENARIOS.length);

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });
  const skip = thirdPartyAgents().length === 0 ? "no agents of other packages are installed" : singleUserSkipReason();

  test("agents of Debian's packages", { skip, concurrency: true }, async (context: TestContext) => {
    const fastScenarios = SCENARIOS.filter(({ slow }) => !slow);
    const runnable = fastScenarios.filter(({ skipReason }) => skipReason === false);
    const testEachScenario = (title: string, body: (scenario: AgentScenario) => Promise<void>) =>
      Promise.all(runnable.map((scenario) => context.test(`${scenario.agent} ${title}`, () => body(scenario))));
    for (const { agent, skipReason } of fastScenarios)
      if (skipReason) void context.test(agent, { skip: skipReason }, () => undefined);

    await overlaySystemDirectories();
    const runner = await ScenarioRunner.start(lab(), runnable);
    await testEachScenario("starts, and recovers from an injected fault", async (scenario) => {
      await runner.waitUntilWorking(scenario);
      await runner.breakAndRecover(scenario);
    });
    await runner.failBusiestNode();
    await testEachScenario("survives a node failure", async (scenario) => {
      await runner.waitUntilWorking(scenario);
    });
    await runner.stopEverything();
    await testEachScenario("stops cleanly", async (scenario) => {
      assert.deepEqual(await runner.nodesStillServing(scenario), []);
    });
    assert.deepEqual(runner.cluster.unexpectedExits, []);
  });
});
