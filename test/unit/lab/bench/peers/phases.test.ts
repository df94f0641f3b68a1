import assert from "node:assert/strict";
import { test } from "node:test";
import { findPhases } from "../../../../../lab/bench/peers/phases.js";

const LOG = (
  [
    [100, "membership.proposed", "proposing view 2@lb2: lb2 lb3"],
    [104, "membership.installed", "view 2@lb2: lb2 lb3 (without lb1)"],
    [111, "dc.ready", "join complete"],
    [112, "transition.started", "1 started (view 2): probes and monitors only"],
    [130, "node.cause", "address leases of lb1 expired"],
    [135, "transition.started", "2 started (address leases of lb1 expired): start lb-vip on lb2"],
    [138, "operation.dispatched", "dispatching start lb-vip on lb2"],
    [160, "operation.result", "start lb-vip on lb2: exit code 0"],
  ] as const
).map(([ms, event, msg]) => ({ time: new Date(ms).toISOString(), event, msg }));

test("the phases of a failover add up to the outage", () => {
  assert.deepEqual(findPhases(LOG, 170), {
    ...{ detectionMs: 110, viewChangeMs: 4, joinMs: 7, leaseWaitMs: 19 },
    ...{ schedulerMs: 5, recordMs: 3, startMs: 22 },
  });
});

test("the log of a node that is not the DC has no phases", () => {
  assert.equal(findPhases(LOG.slice(1, 2), 170), undefined);
});
