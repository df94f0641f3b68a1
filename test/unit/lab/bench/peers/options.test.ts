import assert from "node:assert/strict";
import { test } from "node:test";
import { parseOptions, remainingBatches } from "../../../../../lab/bench/peers/options.js";

test("a name also selects all names that extend it after a dash", () => {
  const { letters, contenders } = parseOptions(["--only", "A,C", "--stacks", "keepalived,quorate-tuned"]);
  assert.deepEqual([...letters].sort(), ["A", "A-DC", "C"]);
  assert.deepEqual(
    contenders.map(({ name }) => name),
    [
      "quorate-tuned",
      "keepalived-default",
      "keepalived-tuned",
      "keepalived-limit",
      "keepalived-pair-default",
      "keepalived-pair-tuned",
    ],
  );
});

test("invalid values are rejected by name", () => {
  assert.throws(() => parseOptions(["--only", "A,Z"]), /--only .*Unknown name "Z"/);
  assert.throws(() => parseOptions(["--stacks", "heartbeat"]), /Unknown name "heartbeat"/);
  assert.throws(() => parseOptions(["--runs", "0"]), /--runs .*'0' is invalid/);
});

test("completed scenarios are not run again", () => {
  const options = parseOptions(["--only", "C,A", "--stacks", "quorate-tuned,keepalived-tuned", "--runs", "2"]);
  const previousResults = [
    { contender: "quorate-tuned", run: 1, scenario: "C" },
    { contender: "keepalived-tuned", run: 1, scenario: "C" },
    { contender: "keepalived-tuned", run: 1, scenario: "A" },
  ].map((each) => ({ ...each, load: 0, metrics: {} }));
  assert.deepEqual(
    remainingBatches(options, previousResults).map(
      ({ run, contender, pendingScenarios }) => `${run} ${contender.name} ${pendingScenarios.join()}`,
    ),
    ["1 quorate-tuned A,A-DC", "2 quorate-tuned C,A,A-DC", "2 keepalived-tuned C,A"],
  );
});

test("the long idle scenario runs only on request", () => {
  assert.ok(!parseOptions([]).letters.includes("I"));
  assert.deepEqual(parseOptions(["--only", "I"]).letters, ["I"]);
});

test("the quick mode cuts the power five times per stack, and runs each other fault once", () => {
  const batches = remainingBatches(parseOptions(["--quick"]), []);
  const lettersOf = (name: string) =>
    batches.flatMap(({ contender, pendingScenarios }) => (contender.name === name ? pendingScenarios : [])).sort();
  const powerCuts = ["A", "A", "A", "A", "A"];
  assert.deepEqual(lettersOf("keepalived-default"), powerCuts);
  assert.deepEqual(lettersOf("quorate-witness-fast"), [
    ...powerCuts,
    "A-DC",
    "D-SILENT",
    "E",
    "J",
    "J-DC",
    "J-WITNESS",
  ]);
  assert.ok(!lettersOf("quorate-lease-fast").includes("J-WITNESS"));
});
