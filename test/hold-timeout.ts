import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import { eventually } from "./lab/support/eventually.js";

const LONGEST_TIMER_MS = 2 ** 31 - 1;

/**
 * Keeps every global `setTimeout` of exactly `timeoutMs` from firing by itself until the test ends; other timers are
 * unaffected. A test can thus wait for a real process to reach some state first, however slow the machine is.
 *
 * Returns a function that waits until such a timer is set, and fires the latest.
 */
export function holdTimeout(context: TestContext, timeoutMs: number): () => Promise<void> {
  const realSetTimeout = globalThis.setTimeout;
  let expire: (() => void) | undefined;
  context.mock.method(
    globalThis,
    "setTimeout",
    (callback: (...args: unknown[]) => void, ms: number, ...args: unknown[]) => {
      if (ms !== timeoutMs) return realSetTimeout(callback, ms, ...args);
      expire = () => callback(...args);
      return realSetTimeout(() => undefined, LONGEST_TIMER_MS).unref();
    },
  );
  return async () => {
    await eventually(`a timer of ${timeoutMs} ms is set`, () => assert.notEqual(expire, undefined));
    expire?.();
    expire = undefined;
  };
}
