import assert from "node:assert/strict";
import { test } from "node:test";
import { matchWord } from "../../../../../src/cli/crm/command-line/abbreviations.js";

const WORDS = new Map([
  ["status", "status"],
  ["show", "status"],
  ["start", "start"],
  ["stop", "stop"],
  ["configure", "configure"],
]);

test("matches an exact word, a prefix or a subsequence", () => {
  for (const [word, value] of [
    ["stop", "stop"],
    ["sta" + "rt", "start"],
    ["conf", "configure"],
    ["cf", "configure"],
    ["sh", "status"],
  ]) {
    assert.deepEqual(matchWord(word ?? "", WORDS), { kind: "found", value });
  }
});

test("an ambiguous word returns the candidates", () => {
  assert.deepEqual(matchWord("sta", WORDS), { kind: "ambiguous", candidates: ["status", "start"] });
});

test("aliases of one value are not ambiguous", () => {
  const words = new Map([
    ["move", "move"],
    ["moves", "move"],
  ]);
  assert.deepEqual(matchWord("mo", words), { kind: "found", value: "move" });
});

test("an unknown word returns the nearest spelling, if any is close", () => {
  assert.deepEqual(matchWord("stattus", WORDS), { kind: "unknown", nearest: "status" });
  assert.deepEqual(matchWord("frobnicate", WORDS), { kind: "unknown" });
  assert.deepEqual(matchWord("", WORDS), { kind: "unknown" });
});
