import assert from "node:assert/strict";
import { test } from "node:test";
import { measureOutage, measureWorstOutage } from "../../../../lab/measure/outage.js";
import type { ProbeResult } from "../../../../lab/measure/probe-result.js";

const succeeded = (sentMs: number, tookMs = 1): ProbeResult => ({
  host: "a",
  dueMs: sentMs,
  sentMs,
  endedMs: sentMs + tookMs,
  servedBy: "web1",
});
const failed = (sentMs: number): ProbeResult => ({
  host: "a",
  dueMs: sentMs,
  sentMs,
  endedMs: sentMs + 2,
  error: "refused",
});

/** Returns one request every 5 ms, from 0 up to `toMs`. */
function requests(toMs: number, createResult: (sentMs: number) => ProbeResult): ProbeResult[] {
  return Array.from({ length: toMs / 5 }, (_, index) => createResult(index * 5));
}

test("without an outage the gap is the time between two requests", () => {
  const outage = measureOutage(
    requests(2000, (sentAt) => succeeded(sentAt)),
    { fromMs: 0, toMs: 2000 },
  );
  assert.deepEqual(outage, {
    requests: 400,
    failed: 0,
    downtimeMs: 5,
    failingUntilMs: 0,
    recovered: true,
    slowestMs: 1,
    proberLateMs: 0,
  });
});

test("an outage lasts from the last response before it to the first response after it", () => {
  const results = requests(2000, (sentAt) => (sentAt >= 500 && sentAt < 800 ? failed(sentAt) : succeeded(sentAt)));
  const outage = measureOutage(results, { fromMs: 0, toMs: 2000 });
  assert.equal(outage.failed, 60);
  assert.equal(outage.downtimeMs, 305);
  assert.equal(outage.firstError, "refused");
  assert.equal(outage.recovered, true);
});

test("an outage of every third request has short gaps, but lasts until the last failure", () => {
  const results = requests(2000, (sentAt) => (sentAt <= 795 && sentAt % 15 === 0 ? failed(sentAt) : succeeded(sentAt)));
  const outage = measureOutage(results, { fromMs: 500, toMs: 2000 });
  assert.deepEqual([outage.downtimeMs, outage.failingUntilMs], [10, 295]);
});

test("delayed responses count as downtime but not as failures", () => {
  const results = requests(2000, (sentAt) =>
    sentAt >= 500 && sentAt < 800 ? succeeded(sentAt, 801 - sentAt) : succeeded(sentAt),
  );
  const outage = measureOutage(results, { fromMs: 0, toMs: 2000 });
  assert.equal(outage.failed, 0);
  assert.equal(outage.downtimeMs, 305);
  assert.equal(outage.slowestMs, 301);
});

test("an ongoing outage counts up to the end of the window", () => {
  const results = requests(3000, (sentAt) => (sentAt >= 1000 ? failed(sentAt) : succeeded(sentAt)));
  const outage = measureOutage(results, { fromMs: 0, toMs: 3000 });
  assert.equal(outage.recovered, false);
  assert.equal(outage.downtimeMs, 3000 - 996);
});

test("a stalled prober reports its delay", () => {
  const results = requests(2000, (sentAt) =>
    sentAt >= 500 && sentAt < 900 ? { ...succeeded(900), dueMs: sentAt } : succeeded(sentAt),
  );
  const outage = measureOutage(results, { fromMs: 0, toMs: 2000 });
  assert.equal(outage.proberLateMs, 400);
  assert.equal(outage.downtimeMs, 405);
});

test("only requests sent in the window count", () => {
  const results = requests(2000, (sentAt) => (sentAt < 500 ? failed(sentAt) : succeeded(sentAt)));
  const outage = measureOutage(results, { fromMs: 1000, toMs: 1500 });
  assert.deepEqual([outage.requests, outage.failed], [100, 0]);
});

test("the responses of one host do not hide the outage of another", () => {
  const results = [...requests(2000, succeeded), { ...succeeded(499), host: "b" }];
  const downtimeOf = (...hosts: string[]) => measureWorstOutage(results, hosts, { fromMs: 0, toMs: 2000 }).downtimeMs;
  assert.deepEqual([downtimeOf("a"), downtimeOf("a", "b"), downtimeOf("a", "silent")], [5, 1500, 2000]);
});
