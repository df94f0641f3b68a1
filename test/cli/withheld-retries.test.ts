/** The replica of a promotable clone has been banned from lb2 for an hour. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { awaitsManualCleanup, mayCleanUpAfterUndo } from "../../src/core/change/undo-cleanup.js";
import { inputWithSecrets } from "../../src/core/client/scheduler-input.js";
import type { ClusterState } from "../../src/core/protocol/client-api.js";
import { runScheduler } from "../../src/core/resources/scheduler/pipeline.js";
import { stateOf } from "../unit/core/change/watch-states.js";
import { clusterState, member, NOW, primitive, record, stopped } from "../unit/status/cluster-states.js";
import { cannedDaemon, doneResponse } from "./support/canned-daemon.js";
import { runTool } from "./support/run-tool.js";

const DB = primitive("db", "ocf:test:Stateful");
const FAILED_AT = NOW - 3_600_000;

function bannedReplica({
  hasPrimary = false,
  meta = "",
  operations = "",
  failureTimeout = "10min",
} = {}): ClusterState {
  const { configuration } = stateOf(`property stonith-enabled=false failure-retry-max-delay=20s
    rsc_defaults failure-timeout=${failureTimeout}
    primitive db ocf:test:Stateful ${operations}
    clone dbs db meta promotable=true ${meta}`).revision;
  const standby = member(stopped(DB), { attributes: { standby: "on" } });
  const primary = member([record(DB, "start"), record(DB, "promote")], { attributes: { "master-db": "10" } });
  const lb2 = member([record(DB, "start", { rc: 1, lastRcChange: FAILED_AT }), record(DB, "stop")], {
    attributes: { "fail-count-db#start_0": "INFINITY", "last-failure-db#start_0": String(FAILED_AT / 1000) },
  });
  return clusterState({ configuration, nodes: { lb1: hasPrimary ? primary : standby, lb2, lb3: standby } });
}

function liftsBan(options: Parameters<typeof bannedReplica>[0]): boolean {
  return runScheduler(inputWithSecrets(bannedReplica(options), NOW)).graph.actions.some(({ kind }) => kind === "clear");
}

test("a retry lifts the ban only if the clone has opted in", () => {
  assert.equal(liftsBan({ failureTimeout: "0" }), false);
  assert.equal(liftsBan({ failureTimeout: "0", meta: "failure-retry-promote=true" }), true);
});

test("the failure-timeout of a new cluster lifts it only while there is a primary", () => {
  assert.equal(liftsBan({ hasPrimary: false }), false);
  assert.equal(liftsBan({ hasPrimary: true }), true);
});

test("the administrator's failure-timeout always lifts it", () => {
  assert.equal(liftsBan({ failureTimeout: "5min" }), true);
  assert.equal(liftsBan({ meta: "failure-timeout=10min" }), true);
});

test("an undo cleans up only the former primary", () => {
  const before = bannedReplica({ hasPrimary: true });
  assert.equal(mayCleanUpAfterUndo(before, "db", "lb1", NOW), true);
  assert.equal(mayCleanUpAfterUndo(before, "db", "lb2", NOW), false);
});

test("an undo leaves a failure alone if its on-fail asks for that", () => {
  const awaits = (operations: string) => awaitsManualCleanup(bannedReplica({ operations }), "db", "lb2", NOW);
  assert.equal(awaits("op start on-fail=block"), true);
  assert.equal(awaits("op start on-fail=stop"), true);
  assert.equal(awaits("op start on-fail=restart op stop on-fail=block"), false);
});

for (const line of ["status", "why dbs"]) {
  test(`crm ${line} says why nothing is retried, and names the commands`, async () => {
    const daemon = await cannedDaemon(bannedReplica(), () => doneResponse("[]"));
    const { stdout } = await runTool("crm", line.split(" "), daemon.socket).finally(() => daemon.close());
    assert.match(stdout, /db is not retried.*cleanup db lb2.*meta dbs set failure-retry-promote true/s);
  });
}
