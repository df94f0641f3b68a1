/** How the status and corosync-qdevice-tool report the witness. */

import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClusterState, WitnessStatus } from "../../../../src/core/protocol/client-api.js";
import { DEFAULT_DISPLAY } from "../../../../src/status/display-options.js";
import { statusJson } from "../../../../src/status/json/json.js";
import { buildStatusModel } from "../../../../src/status/model.js";
import { checkHealth } from "../../../../src/status/problems/summary.js";
import { plainText } from "../../../../src/status/text/lines.js";
import { statusText } from "../../../../src/status/text/status-text.js";
import { qdeviceLines } from "../../../../src/status/text/witness-lines.js";
import { membershipConfig } from "../../core/cluster/quorum/membership-configs.js";
import { clusterState, NOW } from "../cluster-states.js";

const OPTIONS = { address: "198.18.0.9", port: 5403, algorithm: "ffsplit", tieBreaker: { kind: "lowest" } } as const;
const GRANTED: WitnessStatus = {
  address: "198.18.0.9",
  port: 5403,
  algorithm: "ffsplit",
  contact: "answers",
  grantedVotes: 1,
  maxVotes: 1,
  reason: "",
  leaseLeftMs: 2840,
};
const UNREACHABLE: WitnessStatus = {
  ...GRANTED,
  contact: "silent",
  grantedVotes: 0,
  leaseLeftMs: 0,
  reason: "connect ECONNREFUSED",
};
const REFUSED: WitnessStatus = {
  ...GRANTED,
  grantedVotes: 0,
  leaseLeftMs: 0,
  reason: "view 2@lb3 (lb3 lb4) is preferred",
};

function stateWith(witness: WitnessStatus): ClusterState {
  return clusterState({ state: { membership: membershipConfig("lb1 lb2", { witness: OPTIONS }), witness } });
}

function renderSummary(witness: WitnessStatus, detail: boolean): string[] {
  const screen = statusText(buildStatusModel(stateWith(witness), NOW), { ...DEFAULT_DISPLAY, detail });
  return screen.map(plainText).filter((text) => text.includes("Witness:"));
}

test("the summary shows an unreachable witness always, and a reachable one only in detail", () => {
  assert.deepEqual(renderSummary(GRANTED, false), []);
  assert.deepEqual(renderSummary(GRANTED, true), [
    "  * Witness: 198.18.0.9:5403 (ffsplit) grants 1 of 1 votes, lease expires in 2.8 s",
  ]);
  assert.deepEqual(renderSummary(REFUSED, true), [
    "  * Witness: 198.18.0.9:5403 (ffsplit) grants 0 of 1 votes: view 2@lb3 (lb3 lb4) is preferred",
  ]);
  const silent = ["  * Witness: 198.18.0.9:5403 is unreachable from lb1 (connect ECONNREFUSED)"];
  assert.deepEqual([renderSummary(UNREACHABLE, false), renderSummary(UNREACHABLE, true)], [silent, silent]);
});

test("without quorum, the summary says why the witness grants no votes", () => {
  const screen = statusText(buildStatusModel({ ...stateWith(REFUSED), quorate: false }, NOW), DEFAULT_DISPLAY);
  assert.match(screen.map(plainText).join("\n"), /Witness: .* grants 0 of 1 votes: view 2@lb3/);
});

test("an unreachable witness is a warning in crm_mon -s", () => {
  const health = (witness: WitnessStatus) => checkHealth(buildStatusModel(stateWith(witness), NOW)).text;
  assert.match(health(UNREACHABLE), /witness: 198.18.0.9:5403 is unreachable from lb1/);
  assert.doesNotMatch(health(GRANTED), /witness/);
});

test("the JSON status includes the witness, or null if there is none", () => {
  const { grantedVotes: votes, maxVotes, reason, ...otherFields } = GRANTED;
  const expected = { ...otherFields, votes, maxVotes, reason };
  assert.deepEqual(statusJson(buildStatusModel(stateWith(GRANTED), NOW)).witness, expected);
  assert.equal(statusJson(buildStatusModel(clusterState(), NOW)).witness, null);
});

test("the witness status has the format of corosync-qdevice-tool", () => {
  const id = { epoch: 7, node: "lb1", incarnation: 1 };
  const view = { id, members: [{ node: "lb1", incarnation: 1 }] };
  assert.deepEqual(qdeviceLines({ ...stateWith(GRANTED), view }), [
    "Qdevice information",
    "-------------------",
    "Model:                  Net",
    "Node ID:                1",
    "Configured node list:",
    "    0   Node ID = 1",
    "    1   Node ID = 2",
    "Membership node list:   1",
    "",
    "Qdevice-net information",
    "-----------------------",
    "Cluster name:           web",
    "QNetd host:             198.18.0.9:5403",
    "Algorithm:              Fifty-Fifty split",
    "Tie-breaker:            Node with lowest node ID",
    "State:                  Connected",
    "Votes:                  1 of 1",
    "Lease:                  2.8 s left",
  ]);
  assert.deepEqual(qdeviceLines(stateWith(UNREACHABLE)).slice(-3), [
    "State:                  Connect failed",
    "Votes:                  0 of 1",
    "Reason:                 connect ECONNREFUSED",
  ]);
  assert.deepEqual(qdeviceLines(clusterState()), ["no witness is configured (quorum.witness)"]);
});
