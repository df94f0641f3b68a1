/** Incidents in journals whose nodes disagree about the time of day. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JournalEntry } from "../../../../src/core/journal/entry.js";
import type { JournalEvent } from "../../../../src/core/journal/event.js";
import { findIncidents } from "../../../../src/status/incidents/incidents.js";

const HOUR_MS = 3_600_000;
const START = 100 * HOUR_MS;

type Row = readonly [node: string, steadyMs: number, clockShiftMs: number, event: JournalEvent];

function journalOf(...rows: readonly Row[]): JournalEntry[] {
  return rows.map(([node, steadyMs, clockShiftMs, event], index) => ({
    id: { view: { epoch: 1, node: "b", incarnation: 1 }, number: index + 1 },
    time: START + steadyMs + clockShiftMs,
    clockShiftMs,
    node,
    event,
  }));
}

function serving(since: number): JournalEvent {
  return { kind: "serving", periods: [{ service: "vip", since, isLeased: true, wasFound: false }] };
}

test("an outage has its real length, and the DC's time of day, although the clocks differ", () => {
  const [incident] = findIncidents(
    journalOf(
      ["a", 0, 2 * HOUR_MS, serving(START + 2 * HOUR_MS)],
      ["b", 60_000, HOUR_MS, { kind: "view", members: ["b", "c"], joined: [], lost: ["a"], left: [], silentMs: 1000 }],
      ["c", 60_350, -HOUR_MS, serving(START + 60_100 - HOUR_MS)],
    ),
  );
  assert.equal(incident?.outage?.totalMs, 1000);
  assert.equal(incident?.time, START + 59_000 + HOUR_MS);
});

test("the reports of one fault by several nodes are one incident, but each crash is its own", () => {
  const fault = { kind: "fault", peer: "a", message: "the executor of a does not respond" } as const;
  const crash = { ...fault, message: "crashed", isCrash: true };
  const journal = journalOf(["a", 0, 0, fault], ["b", 100, HOUR_MS, fault], ["a", 200, 0, crash], ["a", 900, 0, crash]);
  assert.deepEqual(
    findIncidents(journal).map(({ title }) => title),
    ["crashed", "crashed", fault.message],
  );
});
