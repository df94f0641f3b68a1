/** Mutations of valid byte strings. */
import { Random } from "../../sim/random.js";

const POOL_BYTES = 64 * 1024;
const pool = Buffer.alloc(POOL_BYTES);
const poolRandom = new Random(1, "noise");
for (let offset = 0; offset < POOL_BYTES; offset++) pool[offset] = poolRandom.integer(256);

/** Returns a random slice of a fixed pool, which is cheaper than drawing each byte. `length` is at most 32 KiB. */
export function noise(random: Random, length: number): Buffer {
  const from = random.integer(POOL_BYTES / 2);
  return pool.subarray(from, from + length);
}

/** Flips one to three bits. The result always differs from the input. */
export function flipped(random: Random, bytes: Buffer): Buffer {
  const changed = Buffer.from(bytes);
  for (let flips = 1 + random.integer(3); flips > 0; flips--) {
    const at = random.integer(changed.length);
    changed[at] = (changed[at] as number) ^ (1 << random.integer(8));
  }
  return changed.equals(bytes) ? flipped(random, bytes) : changed;
}

export function truncated(random: Random, bytes: Buffer): Buffer {
  return bytes.subarray(0, random.integer(bytes.length));
}

export function extended(random: Random, bytes: Buffer): Buffer {
  return Buffer.concat([bytes, noise(random, 1 + random.integer(40))]);
}

/** Joins the start of one buffer to the end of another. */
export function spliced(random: Random, first: Buffer, second: Buffer): Buffer {
  const at = random.integer(Math.min(first.length, second.length));
  return Buffer.concat([first.subarray(0, at), second.subarray(at)]);
}
