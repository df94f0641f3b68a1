/** Request rates from HAProxy's counters. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { TrafficLog } from "../../../../src/agents/builtin/servers/traffic-log.js";

/** One reading every two seconds, from time 0. */
function logOf(counters: readonly number[]): TrafficLog {
  const log = new TrafficLog();
  for (const [index, requests] of counters.entries()) log.record({ requests, sessions: 3, servers: [] }, 2000 * index);
  return log;
}

test("the rate needs two readings, and continues across a reload", () => {
  assert.equal(logOf([5000]).read(0), undefined);
  assert.equal(logOf([5000, 5100]).read(0)?.current.rate, 50);
  assert.deepEqual(logOf([5000, 5100, 5200, 100, 200, 300]).read(0)?.history, [
    { time: 10_000, rate: 50, sessions: 3 },
  ]);
});

test("the history covers one hour, and can be read from a given time", () => {
  const log = logOf(Array.from({ length: 3601 }, (_, index) => index));
  assert.equal(log.read(0)?.history[0]?.time, 3_600_000);
  assert.equal(log.read(7_180_000)?.history.length, 2);
});
