import { syncBuiltinESMExports } from "node:module";
import type { TestContext } from "node:test";
import timers from "node:timers/promises";
import type { Millis } from "../src/core/model/duration.js";

export interface VirtualClock {
  elapsedMs: Millis;
}

/**
 * Returns the clock that `performance.now` and `Date.now` follow until the test ends. The `setTimeout` of
 * node:timers/promises advances it and calls `onSleep`, instead of waiting. Other timers are unaffected.
 */
export function useVirtualTime(context: TestContext, onSleep?: (ms: Millis) => void | Promise<void>): VirtualClock {
  const clock = { elapsedMs: 0 };
  const monotonicStart = Math.ceil(performance.now());
  const wallStart = Date.now();
  // A mock of node:test would record a stack trace for each of the many calls.
  replaceProperty(context, performance, "now", () => monotonicStart + clock.elapsedMs);
  replaceProperty(context, Date, "now", () => wallStart + clock.elapsedMs);
  replaceProperty(context, timers, "setTimeout", async (ms: Millis) => {
    clock.elapsedMs += ms;
    await onSleep?.(ms);
  });
  syncBuiltinESMExports();
  context.after(syncBuiltinESMExports);
  return clock;
}

function replaceProperty<T extends object>(context: TestContext, object: T, name: keyof T, value: unknown): void {
  const original = object[name];
  Object.assign(object, { [name]: value });
  context.after(() => {
    object[name] = original;
  });
}
