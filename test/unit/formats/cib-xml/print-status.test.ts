import assert from "node:assert/strict";
import { test } from "node:test";
import { privateAttributeName } from "../../../../src/core/cib/private-attributes.js";
import type { NodeStatus } from "../../../../src/core/cib/status.js";
import { nodeReports } from "../../../../src/core/resources/scheduler/node-reports.js";
import { printSchedulerInput } from "../../../../src/formats/cib-xml/print-status.js";
import { EMPTY_DOCUMENT, readCib, toSchedulerInput } from "../../../../src/formats/cib-xml/reader.js";
import { CONFIGURATION, clusterState, member, NOW, record, VIP } from "../../status/cluster-states.js";

/** Prints a cluster in which lb2 has this status, and reads it back. */
function roundTrip(lb2: NodeStatus, quorate = true) {
  const { status } = clusterState({ nodes: { lb2 } });
  const original = {
    ...toSchedulerInput(EMPTY_DOCUMENT, NOW),
    configuration: CONFIGURATION,
    status,
    quorate,
    dc: "lb3",
  };
  const input = toSchedulerInput(readCib(printSchedulerInput(original, {}), "cib.xml"), NOW);
  return { input, before: nodeReports(original).get("lb2"), after: nodeReports(input).get("lb2") };
}

test("a CIB keeps quorum and the DC", () => {
  for (const quorate of [true, false]) {
    const { input } = roundTrip(member([]), quorate);
    assert.deepEqual([input.quorate, input.dc], [quorate, "lb3"]);
  }
});

test("a CIB tells a lost node from one that has left", () => {
  for (const state of ["member", "lost", "left"] as const)
    assert.equal(roundTrip(member([], { state })).after?.state, state);
});

test("a CIB omits private attributes", () => {
  const attributes = { pingd: "100", [privateAttributeName("lsn")]: "7" };
  assert.deepEqual(roundTrip(member([], { attributes })).after?.attributes, { pingd: "100" });
});

test("a CIB keeps the result of an operation", () => {
  const failed = record(VIP, "monitor", {
    interval: 10_000,
    rc: 7,
    expectedRc: 8,
    exitReason: "gone",
    queueMs: 3,
    digest: "abc",
  });
  const { before, after } = roundTrip(member([failed]));
  const original = before?.histories[0]?.operations[0];
  assert.ok(original);
  for (const field of [
    "operation",
    "interval",
    "callId",
    "rc",
    "expectedRc",
    "status",
    "exitReason",
    "changedAt",
    "execMs",
    "queueMs",
    "digest",
  ] as const)
    assert.equal(after?.histories[0]?.operations[0]?.[field], original[field], field);
});
