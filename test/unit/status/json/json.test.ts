/** The JSON status matches its schema: no field is missing and none is undocumented. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import { statusJson, statusJsonWithoutScheduler } from "../../../../src/status/json/json.js";
import { STATUS } from "../../../../src/status/json/schema.js";
import { buildStatusModel } from "../../../../src/status/model.js";
import { buildOverview } from "../../../../src/status/overview/overview.js";
import {
  API,
  CONFIGURATION,
  clusterState,
  FENCE,
  HAPROXY,
  member,
  NOW,
  record,
  running,
  VIP,
} from "../cluster-states.js";
import { SITE_PEM, stateWithFile } from "../file-states.js";

const FAILING_CLUSTER: ClusterState = clusterState({
  nodes: {
    lb1: member([...running(FENCE, VIP, API), record(HAPROXY, "monitor", { interval: 10_000, callId: 99, rc: 7 })], {
      attributes: { "fail-count-haproxy#monitor_10000": "3" },
      watchdogMs: 5000,
    }),
    lb2: member([record(API, "start", { outcome: "pending", rc: -1 })]),
    lb3: { ...member(running(API)), state: "lost", awaited: { since: NOW, until: NOW + 3000 } },
  },
  configuration: {
    ...CONFIGURATION,
    constraints: [
      {
        kind: "location",
        id: "cli-ban-vip-on-lb2",
        resource: "vip",
        node: "lb2",
        score: -1_000_000,
        until: "2027-01-01",
      },
    ],
  },
  status: { oneShotRequests: [{ kind: "move", resource: "vip", to: "lb2" }] },
  state: {
    links: [{ peer: "lb2", link: 0, address: "198.18.0.2", up: false, since: NOW }],
    stalls: [{ node: "lb2", lateMs: 700, tokenMs: 1000, suggestedTokenMs: 3500, time: NOW }],
    view: { id: { epoch: 3, node: "lb1", incarnation: 1 }, members: [{ node: "lb1", incarnation: 1 }] },
    witness: {
      address: "192.0.2.9",
      port: 5403,
      algorithm: "lms",
      contact: "silent",
      grantedVotes: 0,
      maxVotes: 2,
      reason: "no route",
      leaseLeftMs: 0,
    },
  },
});

const DRIFTED_CLUSTER = stateWithFile({ lb1: { drift: { [SITE_PEM.path]: "the content differs" } } });
const STATES = { healthy: clusterState(), failing: FAILING_CLUSTER, drifted: DRIFTED_CLUSTER };

for (const [name, state] of Object.entries(STATES)) {
  test(`the status of a ${name} cluster matches its schema, with and without the scheduler`, () => {
    const model = buildStatusModel(state, NOW);
    // Parsing drops the fields that the schema does not have.
    for (const render of [statusJson, statusJsonWithoutScheduler]) {
      const status = JSON.parse(JSON.stringify(render(model)));
      assert.deepEqual(STATUS.parse(status), status);
    }
  });
}

test("the status has the verdict of the screens", () => {
  const model = buildStatusModel(FAILING_CLUSTER, NOW);
  assert.deepEqual(statusJson(model).verdict, buildOverview(model).verdict);
});
