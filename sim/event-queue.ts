/**
 * Virtual time: a binary heap of events, ordered by time and then by insertion, and a clock that jumps from one event
 * to the next.
 *
 * Events cannot be cancelled. A callback must check for itself whether it is still relevant.
 */
import type { Millis } from "../src/core/model/duration.js";

/**
 * Rounds up to a multiple of 2^-10 ms. Sums and differences of such numbers are exact, so a node that is woken at its
 * deadline finds that the deadline has come.
 */
export function roundToTick(time: Millis): Millis {
  return Math.ceil(time * 1024) / 1024;
}

interface Entry {
  readonly at: Millis;
  readonly order: number;
  readonly run: () => void;
}

export class EventQueue {
  #now: Millis = 0;
  #order = 0;
  readonly #heap: Entry[] = [];

  get now(): Millis {
    return this.#now;
  }

  /** Returns the time of the next event; Infinity if there is none. */
  get next(): Millis {
    return this.#heap[0]?.at ?? Number.POSITIVE_INFINITY;
  }

  at(time: Millis, run: () => void): void {
    this.#siftUp({ at: Math.max(roundToTick(time), this.#now), order: this.#order++, run });
  }

  after(delay: Millis, run: () => void): void {
    this.at(this.#now + delay, run);
  }

  /** Advances the clock to the next event and runs it. */
  runNext(): void {
    const first = this.#heap[0];
    if (!first) return;
    const last = this.#heap.pop();
    if (last && last !== first) this.#siftDown(last);
    this.#now = first.at;
    first.run();
  }

  /** Advances the clock. Throws a RangeError if an event is due before `time`. */
  advanceTo(time: Millis): void {
    if (this.next < time) throw new RangeError(`an event is due at ${this.next}, before ${time}`);
    this.#now = Math.max(this.#now, time);
  }

  #siftUp(entry: Entry): void {
    const heap = this.#heap;
    let hole = heap.length;
    while (hole > 0) {
      const parentIndex = (hole - 1) >> 1;
      const parent = heap[parentIndex] as Entry;
      if (!isEarlier(entry, parent)) break;
      heap[hole] = parent;
      hole = parentIndex;
    }
    heap[hole] = entry;
  }

  #siftDown(entry: Entry): void {
    const heap = this.#heap;
    let hole = 0;
    for (;;) {
      let childIndex = 2 * hole + 1;
      if (childIndex >= heap.length) break;
      if (childIndex + 1 < heap.length && isEarlier(heap[childIndex + 1] as Entry, heap[childIndex] as Entry))
        childIndex++;
      const child = heap[childIndex] as Entry;
      if (!isEarlier(child, entry)) break;
      heap[hole] = child;
      hole = childIndex;
    }
    heap[hole] = entry;
  }
}

function isEarlier(a: Entry, b: Entry): boolean {
  return a.at !== b.at ? a.at < b.at : a.order < b.order;
}
