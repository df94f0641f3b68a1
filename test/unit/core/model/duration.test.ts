import assert from "node:assert/strict";
import { test } from "node:test";
import { formatElapsed } from "../../../../src/core/model/duration.js";

test("rounding an elapsed time carries into the next unit", () => {
  const texts = [-5, 999.6, 59_960, 119_600, 3_599_600].map(formatElapsed);
  assert.deepEqual(texts, ["0 ms", "1.0 s", "1 min 0 s", "2 min 0 s", "60 min"]);
});
