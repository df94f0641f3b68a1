/**
 * Preloaded into a daemon (`node --import`). Logs how long its main thread was unable to run a timer, which is the
 * worst-case delay of a heartbeat.
 */
import { Socket } from "node:dgram";
import { write } from "node:fs";
import { isMainThread } from "node:worker_threads";

const PERIOD_MS = 2;
const REPORT_MS = 250;

if (isMainThread && process.argv[1]?.endsWith("quorated.js")) {
  // Start-up does not count: measure from the first heartbeat on.
  const { send } = Socket.prototype;
  Socket.prototype.send = function (...args: unknown[]) {
    Socket.prototype.send = send;
    measure();
    Reflect.apply(send, this, args);
  };
}

function measure(): void {
  let last = performance.now();
  let worstMs = 0;
  setInterval(() => {
    const now = performance.now();
    worstMs = Math.max(worstMs, now - last);
    last = now;
  }, PERIOD_MS).unref();
  setInterval(() => {
    write(2, `loop-delay ${Date.now()} ${worstMs.toFixed(1)}\n`, () => undefined);
    worstMs = 0;
  }, REPORT_MS).unref();
}
