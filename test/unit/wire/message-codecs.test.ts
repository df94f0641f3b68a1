import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import { quorate } from "#messages";
import { PROTOCOL, versionRefusal } from "../../../src/wire/frames.js";
import {
  clientFrameCodec,
  heartbeatCodec,
  joinFrameCodec,
  type MessageCodec,
  peerFrameCodec,
  peerMessageCodec,
  serverFrameCodec,
  witnessFrameCodec,
} from "../../../src/wire/message-codecs.js";
import * as any from "./arbitraries.js";

const runs = { numRuns: 300 };

function roundTrips<T>(what: string, codec: MessageCodec<T>, values: fc.Arbitrary<T>): void {
  test(`${what}: encoding and decoding gives an equal value`, () => {
    fc.assert(
      fc.property(values, (value) => {
        const read = codec.decode(codec.encode(value));
        assert.ok(read.ok, JSON.stringify(read));
        assert.deepEqual(plain(read.value), plain(value));
      }),
      runs,
    );
  });
}

/** Converts Buffers and Uint8Arrays to arrays, so that they compare as equal. */
function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return [...value];
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, plain(part)]));
}

/** The decoder's substitute for a message that it can only partly decode. It is never encoded. */
function isUnreadable(value: unknown): value is { readonly reason: string } {
  return ["unreadable-revision", "unreadable-request"].includes(Object(value).kind);
}

function refusesDamage<T>(what: string, codec: MessageCodec<T>, values: fc.Arbitrary<T>): void {
  test(`${what}: decoding random or corrupt bytes never throws`, () => {
    const damaged = fc
      .tuple(values, fc.nat(), fc.uint8Array({ minLength: 1, maxLength: 8 }))
      .map(([value, where, bytes]) => {
        const whole = Buffer.from(codec.encode(value));
        const at = where % (whole.length + 1);
        return Buffer.concat([whole.subarray(0, at), bytes, whole.subarray(at + bytes.length)]);
      });
    fc.assert(
      fc.property(fc.oneof(fc.uint8Array({ maxLength: 200 }), damaged), (bytes) => {
        const read = codec.decode(bytes);
        if (!read.ok) assert.notEqual(read.reason, "");
        else if (isUnreadable(read.value)) assert.notEqual(read.value.reason, "");
        else assert.ok(codec.decode(codec.encode(read.value)).ok);
      }),
      runs,
    );
  });
}

roundTrips("heartbeat", heartbeatCodec, any.heartbeat);
roundTrips("peer message", peerMessageCodec, any.peerMessage);
roundTrips("peer frame", peerFrameCodec, any.peerFrame);
roundTrips("client frame", clientFrameCodec, any.clientFrame);
roundTrips("server frame", serverFrameCodec, any.serverFrame);
roundTrips("witness frame", witnessFrameCodec, any.witnessFrame);
roundTrips("join frame", joinFrameCodec, any.joinFrame);

refusesDamage("heartbeat", heartbeatCodec, any.heartbeat);
refusesDamage("peer message", peerMessageCodec, any.peerMessage);
refusesDamage("client frame", clientFrameCodec, any.clientFrame);
refusesDamage("witness frame", witnessFrameCodec, any.witnessFrame);
refusesDamage("join frame", joinFrameCodec, any.joinFrame);

function refusal(bytes: Uint8Array): string {
  const read = peerMessageCodec.decode(bytes);
  return read.ok ? "accepted" : `${read.code}: ${read.reason}`;
}

function written(message: quorate.IPeerMessage): Uint8Array {
  return quorate.PeerMessage.encode(message).finish();
}

const viewId = { epoch: 3, node: "lb1", incarnation: 1 };

test("invalid messages are rejected with the path of the field", () => {
  const cases: readonly [string, Uint8Array, string][] = [
    ["an empty message", new Uint8Array(), "not-acceptable: unknown kind"],
    ["a kind added in a later version", Buffer.from([0xfa, 0x3e, 0x00]), "not-acceptable: unknown kind"],
    ["a missing view", written({ refuse: { promised: 4 } }), "not-acceptable: refuse.view: expected a message"],
    [
      "a view without a node",
      written({ refuse: { view: { epoch: 1 }, promised: 4 } }),
      "not-acceptable: refuse.view.node: expected a name",
    ],
    [
      "a negative, fractional epoch",
      written({ refuse: { view: { epoch: -1.5, node: "lb1", incarnation: 1 } } }),
      "not-acceptable: refuse.view.epoch: expected a non-negative integer",
    ],
    [
      "an unknown enum value",
      written({ executedFence: { view: viewId, correlationId: 1, result: { kind: 77 as quorate.AgentOutcome } } }),
      "not-acceptable: executedFence.result.kind: expected one of exited, timed-out, not-run",
    ],
    [
      "a key that would reach an object's prototype",
      written({
        changeStatus: { view: viewId, changes: [{ attributes: { set: [{ name: "__proto__", value: "x" }] } }] },
      }),
      "not-acceptable: changeStatus.changes.attributes.set: __proto__ cannot be a name",
    ],
  ];
  for (const [what, bytes, expected] of cases) assert.equal(refusal(bytes), expected, what);
});

test("invalid UTF-8 is rejected", () => {
  const bytes = Buffer.from(written({ refuse: { view: viewId, promised: 4 } }));
  bytes[bytes.indexOf("lb1")] = 0xff;
  assert.match(refusal(bytes), /^not-protobuf: /);
});

test("every truncation of a message is rejected", () => {
  const whole = peerMessageCodec.encode({ kind: "refuse", view: viewId, promised: 4 });
  for (let length = 0; length < whole.length; length++) {
    assert.equal(peerMessageCodec.decode(whole.subarray(0, length)).ok, false, `${length} bytes`);
  }
});

test("only versions within one minor of ours are compatible", () => {
  const { major, minor } = PROTOCOL;
  assert.equal(versionRefusal({ major, minor }), undefined);
  assert.equal(versionRefusal({ major, minor: minor + 1 }), undefined);
  assert.match(versionRefusal({ major, minor: minor + 2 }) ?? "", /upgrade one minor version at a time/);
  assert.match(versionRefusal({ major: major + 1, minor }) ?? "", /cannot talk/);
});
