/**
 * Bounds the work of one turn of the main thread's event loop. Code that works through a backlog checks the slice after
 * each item and continues with `setImmediate` once it is used up, so timers and heartbeats get their turn in between.
 */
const SLICE_MS = 5;

let startedAt: number | undefined;

/** Starts this turn's slice, unless it has started already. */
export function startSlice(): void {
  if (startedAt !== undefined) return;
  startedAt = performance.now();
  setImmediate(() => {
    startedAt = undefined;
  });
}

export function isSliceUsedUp(): boolean {
  return startedAt !== undefined && performance.now() - startedAt >= SLICE_MS;
}
