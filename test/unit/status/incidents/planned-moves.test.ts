// Tags: full
/** A planned move is an outage only if its clients notice it. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../sim/node-core.js";
import { findOutages } from "../../../../src/status/incidents/availability.js";
import { findIncidents } from "../../../../src/status/incidents/incidents.js";
import { journalAfter, journalWithCore } from "./two-services.js";

function interruptedBy(...steps: readonly string[]): string[] {
  return findOutages(journalAfter(...steps)).outages.map(({ service }) => service);
}

test("a handover is no outage, not even while the nodes are still reporting it", () => {
  const journal = journalAfter("op-slow web migrate_from takes=500ms", "crm node standby gamma");
  assert.match(findIncidents(journal)[0]?.result ?? "", /web migrated/);
  for (const index of journal.keys()) assert.deepEqual(findOutages(journal.slice(0, index + 1)).outages, []);
});

test("a move that stops and starts a server is an outage, however short", () => {
  assert.deepEqual(interruptedBy("crm node standby alpha"), ["db"]);
});

test("a handover that is slow or fails is an outage", () => {
  assert.deepEqual(interruptedBy("op-slow web migrate_from takes=3s", "crm node standby gamma"), ["web"]);
  assert.deepEqual(interruptedBy("op-fail web migrate_from rc=1 times=1", "crm node standby gamma"), ["web"]);
});

test("a handover that falls back to a plain move on either node is an outage", () => {
  for (const nodes of [["gamma"], ["alpha", "beta"]]) {
    const step: typeof productionCore.step = (state, input, now) =>
      input.kind === "operation-finished" && nodes.includes(productionCore.clusterState(state).self)
        ? productionCore.step(state, { ...input, result: { ...input.result, exitReason: "no nftables" } }, now)
        : productionCore.step(state, input, now);
    const journal = journalWithCore({ ...productionCore, step }, ["crm node standby gamma"]);
    assert.deepEqual(
      findOutages(journal).outages.map(({ service }) => service),
      ["web"],
    );
  }
});
