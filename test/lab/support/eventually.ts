import { existsSync, readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { monotonicMs } from "../../../lab/common/monotonic.js";

/** Polls until the condition holds. The timeout only detects a hang; do not shorten it to check speed. */
export async function eventually(
  description: string,
  condition: () => boolean | Promise<boolean>,
  timeoutMs = 60_000,
): Promise<void> {
  for (const deadline = monotonicMs() + timeoutMs; monotonicMs() < deadline; await delay(5)) {
    if (await condition()) return;
  }
  throw new Error(`timed out after ${timeoutMs} ms waiting for: ${description}`);
}

/** Waits until another process has written a complete line to the file. */
export function lineWritten(file: string): Promise<void> {
  return eventually(`${file} is written`, () => existsSync(file) && readFileSync(file, "utf8").endsWith("\n"));
}
