/**
 * Encodes and decodes the records of the status once, although each report and snapshot repeats nearly all of them.
 * The bytes on the wire stay the same.
 *
 * Equal bytes yield the same object, so comparisons and the deltas for the workers skip an unchanged record too. All
 * references are weak: an entry lasts as long as a status has its record (`shared` in codec.ts).
 */
import protobuf from "protobufjs/minimal.js";
import type { GeneratedMessage } from "#messages";
import { memoize } from "../core/model/records.js";
import type { Codec } from "./codec.js";

/** Returns the decoded message. The generated code of an enclosing message passes the length of this one. */
type Decode = (reader: protobuf.Reader | Uint8Array, length?: number) => object;

interface Encoding {
  /** One character for each byte, so that it can be the key of a map. */
  readonly bytes: string;
  /** Keeps the decoded form of a sent record, because the DC sends it back. */
  readonly decoded: object;
}

/** Replaces the methods of a generated type with cached ones. Its messages must never be modified. */
export function shareMessages(type: GeneratedMessage): void {
  const { encode, decode } = type;
  const encodings = new WeakMap<object, Encoding>();
  const messages = new Map<string, WeakRef<object>>();
  const collected = new FinalizationRegistry((bytes: string) => {
    if (!messages.get(bytes)?.deref()) messages.delete(bytes);
  });

  function lookUp(buffer: Uint8Array, start = 0, end = buffer.length): Encoding {
    const bytes = (Buffer.isBuffer(buffer) ? buffer : Buffer.from(buffer.buffer, buffer.byteOffset)).toString(
      "latin1",
      start,
      end,
    );
    const known = messages.get(bytes)?.deref();
    if (known) return { bytes, decoded: known };
    const encoding = { bytes, decoded: decode(buffer.subarray(start, end)) };
    encodings.set(encoding.decoded, encoding);
    messages.set(bytes, new WeakRef(encoding.decoded));
    collected.register(encoding.decoded, bytes);
    return encoding;
  }

  const decodeOnce: Decode = (reader, length) => {
    if (length === undefined || reader instanceof Uint8Array) return decode(reader);
    const start = reader.pos;
    reader.skip(length);
    return lookUp(reader.buf, start, reader.pos).decoded;
  };
  type.decode = decodeOnce;
  type.encode = (message, writer = protobuf.Writer.create()) => {
    const encoding = encodings.get(message) ?? lookUp(encode(message).finish());
    encodings.set(message, encoding);
    return writer.raw(Buffer.from(encoding.bytes, "latin1"));
  };
}

/** A message whose bytes are known. */
class Encoded {
  constructor(readonly bytes: Uint8Array) {}
}

/** Returns a codec that encodes each immutable value only once. `type` is the generated type of the codec's messages. */
export function encodedOnce<T extends object>(type: GeneratedMessage, codec: Codec<T>): Codec<T> {
  const { encode } = type;
  type.encode = (message, writer = protobuf.Writer.create(), ...rest) =>
    message instanceof Encoded ? writer.raw(message.bytes) : encode(message, writer, ...rest);
  return { ...codec, toWire: memoize((value: T) => new Encoded(encode(codec.toWire(value) as object).finish())) };
}
