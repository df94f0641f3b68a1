/**
 * A seeded pseudo-random number generator (mulberry32) whose 32-bit state a pure state machine can store. Suitable for
 * jitter, not for secrets.
 */

/** Derives a seed from text, such as a node name and its incarnation (FNV-1a). */
export function seedFromText(text: string): number {
  let seed = 2166136261;
  for (let index = 0; index < text.length; index++) seed = Math.imul(seed ^ text.charCodeAt(index), 16777619);
  return seed >>> 0;
}

/** Returns a number in [0, 1) and the next seed. */
export function nextRandom(seed: number): { readonly value: number; readonly seed: number } {
  const next = (seed + 0x6d2b79f5) >>> 0;
  let mixed = Math.imul(next ^ (next >>> 15), 1 | next);
  mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
  return { value: ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32, seed: next };
}
