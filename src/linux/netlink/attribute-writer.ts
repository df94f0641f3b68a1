/** Writes netlink attributes into one buffer, for messages so frequent that a buffer for each attribute costs too much. */
import { ATTRIBUTE_HEADER_BYTES, attributeBytes, NLA_F_NESTED } from "./message.js";

export const UINT64_BYTES = 8;

/** Returns the size of an ASCII string with its terminator. */
export function textBytes(value: string): number {
  return value.length + 1;
}

export class AttributeWriter {
  /** `buffer` must be filled with zeros, which become the padding and the terminators. */
  constructor(
    private readonly buffer: Buffer,
    private offset: number,
  ) {}

  /**
   * Writes the header of a nested attribute. The attributes that are written next, `contentBytes` in all, become its
   * content.
   */
  beginNested(type: number, contentBytes: number): void {
    this.offset = this.writeHeader(NLA_F_NESTED | type, contentBytes);
  }

  writeBytes(type: number, value: Buffer): void {
    this.buffer.set(value, this.reserve(type, value.length));
  }

  /** Writes a string attribute. `value` must be ASCII. */
  writeText(type: number, value: string): void {
    const start = this.reserve(type, textBytes(value));
    for (let index = 0; index < value.length; index++) this.buffer[start + index] = value.charCodeAt(index);
  }

  writeBigEndian64(type: number, value: number): void {
    this.buffer.writeBigUInt64BE(BigInt(value), this.reserve(type, UINT64_BYTES));
  }

  /** Moves past a whole attribute, and returns the offset of its value. */
  private reserve(type: number, valueBytes: number): number {
    const start = this.writeHeader(type, valueBytes);
    this.offset += attributeBytes(valueBytes);
    return start;
  }

  /** Returns the offset after the header. */
  private writeHeader(type: number, valueBytes: number): number {
    const typeOffset = this.buffer.writeUInt16LE(ATTRIBUTE_HEADER_BYTES + valueBytes, this.offset);
    return this.buffer.writeUInt16LE(type, typeOffset);
  }
}
