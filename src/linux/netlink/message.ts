/**
 * Encodes and decodes netlink messages and their attributes (netlink(7)). No I/O.
 *
 * The decoders here and in the other modules throw RangeError for truncated or inconsistent input, and nothing else.
 */

export interface Message {
  readonly type: number;
  readonly flags: number;
  /** The protocol's fixed header, followed by attributes. */
  readonly payload: Buffer;
}

export interface ReceivedMessage extends Message {
  readonly sequence: number;
}

export const NLM_F_REPLACE = 0x100;
export const NLM_F_EXCL = 0x200;
export const NLM_F_CREATE = 0x400;
export const NLM_F_APPEND = 0x800;
export const NLM_F_DUMP = 0x300;
export const NLM_F_ACK = 4;
const NLM_F_REQUEST = 1;

const HEADER_BYTES = 16;
const NLA_F_NESTED = 0x8000;
const NLA_TYPE_MASK = 0x3fff;

/** struct nlattr: the length, which includes this header, and the type. */
const ATTRIBUTE_HEADER_BYTES = 4;

const align = (length: number) => (length + 3) & ~3;

export function message(type: number, flags: number, ...parts: readonly Buffer[]): Message {
  return { type, flags, payload: Buffer.concat(parts) };
}

/** Returns one datagram, in which the messages have consecutive sequence numbers. */
export function encodeMessages(messages: readonly Message[], firstSequence: number): Buffer {
  const datagram = Buffer.alloc(messages.reduce((sum, { payload }) => sum + HEADER_BYTES + align(payload.length), 0));
  let offset = 0;
  for (const [position, { type, flags, payload }] of messages.entries()) {
    datagram.writeUInt32LE(HEADER_BYTES + payload.length, offset);
    datagram.writeUInt16LE(type, offset + 4);
    datagram.writeUInt16LE(flags | NLM_F_REQUEST, offset + 6);
    datagram.writeUInt32LE(firstSequence + position, offset + 8);
    datagram.set(payload, offset + HEADER_BYTES);
    offset += HEADER_BYTES + align(payload.length);
  }
  return datagram;
}

/** Returns the messages in a datagram. The payloads share their memory with `datagram`. */
export function decodeMessages(datagram: Buffer): ReceivedMessage[] {
  const messages: ReceivedMessage[] = [];
  for (let offset = 0; offset < datagram.length;) {
    const length = datagram.readUInt32LE(offset);
    if (length < HEADER_BYTES || offset + length > datagram.length)
      throw new RangeError("a netlink message is truncated");
    messages.push({
      type: datagram.readUInt16LE(offset + 4),
      flags: datagram.readUInt16LE(offset + 6),
      sequence: datagram.readUInt32LE(offset + 8),
      payload: datagram.subarray(offset + HEADER_BYTES, offset + length),
    });
    offset += align(length);
  }
  return messages;
}

/** Throws RangeError if the value has more than 65,531 bytes. */
export function attribute(type: number, value: Buffer): Buffer {
  const encoded = Buffer.allocUnsafe(ATTRIBUTE_HEADER_BYTES + align(value.length));
  encoded.writeUInt16LE(ATTRIBUTE_HEADER_BYTES + value.length, 0);
  encoded.writeUInt16LE(type, 2);
  value.copy(encoded, ATTRIBUTE_HEADER_BYTES);
  return encoded.fill(0, ATTRIBUTE_HEADER_BYTES + value.length);
}

export function nested(type: number, ...attributes: readonly Buffer[]): Buffer {
  return attribute(type | NLA_F_NESTED, Buffer.concat(attributes));
}

export function uint32(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(4);
  bytes.writeUInt32LE(value);
  return bytes;
}

/** Returns a 32-bit integer in network byte order, the format of Netfilter's signed and unsigned numbers. */
export function bigEndian(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(4);
  bytes.writeInt32BE(value);
  return bytes;
}

export function cString(text: string): Buffer {
  return Buffer.from(`${text}\0`);
}

export function decodeString(value: Buffer): string {
  const end = value.indexOf(0);
  return value.toString("utf8", 0, end < 0 ? value.length : end);
}

/** Returns the attributes that begin at `offset`, in order. */
export function attributeList(bytes: Buffer, offset = 0): [type: number, value: Buffer][] {
  if (offset > bytes.length) throw new RangeError("a netlink header is truncated");
  const list: [number, Buffer][] = [];
  for (let at = offset; at < bytes.length;) {
    const length = bytes.readUInt16LE(at);
    if (length < 4 || at + length > bytes.length) throw new RangeError("a netlink attribute is truncated");
    list.push([bytes.readUInt16LE(at + 2) & NLA_TYPE_MASK, bytes.subarray(at + 4, at + length)]);
    at += align(length);
  }
  return list;
}

/** The attributes that begin at `offset`, by type. */
export class Attributes extends Map<number, Buffer> {
  constructor(bytes: Buffer, offset = 0) {
    super(attributeList(bytes, offset));
  }

  require(type: number): Buffer {
    const value = this.get(type);
    if (!value) throw new RangeError(`netlink attribute ${type} is missing`);
    return value;
  }

  nested(type: number): Attributes {
    return new Attributes(this.require(type));
  }
}
