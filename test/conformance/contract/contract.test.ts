// Tags: nightly
/** Every command and option in the CLI contract either works as specified or is refused with an alternative. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readContract } from "./contract.js";
import { computeCoverage } from "./coverage.js";
import { SCENARIOS } from "./scenario-files.js";
import { type LineResult, runScenario } from "./scenario-runner.js";

const results: LineResult[] = [];

for (const scenario of SCENARIOS) {
  test(`CLI contract scenario: ${scenario}`, async () => {
    const lines = await runScenario(scenario);
    results.push(...lines);
    const mismatch = lines.flatMap(({ text, mismatch, result }) => (mismatch ? [{ text, mismatch, result }] : []));
    assert.deepEqual(mismatch, []);
  });
}

const contract = readContract();

test("the scenarios cover every command and option of the contract", {
  skip: !contract && "optional: set QUORATE_CONTRACT to a copy of the list of required commands; see CONTRIBUTING.md",
}, () => {
  const missing = computeCoverage(contract ?? [], results).filter(({ verdict }) => verdict === "missing");
  assert.deepEqual(missing, []);
});
