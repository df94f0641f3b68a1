import assert, { AssertionError } from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { monotonicMs } from "../../../lab/common/monotonic.js";

/** The pause grows between these limits, so that a long wait does not load the machine. */
const FIRST_PAUSE_MS = 5;
const LONGEST_PAUSE_MS = 100;

/** A test may replace the global timers. */
const { setTimeout, clearTimeout } = globalThis;

/**
 * Returns the result of the block, which is repeated until its assertions pass. Any other error ends the wait at once.
 * On timeout, rejects with the last failure. The timeout only detects a hang; do not shorten it to check speed.
 */
export async function eventually<T>(description: string, block: () => T | Promise<T>, timeoutMs = 60_000): Promise<T> {
  const deadline = monotonicMs() + timeoutMs;
  for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(pauseMs * 1.1, LONGEST_PAUSE_MS)) {
    // The last attempt starts after the deadline, because this process may have been stalled until then.
    const isLastAttempt = monotonicMs() >= deadline;
    try {
      const result = await failIfHung(description, block(), 2 * timeoutMs);
      if (typeof result === "boolean") throw new TypeError(`${description}: assert the condition; do not return it`);
      return result;
    } catch (error) {
      if (!(error instanceof AssertionError)) throw error;
      if (isLastAttempt) throw new Error(`timed out after ${timeoutMs} ms waiting for: ${description}\n${error.stack}`);
    }
    await delay(pauseMs);
  }
}

function failIfHung<T>(description: string, attempt: T | Promise<T>, limitMs: number): Promise<T> {
  let timer: NodeJS.Timeout;
  const hung = new Promise<never>((_, reject) => {
    timer = setTimeout(
      () => reject(new Error(`an attempt hung for ${limitMs} ms waiting for: ${description}`)),
      limitMs,
    );
  });
  return Promise.race([attempt, hung]).finally(() => clearTimeout(timer));
}

/** Waits until another process has written a complete line to the file. */
export function lineWritten(file: string): Promise<void> {
  return eventually(`${file} is written`, () => {
    assert.ok(existsSync(file));
    assert.match(readFileSync(file, "utf8"), /\n$/);
  });
}
