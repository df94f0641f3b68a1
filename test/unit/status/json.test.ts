/** The JSON status matches its schema: no field is missing and none is undocumented. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Ajv2020 } from "ajv/dist/2020.js";
import type { ClusterState } from "../../../src/core/protocol/client-api.js";
import { statusJson } from "../../../src/status/json.js";
import { buildStatusModel } from "../../../src/status/model.js";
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
} from "./cluster-states.js";
import { SITE_PEM, stateWithFile } from "./file-states.js";

const path = join(process.env.QUORATE_ROOT ?? process.cwd(), "src/status/status.schema.json");
const schema: object = JSON.parse(readFileSync(path, "utf8"), (_, value) => forbidExtraFields(value));

/** Forbids additional properties, which the published schema allows, to detect undocumented fields. */
function forbidExtraFields(value: unknown): unknown {
  const isObjectSchema = typeof value === "object" && value !== null && "properties" in value;
  return isObjectSchema ? { ...value, additionalProperties: false } : value;
}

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
  test(`the status of a ${name} cluster matches the schema`, () => {
    const validate = new Ajv2020({ allErrors: true, formats: { "date-time": ISO_TIME } }).compile(schema);
    validate(JSON.parse(JSON.stringify(statusJson(buildStatusModel(state, NOW)))));
    assert.deepEqual(validate.errors ?? [], []);
  });
}

const ISO_TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/;
