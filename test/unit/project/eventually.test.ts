import assert from "node:assert/strict";
import { test } from "node:test";
import { assertSafety } from "../../../lab/common/safety.js";
import { eventually } from "../../lab/support/eventually.js";
import { expectViolations } from "../../lab/support/expected-violations.js";

test("a block is repeated until its assertions pass, and returns what it saw", async () => {
  let attempts = 0;
  const seen = await eventually("the third attempt", async () => {
    assert.equal(++attempts, 3);
    return attempts;
  });
  assert.equal(seen, 3);
});

test("a timeout shows the last failure", async () => {
  let attempts = 0;
  const waiting = eventually("a miracle", () => assert.fail(`attempt ${++attempts}.`), 30);
  await assert.rejects(
    waiting,
    ({ message }: Error) => message.includes("a miracle") && message.includes(`attempt ${attempts}.`),
  );
});

test("a condition that is returned instead of asserted is refused", async () => {
  await assert.rejects(
    eventually("a move", () => false),
    /assert the condition/,
  );
});

test("a block that hangs times out", async () => {
  await assert.rejects(
    eventually("a reply", () => new Promise(() => undefined), 10),
    /hung .* a reply/,
  );
});

test("assertSafety refuses a block whose failure it would miss", () => {
  expectViolations();
  for (const block of [() => false, async () => undefined]) assert.throws(() => assertSafety("it holds", block));
});

test("a violation of safety ends the wait", async () => {
  const readViolations = expectViolations();
  let holders = 2;
  const waiting = eventually("a move", () => assertSafety("there is one holder", () => assert.equal(holders--, 1)));
  await assert.rejects(waiting, /it is not true that there is one holder/);
  assert.match(readViolations(), /there is one holder/);
});
