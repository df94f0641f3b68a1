/** The operations that the DC holds back: retries after failures, and those with a `start-delay`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { retryDelayMs } from "../../../../../src/core/node/controller/backoff.js";
import { eventsOf } from "../scenario-events.js";

/** Starts a resource with these operations on a single node, and counts the attempts during the steps. */
function countStarts(operations: string, steps: readonly string[]): number {
  const configuration = [
    "property stonith-enabled=false start-failure-is-fatal=false",
    `primitive db ocf:test:Dummy meta target-role=Stopped ${operations}`,
  ];
  const events = eventsOf("operation.dispatched", "a", configuration, ["crm resource start db", ...steps]);
  return events.filter((event) => event.includes("start:db")).length;
}

test("the delay before a retry doubles up to 30 s", () => {
  assert.deepEqual([1, 2, 3, 5, 6, 99].map(retryDelayMs), [1000, 2000, 4000, 16_000, 30_000, 30_000]);
});

const BACKOFF_CASES = [
  ["is retried twice at once", ["run for=1s"], 3],
  ["is then retried with growing delays", ["run for=5s"], 5],
  ["is retried at once after a cleanup", ["run for=2s", "crm resource cleanup db", "run for=1s"], 7],
] as const;

for (const [title, steps, starts] of BACKOFF_CASES) {
  test(`a failed start ${title}`, () => {
    assert.equal(countStarts("", ["op-fail db start rc=1 on a times=20", ...steps]), starts);
  });
}

const START_DELAY_CASES = [
  ["holds the start back", ["run for=1900ms"], 0],
  ["continues in a new transition", ["run for=1s", "attribute a x 1", "run for=1200ms"], 1],
  ["applies again to a restart", ["run for=3s", "crm resource restart db", "run for=1s"], 1],
  [
    "begins again after the start was abandoned",
    ["run for=1s", "crm resource stop db", "run for=2s", "crm resource start db", "run for=1s"],
    0,
  ],
] as const;

for (const [title, steps, starts] of START_DELAY_CASES) {
  test(`start-delay ${title}`, () => assert.equal(countStarts("op start start-delay=2s", steps), starts));
}
