/** Every supported cluster of the scheduler corpus converges. Skipped if the corpus is not installed (suite.ts). */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readSimulateOptions } from "../../src/cli/operations/simulation/options.js";
import { chooseTime } from "../../src/cli/operations/simulation/simulation.js";
import { readSource } from "../../src/cli/operations/simulation/source.js";
import { assertConverges } from "../unit/core/resources/scheduler/convergence.js";
import { inputPath, isSupported, SUITE, skipWithoutSuite, suiteCases } from "./suite.js";

const cases = suiteCases()?.filter(isSupported);
if (!cases) test("scheduler suite", { skip: skipWithoutSuite }, () => assert.fail(`no cases.json in ${SUITE}`));

for (const { name, args } of cases ?? []) {
  test(name, async () => {
    const options = readSimulateOptions(["-x", inputPath(name), ...args]);
    const { input, document } = await readSource(options.source, false);
    const { now = input.now } = chooseTime(options.time, document?.executionDate);
    assertConverges({ ...input, now });
  });
}
