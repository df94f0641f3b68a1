/**
 * The simulator's only source of randomness: sfc32 (from C. Doty-Humphrey's PractRand), seeded by a number and a label.
 *
 * Each component has its own stream, so that removing one fault from a plan does not change the behaviour of the
 * network. Shrinking depends on that.
 */
import { roundToTick } from "./event-queue.js";

export type Weighted<T> = readonly [weight: number, choice: T];

export class Random {
  #a: number;
  #b: number;
  #c: number;
  #counter = 1;

  constructor(seed: number, label: string) {
    const hash = hashText(`${seed}/${label}`);
    this.#a = hash;
    this.#b = Math.imul(hash, 0x9e3779b1) >>> 0;
    this.#c = seed >>> 0;
    for (let round = 0; round < 15; round++) this.next();
  }

  /** Returns a number in [0, 1), in steps of 2^-32. */
  next(): number {
    const sum = (this.#a + this.#b + this.#counter) | 0;
    this.#counter = (this.#counter + 1) | 0;
    this.#a = this.#b ^ (this.#b >>> 9);
    this.#b = (this.#c + (this.#c << 3)) | 0;
    this.#c = ((this.#c << 21) | (this.#c >>> 11)) + sum;
    return (sum >>> 0) / 2 ** 32;
  }

  /** Returns a number from `low` to `high`, rounded to the clock's resolution. */
  between(low: number, high: number): number {
    return roundToTick(low + this.next() * (high - low));
  }

  /** Returns an integer from 0 to `below` - 1. */
  integer(below: number): number {
    return Math.floor(this.next() * below);
  }

  chance(probability: number): boolean {
    return probability > 0 && this.next() < probability;
  }

  pick<T>(choices: readonly T[]): T {
    const choice = choices[this.integer(choices.length)];
    if (choice === undefined) throw new RangeError("nothing to pick from");
    return choice;
  }

  /** Returns one of the choices, with a probability proportional to its weight. The weights are integers. */
  pickWeighted<T>(choices: readonly Weighted<T>[]): T {
    let remaining = this.integer(choices.reduce((sum, [weight]) => sum + weight, 0));
    for (const [weight, choice] of choices) {
      if (remaining < weight) return choice;
      remaining -= weight;
    }
    throw new RangeError("nothing to pick from");
  }
}

/** Returns the FNV-1a hash of the text's code units. */
function hashText(text: string): number {
  let hash = 0x811c9dc5;
  for (let index = 0; index < text.length; index++) {
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193) >>> 0;
  }
  return hash;
}
