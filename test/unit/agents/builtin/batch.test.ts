import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { batched, sharedWithinBatch } from "../../../../src/agents/builtin/batch.js";

test("the requests of one turn share a call", async () => {
  const join = batched((words: readonly string[]) => words.join(" "));
  assert.deepEqual(await Promise.all([join("a"), Promise.resolve("b").then(join)]), ["a b", "a b"]);
  assert.equal(await join("c"), "c");
});

test("a batch that hangs or fails does not affect the next", async () => {
  const run = batched(([word]: readonly string[]) => {
    if (word === "fail") throw new Error("failed");
    return word === "hang" ? new Promise<never>(() => undefined) : word;
  });
  void run("hang");
  await nextTurn();
  await assert.rejects(run("fail"), /failed/);
  assert.equal(await run("pass"), "pass");
});

test("a reading is shared neither after 5 ms nor with a later event", async (context) => {
  let now = 0;
  let readings = 0;
  context.mock.method(performance, "now", () => now);
  const read = sharedWithinBatch(() => ++readings);
  assert.deepEqual([read(), read()], [1, 1]);
  now = 5;
  assert.equal(read(), 2);
  await nextTurn();
  assert.equal(read(), 3);
});
