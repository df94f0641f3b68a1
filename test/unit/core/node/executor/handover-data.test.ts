import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../../sim/node-core.js";
import { World } from "../../../../../sim/world/world.js";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";

const LARGE = `x${"😀".repeat(500_000)}`;

/** Boots a and b of three nodes, and notes the parts that b receives and the data that each node stores. */
function setUp() {
  const stored: Record<string, string[]> = { a: [], b: [], c: [] };
  const parts: string[] = [];
  const step: typeof productionCore.step = (state, input, now) => {
    const result = productionCore.step(state, input, now);
    const { self } = state.settings;
    if (self === "b" && input.kind === "message" && input.message.kind === "handover-data")
      parts.push(input.message.text);
    for (const effect of result.effects) if (effect.kind === "handover-data") stored[self]?.push(effect.text);
    return result;
  };
  const options = { seed: 1, nodes: ["a", "b", "c"], tokenMs: 1000, quorum: DEFAULT_QUORUM, bootMs: 5000 };
  const world = new World({ ...productionCore, step }, options);
  world.boot("a");
  world.boot("b");
  world.runFor(5000);
  const publish = (text: string, isUrgent = false, resource = "vip") =>
    world.writeHandoverData("a", { resource, text, isUrgent });
  return { world, stored, parts, publish };
}

test("large data travels in small parts with pauses, and is stored when it is complete", () => {
  const { world, stored, parts, publish } = setUp();
  publish(LARGE);
  world.runFor(100);
  assert.ok(parts.length > 0);
  assert.equal(stored.b?.length, 0);
  world.runFor(400);
  assert.deepEqual(stored.b, [LARGE]);
  assert.ok(parts.every((part) => part.length < 70_000 && Buffer.from(part).toString() === part));
});

test("newer data waits for a transfer that has begun, and replaces one that has not", () => {
  const { world, stored, publish } = setUp();
  for (const text of [LARGE, "second", "third"]) publish(text);
  world.runFor(1000);
  assert.deepEqual(stored.b, [LARGE, "third"]);
});

test("urgent data ends the transfer of its resource, and overtakes that of another", () => {
  const { world, stored, publish } = setUp();
  publish(LARGE);
  publish("offer", true);
  publish(LARGE, false, "other");
  world.runFor(100);
  publish("final", true);
  world.runFor(1000);
  assert.deepEqual(stored.b, ["offer", "final", LARGE]);
});

test("a node that joins gets data that has not changed", () => {
  const { world, stored, publish } = setUp();
  publish(LARGE);
  world.runFor(1000);
  world.boot("c");
  world.runFor(5000);
  assert.deepEqual(stored.c, [LARGE]);
});
