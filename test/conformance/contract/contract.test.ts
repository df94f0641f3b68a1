/** Everything that operators know from other tools is typed, and does what the contract says or says what does it here. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readContract } from "./contract.js";
import { computeCoverage } from "./coverage.js";
import { SCENARIOS } from "./scenario-files.js";
import { type LineResult, runScenario } from "./scenario-runner.js";

const results: LineResult[] = [];

for (const scenario of SCENARIOS) {
  test(`what operators type: ${scenario}`, async () => {
    const lines = await runScenario(scenario);
    results.push(...lines);
    const mismatch = lines.flatMap(({ text, mismatch, result }) => (mismatch ? [{ text, mismatch, result }] : []));
    assert.deepEqual(mismatch, []);
  });
}

const contract = readContract();

test("no word of the contract is left out", {
  skip: contract ? false : "the contract is not beside the checkout",
}, () => {
  const missing = computeCoverage(contract ?? [], results).filter(({ verdict }) => verdict === "missing");
  assert.deepEqual(missing, []);
});
