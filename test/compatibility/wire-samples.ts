/** Samples of the wire formats: a few messages of each type, chosen so that together they use as many fields as possible. */
import * as fc from "fast-check";
import type { SealSettings } from "../../src/daemon/links/heartbeat-seal.js";
import { messageKey } from "../../src/daemon/links/tls-psk.js";
import { witnessKey } from "../../src/daemon/witness/tls.js";
import { formatJoinToken } from "../../src/wire/join-token.js";
import * as codecs from "../../src/wire/message-codecs.js";
import { keyId } from "../../src/wire/psk.js";
import * as any from "../unit/wire/arbitraries.js";
import { fieldsIn, unionMembers } from "./wire-schema.js";

export interface WireSample {
  readonly type: keyof typeof MESSAGE_TYPES;
  readonly base64: string;
  /** The decoded message, in the form that `toJson` returns. */
  readonly value: unknown;
}

/** For each type. Enough to draw the kinds that are nested most deeply. */
const CANDIDATES = 6000;
/** This subject travels only in words (wire/codecs/difference.ts). */
const NEVER_SENT = "Subject.resource";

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
  joinToken: messageType(codecs.joinTokenCodec, any.joinToken),
  announcement: messageType(codecs.announcementCodec, any.announcement),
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

/** Returns the values that two versions must compute alike in order to connect. */
export function derivedCredentials(): Record<string, string> {
  const { cluster, clusterKey } = SEAL_SETTINGS;
  return {
    keyId: keyId(clusterKey),
    messageKey: messageKey(cluster, clusterKey).toString("hex"),
    witnessKey: witnessKey(cluster, clusterKey).toString("hex"),
    joinToken: formatJoinToken({ cluster, secret: Buffer.alloc(16, 3), addresses: ["192.0.2.11"], port: 5405 }),
  };
}

/** Returns the shortest candidate that has each field. Throws if a kind of message, request or event has none. */
export async function makeWireSamples(): Promise<WireSample[]> {
  const candidates: { type: string; value: unknown; bytes: Uint8Array }[] = [];
  for (const [type, { codec, values }] of Object.entries(MESSAGE_TYPES))
    for (const value of await fc.sample(values, { seed: 1, numRuns: CANDIDATES }))
      candidates.push({ type, value, bytes: codec.encode(value) });
  const covered = new Set<string>();
  const samples: WireSample[] = [];
  for (const { type, value, bytes } of candidates.sort((a, b) => a.bytes.length - b.bytes.length)) {
    const newFields = fieldsIn(type, bytes).filter((field) => !covered.has(field));
    if (newFields.length === 0) continue;
    for (const field of newFields) covered.add(field);
    samples.push({ type, base64: Buffer.from(bytes).toString("base64"), value: toJson(value) } as WireSample);
  }
  const missing = unionMembers().filter((field) => !covered.has(field) && field !== NEVER_SENT);
  if (missing.length > 0) throw new Error(`no sample has ${missing.join(", ")}; raise CANDIDATES`);
  return samples;
}
