import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { deepEqual } from "../../../../src/core/model/deep-equal.js";

describe("deepEqual", () => {
  it("ignores the order of keys, but not of items", () => {
    assert.ok(deepEqual({ a: [1, { b: 2, c: 3 }], d: "" }, { d: "", a: [1, { c: 3, b: 2 }] }));
    assert.ok(!deepEqual([1, 2], [2, 1]));
  });

  const different: readonly (readonly [unknown, unknown])[] = [
    [[], {}],
    [[1], [1, 1]],
    [null, {}],
    [{ a: 1 }, { a: 1, b: 1 }],
    [{ a: undefined }, { b: undefined }],
    [{ score: Infinity }, { score: -Infinity }],
  ];
  it("tells different shapes and values apart", () => {
    for (const [index, [a, b]] of different.entries()) assert.ok(!deepEqual(a, b) && !deepEqual(b, a), `pair ${index}`);
  });
});
