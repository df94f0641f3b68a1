/** Samples of the wire formats: a few messages of each type, chosen so that together they use as many fields as possible. */
import fc from "fast-check";
import type { SealSettings } from "../../src/daemon/links/heartbeat-seal.js";
import * as codecs from "../../src/wire/message-codecs.js";
import * as any from "../unit/wire/arbitraries.js";

export interface WireSample {
  readonly type: keyof typeof MESSAGE_TYPES;
  readonly base64: string;
  /** The decoded message, in the form that `toJson` returns. */
  readonly value: unknown;
}

const CANDIDATES = 3000;

function messageType<T>(codec: codecs.MessageCodec<T>, values: fc.Arbitrary<T>) {
  return { codec: codec as codecs.MessageCodec<unknown>, values: values as fc.Arbitrary<unknown> };
}

export const MESSAGE_TYPES = {
  heartbeat: messageType(codecs.heartbeatCodec, any.heartbeat),
  peerMessage: messageType(codecs.peerMessageCodec, any.peerMessage),
  peerFrame: messageType(codecs.peerFrameCodec, any.peerFrame),
  clientFrame: messageType(codecs.clientFrameCodec, any.clientFrame),
  serverFrame: messageType(codecs.serverFrameCodec, any.serverFrame),
  witnessFrame: messageType(codecs.witnessFrameCodec, any.witnessFrame),
  joinFrame: messageType(codecs.joinFrameCodec, any.joinFrame),
};

/** The settings of the sender of the frozen heartbeat datagram. */
export const SEAL_SETTINGS: SealSettings = {
  cluster: "web",
  self: "lb1",
  incarnation: 7,
  nodeIds: { lb1: 1, lb2: 2 },
  clusterKey: Buffer.alloc(32, 1),
};

/** Returns what survives a JSON file, with bytes as hexadecimal text. */
export function toJson(value: unknown): unknown {
  const text = JSON.stringify(value, function (this: Record<string, unknown>, key, converted) {
    const original = this[key];
    return original instanceof Uint8Array ? Buffer.from(original).toString("hex") : converted;
  });
  return JSON.parse(text);
}

export function makeWireSamples(): WireSample[] {
  const covered = new Set<string>();
  return Object.entries(MESSAGE_TYPES).flatMap(([type, { codec, values }]) => {
    const candidates = fc.sample(values, { seed: 1, numRuns: CANDIDATES }).map((value) => {
      const base64 = Buffer.from(codec.encode(value)).toString("base64");
      return { type, base64, value: toJson(value) } as WireSample;
    });
    const shortestFirst = candidates.sort((a, b) => a.base64.length - b.base64.length);
    const uses = new Map<string, number>();
    for (const { value } of candidates)
      for (const each of new Set(features(value))) uses.set(each, (uses.get(each) ?? 0) + 1);
    return shortestFirst.filter(({ value }) => {
      const before = covered.size;
      // A feature that hardly recurs is a random key of a dictionary.
      for (const each of features(value))
        if ((uses.get(each) ?? 0) >= 3 && /^[\w-]*[.=][a-z][\w-]+$/.test(each)) covered.add(each);
      return covered.size > before;
    });
  });
}

/** Lists the kinds in a message, as `PARENT=KIND`, and its fields, as `KIND-OR-PARENT.FIELD`. */
function features(value: unknown, parent = ""): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => features(item, parent));
  if (typeof value !== "object" || value === null) return [];
  const { kind } = value as { kind?: string };
  const fields = Object.entries(value).flatMap(([key, part]) => [`${kind ?? parent}.${key}`, ...features(part, key)]);
  return kind === undefined ? fields : [`${parent}=${kind}`, ...fields];
}
