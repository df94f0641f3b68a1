/** The incidents and the availability, as a reader of the public view gets them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { PUBLIC_PROJECTION, projectJournal } from "../../../src/core/access/projection.js";
import { EMPTY_CONFIGURATION } from "../../../src/core/cib/configuration.js";
import type { JournalEvent } from "../../../src/core/journal/event.js";
import { applySetup } from "../../../src/formats/setups/configuration.js";
import { parseSetup } from "../../../src/formats/setups/options.js";
import { availabilityOf, eventsOf, incidentsOf } from "../../../src/web/documents.js";
import { Snapshot } from "../../../src/web/snapshot.js";
import { entry, id } from "../../cli/support/failover-journal.js";
import { clusterState, NOW } from "../status/cluster-states.js";

function snapshotOf(...events: readonly JournalEvent[]): Snapshot {
  const journal = events.map((event, index) => entry(id("1@lb1", index + 1), index, event));
  const state = clusterState({
    configuration: applySetup(EMPTY_CONFIGURATION, parseSetup("address", { name: ["app"], vip: ["198.18.0.30"] }))
      .configuration,
  });
  return new Snapshot(state, projectJournal(journal, PUBLIC_PROJECTION), NOW);
}

test("a service has the name of its set-up, and a removed one has no availability", () => {
  const period = { since: NOW - 9000, isLeased: true, wasFound: false };
  const end = { time: NOW - 5000, reason: "failed", resource: "app-vip" } as const;
  const periods = [
    { ...period, service: "app-vip", end },
    { ...period, service: "removed-vip" },
  ];
  const snapshot = snapshotOf({ kind: "serving", periods });
  assert.deepEqual(
    availabilityOf(snapshot).map(({ name }) => name),
    ["app"],
  );
  assert.equal(incidentsOf(snapshot)[0]?.title, "app down: app-vip failed");
});

test("a change of the configuration shows its command, but no argument and no comment", () => {
  const change = (comment: string): JournalEvent => ({
    kind: "command",
    author: "root",
    command: { request: "replace-configuration", names: [], comment },
  });
  const events = eventsOf(snapshotOf(change("crm setup address --check SECRET"), change("crm SECRET")));
  assert.deepEqual(
    events.map(({ text }) => text),
    ["root: crm setup", "root: changed the configuration"],
  );
});
