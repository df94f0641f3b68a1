/** Scheduling reasons stay readable across versions. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { DecodeError } from "../../../../src/wire/codec.js";
import { reason } from "../../../../src/wire/codecs/reason.js";

test("a reason is written in the form that earlier versions display verbatim", () => {
  assert.deepEqual(reason.toWire("lb1 is offline"), { requested: { what: "lb1 is offline" } });
});

test("structured reasons of earlier versions are read as text", () => {
  const highestScore = { node: "lb2", score: 100, nodes: [] };
  assert.equal(reason.fromWire({ highestScore }), "highest score (node: lb2, score: 100)");
  assert.equal(reason.fromWire({ noFenceDevice: {} }), "no fence device");
});

test("an empty reason is refused", () => {
  for (const wire of [null, {}, { requested: null }]) assert.throws(() => reason.fromWire(wire), DecodeError);
});
