import assert from "node:assert/strict";
import { test } from "node:test";
import type { FencingRecord } from "../../../../../src/core/cib/status.js";
import type { JournalEntry } from "../../../../../src/core/journal/entry.js";
import { mergeFencingHistory } from "../../../../../src/core/node/fencer/history.js";

function record(id: string, time: number, state: FencingRecord["state"]): FencingRecord {
  const common = { target: "lb1", action: "off", origin: "quorated@lb2", delegate: "", device: "d" } as const;
  return { id, time, state, reason: "", progress: "", ...common };
}

function entry(number: number, event: FencingRecord): JournalEntry {
  const id = { view: { epoch: 1, node: "lb2", incarnation: 1 }, number };
  return { id, time: event.time, node: "lb2", event: { kind: "fencing", record: event } };
}

function statusWith(...fencing: FencingRecord[]) {
  return { nodes: {}, fencing, oneShotRequests: [] };
}

const formatStates = (records: readonly FencingRecord[]) => records.map(({ id, state }) => `${id} ${state}`);

test("a record missing from every status is recovered from the journal with its final state", () => {
  const entries = [entry(1, record("a", 1, "pending")), entry(2, record("a", 2, "succeeded"))];
  assert.deepEqual(formatStates(mergeFencingHistory([], entries, [])), ["a succeeded"]);
  assert.deepEqual(formatStates(mergeFencingHistory([statusWith(record("b", 3, "failed"))], entries, [])), [
    "a succeeded",
    "b failed",
  ]);
});

test("a finished record supersedes a pending one, and an orphaned pending record is marked as failed", () => {
  const statuses = [
    statusWith(record("a", 1, "pending"), record("b", 2, "pending")),
    statusWith(record("a", 3, "succeeded")),
  ];
  assert.deepEqual(formatStates(mergeFencingHistory(statuses, [], [])), ["b failed", "a succeeded"]);
  assert.deepEqual(formatStates(mergeFencingHistory(statuses, [], ["b"])), ["b pending", "a succeeded"]);
});

test("the newest 100 records are kept", () => {
  const allRecords = Array.from({ length: 150 }, (_, index) => record(`r${index}`, index, "succeeded"));
  const kept = mergeFencingHistory([statusWith(...allRecords)], [], []);
  assert.deepEqual([kept.length, kept[0]?.id, kept.at(-1)?.id], [100, "r50", "r149"]);
});
