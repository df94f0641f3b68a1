export const HEAD_BYTES = 8 * 1024;
export const TAIL_BYTES = 8 * 1024;

/** Keeps the start and the end of a program's output, and replaces the middle with a marker. */
export class BoundedOutput {
  private readonly head: Buffer[] = [];
  private headLength = 0;
  private tail = Buffer.alloc(0);
  private omittedBytes = 0;

  constructor(
    private readonly headBytes = HEAD_BYTES,
    private readonly tailBytes = TAIL_BYTES,
  ) {}

  add(chunk: Buffer): void {
    const headSpace = this.headBytes - this.headLength;
    if (headSpace > 0) {
      // A copy, because a slice would keep the whole buffer of the read alive.
      const part = Buffer.from(chunk.subarray(0, headSpace));
      this.head.push(part);
      this.headLength += part.length;
    }
    const rest = chunk.subarray(Math.max(0, headSpace));
    if (rest.length === 0) return;
    // Copy only the end of a large chunk, to keep a flood of output cheap.
    const combined = Buffer.concat([this.tail, rest.subarray(-this.tailBytes)]);
    this.omittedBytes += this.tail.length + rest.length - Math.min(combined.length, this.tailBytes);
    this.tail = combined.subarray(-this.tailBytes);
  }

  text(): string {
    const gap = this.omittedBytes > 0 ? `\n[${this.omittedBytes} bytes left out]\n` : "";
    return `${Buffer.concat(this.head).toString("utf8")}${gap}${this.tail.toString("utf8")}`;
  }
}
