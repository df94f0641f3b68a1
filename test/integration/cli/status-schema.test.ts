/** Validates the XML status against Pacemaker's schema. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { test } from "node:test";
import type { ClusterState } from "../../../src/core/protocol/client-api.js";
import { FULL_DISPLAY } from "../../../src/status/display-options.js";
import { buildStatusModel } from "../../../src/status/model.js";
import { statusXml } from "../../../src/status/xml/status-xml.js";
import {
  API,
  CONFIGURATION,
  clusterState,
  FENCE,
  FENCING_TESTS,
  HAPROXY,
  member,
  NOW,
  record,
  running,
  VIP,
} from "../../unit/status/cluster-states.js";

const SCHEMA = "/usr/share/pacemaker/api/api-result.rng";

test("the XML status of healthy and failing clusters conforms to Pacemaker's schema", {
  skip: !existsSync(SCHEMA) && "not installed: pacemaker-common",
}, () => {
  const failed = record(HAPROXY, "monitor", {
    interval: 10_000,
    callId: 99,
    outcome: "timed-out",
    exitReason: `"<slow>"`,
  });
  const fencing = {
    id: "1",
    target: "lb3",
    origin: "quorated@lb1",
    delegate: "",
    device: "",
    reason: "",
    progress: "",
  };
  const states: readonly ClusterState[] = [
    clusterState(),
    clusterState({ state: { dc: undefined, quorate: false } }),
    clusterState({
      nodes: {
        lb1: member([...running(FENCE, VIP, API), failed], { attributes: { pingd: "1000" } }),
        lb3: { ...member(running(API)), state: "lost" },
      },
      configuration: {
        ...CONFIGURATION,
        constraints: [{ kind: "location", id: "l-ban", resource: "cl-api", node: "lb3", score: -1, role: "Promoted" }],
      },
      status: {
        fencing: [
          { ...fencing, action: "off", state: "failed", reason: "no answer", time: NOW },
          { ...fencing, action: "reboot", state: "pending", time: NOW },
          ...FENCING_TESTS,
        ],
      },
    }),
  ];
  for (const state of states) {
    const input = statusXml(buildStatusModel(state, NOW), FULL_DISPLAY);
    const { status, stderr } = spawnSync("xmllint", ["--noout", "--relaxng", SCHEMA, "-"], { input, encoding: "utf8" });
    assert.equal(status, 0, stderr);
  }
});
