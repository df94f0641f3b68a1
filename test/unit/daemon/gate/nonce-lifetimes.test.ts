import assert from "node:assert/strict";
import { test } from "node:test";
import { NonceLifetimes } from "../../../../src/daemon/gate/nonce-lifetimes.js";

function after(...delaysMs: number[]): NonceLifetimes {
  const lifetimes = new NonceLifetimes();
  for (const delayMs of delaysMs) lifetimes.record(delayMs);
  return lifetimes;
}

test("a fast machine has a short nonce, which grows with each attempt", () => {
  assert.equal(after(2, 3).choose(0, 1000), 12);
  assert.equal(after(2, 3).choose(4, 1000), 160);
});

test("after repeated slow updates, the first attempt allows for the same delay", () => {
  assert.equal(after(900, 2, 2).choose(0, 1000), 12, "a single pause changes nothing");
  assert.ok(after(40, 2, 40, 2).choose(0, 1000) > 40);
});

test("the nonce stays shorter than a heartbeat interval", () => {
  assert.equal(after(3000, 3000).choose(0, 1000), 80);
  assert.equal(after(3000, 3000).choose(0, 120), 12);
});

test("the nonce is short again once the updates are fast", () => {
  assert.equal(after(100, 100, ...Array<number>(16).fill(2)).choose(0, 1000), 12);
});
