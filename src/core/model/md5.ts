/**
 * MD5 (RFC 1321) of UTF-8 text, in hexadecimal. Used only for Pacemaker-compatible parameter digests, which detect
 * changed parameters. Never use it for security.
 */

const SHIFTS = [7, 12, 17, 22, 5, 9, 14, 20, 4, 11, 16, 23, 6, 10, 15, 21] as const;
const SINES = Array.from({ length: 64 }, (_, step) => Math.floor(Math.abs(Math.sin(step + 1)) * 2 ** 32) | 0);
const HEX_BYTES = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));
const UTF8 = new TextEncoder();

interface Workspace {
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

/** Allocating a buffer takes longer than hashing a short text, so texts up to this length share one. */
const SHORT_TEXT_LENGTH = 1024;
const SHARED_WORKSPACE = workspaceFor(SHORT_TEXT_LENGTH);

/**
 * Returns a buffer that can hold a text of this length as padded UTF-8. A UTF-16 code unit takes at most 3 bytes, and
 * the padding at most 72.
 */
function workspaceFor(length: number): Workspace {
  const bytes = new Uint8Array(3 * length + 72);
  return { bytes, view: new DataView(bytes.buffer) };
}

export function md5(text: string): string {
  const workspace = text.length <= SHORT_TEXT_LENGTH ? SHARED_WORKSPACE : workspaceFor(text.length);
  const size = writePadded(text, workspace);
  const state: [number, number, number, number] = [0x67452301, 0xefcdab89 | 0, 0x98badcfe | 0, 0x10325476];
  for (let block = 0; block < size; block += 64) mixBlock(state, workspace.view, block);
  return state.map(littleEndianHex).join("");
}

function mixBlock(state: [number, number, number, number], view: DataView, block: number): void {
  let [a, b, c, d] = state;
  for (let step = 0; step < 64; step++) {
    const round = step >> 4;
    const sum =
      (a +
        roundFunction(round, b, c, d) +
        (SINES[step] ?? 0) +
        view.getInt32(block + 4 * wordIndex(round, step), true)) |
      0;
    const shift = SHIFTS[round * 4 + (step & 3)] ?? 0;
    const rotated = (sum << shift) | (sum >>> (32 - shift));
    // Destructuring would allocate an array in every step.
    a = d;
    d = c;
    c = b;
    b = (b + rotated) | 0;
  }
  state[0] = (state[0] + a) | 0;
  state[1] = (state[1] + b) | 0;
  state[2] = (state[2] + c) | 0;
  state[3] = (state[3] + d) | 0;
}

function roundFunction(round: number, b: number, c: number, d: number): number {
  if (round === 0) return (b & c) | (~b & d);
  if (round === 1) return (d & b) | (~d & c);
  if (round === 2) return b ^ c ^ d;
  return c ^ (b | ~d);
}

function wordIndex(round: number, step: number): number {
  if (round === 0) return step & 15;
  if (round === 1) return (5 * step + 1) & 15;
  if (round === 2) return (3 * step + 5) & 15;
  return (7 * step) & 15;
}

/** Writes the text, a one bit, zeros, and the length in bits. Returns the size in bytes, a multiple of 64. */
function writePadded(text: string, { bytes, view }: Workspace): number {
  const { written } = UTF8.encodeInto(text, bytes);
  const size = (((written + 8) >> 6) + 1) * 64;
  bytes.fill(0, written, size);
  bytes[written] = 0x80;
  view.setUint32(size - 8, written << 3, true);
  view.setUint32(size - 4, written >>> 29, true);
  return size;
}

function littleEndianHex(word: number): string {
  let hex = "";
  for (let byte = 0; byte < 4; byte++) hex += HEX_BYTES[(word >>> (byte * 8)) & 255];
  return hex;
}
