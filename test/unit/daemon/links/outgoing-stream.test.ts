// Tags: computation
import assert from "node:assert/strict";
import { test } from "node:test";
import { OutgoingStream } from "../../../../src/daemon/links/outgoing-stream.js";

test("messages are kept until they are acknowledged, which frees their space", () => {
  const stream = new OutgoingStream(3);
  for (const byte of [1, 2, 3]) assert.ok(stream.push(Uint8Array.of(byte)));
  stream.acknowledge(2);
  assert.ok(stream.push(new Uint8Array(2)));
  assert.deepEqual(
    [0, 2, 3, 4].map((received) => stream.after(received)?.number),
    [3, 3, 4, undefined],
  );
});

test("an overflow begins a new, empty stream", () => {
  const stream = new OutgoingStream(3);
  stream.push(new Uint8Array(2));
  assert.equal(stream.push(new Uint8Array(2)), false);
  assert.equal(stream.stream, 2);
  assert.ok(stream.push(new Uint8Array(3)));
  assert.deepEqual(stream.after(0), { number: 1, message: new Uint8Array(3) });
});
