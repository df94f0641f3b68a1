import assert from "node:assert/strict";
import { test } from "node:test";
import { readOrder, turnsLeft } from "../../../../../lab/bench/peers/order.js";

test("a word stands for all that begins with it and a dash", () => {
  const { letters, contenders } = readOrder(["--only", "A,C", "--stacks", "keepalived,quorate-tuned"]);
  assert.deepEqual([...letters].sort(), ["A", "A-DC", "C"]);
  assert.deepEqual(
    contenders.map(({ name }) => name),
    ["quorate-tuned", "keepalived-default", "keepalived-tuned", "keepalived-limit"],
  );
});

test("what is unknown is named", () => {
  assert.throws(() => readOrder(["--only", "A,Z"]), /--only A,Z: there is no Z/);
  assert.throws(() => readOrder(["--stacks", "heartbeat"]), /there is no heartbeat/);
  assert.throws(() => readOrder(["--runs", "0"]), /--runs 0/);
});

test("what was played before is not played again", () => {
  const order = readOrder(["--only", "C,A", "--stacks", "quorate-tuned,keepalived-tuned", "--runs", "2"]);
  const before = [
    { contender: "quorate-tuned", run: 1, scenario: "C" },
    { contender: "keepalived-tuned", run: 1, scenario: "C" },
    { contender: "keepalived-tuned", run: 1, scenario: "A" },
  ].map((each) => ({ ...each, load: 0, figures: {} }));
  assert.deepEqual(
    turnsLeft(order, before).map(({ run, contender, left }) => `${run} ${contender.name} ${left.join()}`),
    ["1 quorate-tuned A,A-DC", "2 quorate-tuned C,A,A-DC", "2 keepalived-tuned C,A"],
  );
});

test("the long rest is played only when it is named", () => {
  assert.ok(!readOrder([]).letters.includes("I"));
  assert.deepEqual(readOrder(["--only", "I"]).letters, ["I"]);
});
