import assert from "node:assert/strict";
import { test } from "node:test";
import { clientFrameCodec } from "../../../src/wire/message-codecs.js";

test("decoding a client's frame stops after a million fields", () => {
  const remove = new Array<string>(1_000_001).fill("a");
  const edit = { kind: "resource-meta", resource: "db", set: {}, remove } as const;
  const bytes = clientFrameCodec.encode({ kind: "request", id: 1, request: { kind: "edit", edit, comment: "" } });
  const decoded = clientFrameCodec.decode(bytes);
  assert.match(decoded.ok ? "decoded" : decoded.reason, /more than 1000000 fields/);
});
