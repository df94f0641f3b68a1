/** The next release freezes this commit's messages with this commit's script, which cannot be repaired by then. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { MESSAGE_TYPES, makeWireSamples } from "../../compatibility/wire-samples.js";

test("the samples of the wire formats cover every type and kind of message", async () => {
  const types = new Set((await makeWireSamples()).map(({ type }) => type));
  assert.deepEqual(types, new Set(Object.keys(MESSAGE_TYPES)));
});
