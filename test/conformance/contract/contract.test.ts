/** Everything that operators know from other tools is typed, and does what the contract says or says what does it here. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readContract } from "./contract.js";
import { judge } from "./coverage.js";
import { STORIES } from "./scenario-files.js";
import { type Answered, play } from "./scenario-runner.js";

const answered: Answered[] = [];

for (const story of STORIES) {
  test(`what operators type: ${story}`, async () => {
    const lines = await play(story);
    answered.push(...lines);
    const wrong = lines.flatMap(({ text, wrong, result }) => (wrong ? [{ text, wrong, result }] : []));
    assert.deepEqual(wrong, []);
  });
}

const promises = readContract();

test("no word of the contract is left out", {
  skip: promises ? false : "the contract is not beside the checkout",
}, () => {
  const missing = judge(promises ?? [], answered).filter(({ verdict }) => verdict === "missing");
  assert.deepEqual(missing, []);
});
