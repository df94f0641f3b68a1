/**
 * Length-prefixed framing: a 4-byte big-endian length, followed by the payload.
 *
 * The reader rejects a length above its limit before it allocates space for the payload. The stream is then unusable,
 * and the caller must close it.
 */
export const MAX_FRAME_BYTES = 64 * 1024 * 1024;

const LENGTH_BYTES = 4;

/** Prepends the length to a payload. */
export function frame(payload: Uint8Array): Buffer {
  const framed = Buffer.allocUnsafe(LENGTH_BYTES + payload.length);
  framed.writeUInt32BE(payload.length, 0);
  framed.set(payload, LENGTH_BYTES);
  return framed;
}

export class FrameTooLarge extends Error {
  constructor(
    readonly sizeBytes: number,
    readonly limitBytes: number,
  ) {
    super(`a frame of ${sizeBytes} bytes is over the limit of ${limitBytes}`);
    this.name = "FrameTooLarge";
  }
}

export class FrameReader {
  private chunks: Buffer[] = [];
  private totalBytes = 0;

  constructor(private limitBytes: number = MAX_FRAME_BYTES) {}

  /** Sets the maximum size of a frame. Callers raise it once the other side has identified itself. */
  setLimit(limitBytes: number): void {
    this.limitBytes = limitBytes;
  }

  get bufferedBytes(): number {
    return this.totalBytes;
  }

  push(chunk: Buffer): void {
    if (chunk.length > 0) this.chunks.push(chunk);
    this.totalBytes += chunk.length;
  }

  /** Returns the next complete frame, or undefined if more data is needed. Throws FrameTooLarge. */
  next(): Buffer | undefined {
    if (this.totalBytes < LENGTH_BYTES) return undefined;
    const size = this.peek(LENGTH_BYTES).readUInt32BE(0);
    if (size > this.limitBytes) throw new FrameTooLarge(size, this.limitBytes);
    if (this.totalBytes < LENGTH_BYTES + size) return undefined;
    const framed = this.take(LENGTH_BYTES + size);
    return framed.subarray(LENGTH_BYTES);
  }

  private peek(length: number): Buffer {
    const first = this.chunks[0] as Buffer;
    return first.length >= length ? first : Buffer.concat(this.chunks.slice(0, length), length);
  }

  private take(length: number): Buffer {
    const buffered =
      this.chunks.length === 1 ? (this.chunks[0] as Buffer) : Buffer.concat(this.chunks, this.totalBytes);
    const rest = buffered.subarray(length);
    this.chunks = rest.length > 0 ? [rest] : [];
    this.totalBytes = rest.length;
    return buffered.subarray(0, length);
  }
}
