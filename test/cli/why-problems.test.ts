/** `crm why` names every problem that affects the service, and no other. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ManagedFile } from "../../src/core/cib/files/managed-files.js";
import { NO_CONDITIONS, type NodeConditions } from "../../src/core/cib/health/conditions.js";
import { optionsOf } from "../../src/core/cib/options/attribute-sets.js";
import type { ClusterState } from "../../src/core/protocol/client-api.js";
import { CONFIGURATION, clusterState, member, NOW } from "../unit/status/cluster-states.js";
import { SITE_PEM, stateWithFile } from "../unit/status/file-states.js";
import { cannedDaemon, doneResponse } from "./support/canned-daemon.js";
import { runTool } from "./support/run-tool.js";

async function why(resource: string, state: ClusterState): Promise<string> {
  const daemon = await cannedDaemon(state, () => doneResponse("[]"));
  return (await runTool("crm", ["why", resource], daemon.socket).finally(() => daemon.close())).stdout;
}

function withFile(changes: Partial<ManagedFile>): ClusterState {
  const state = stateWithFile();
  const files = { current: [{ ...SITE_PEM, ...changes }], previous: [], results: [] };
  return { ...state, revision: { ...state.revision, files } };
}

function onHolder(conditions: Partial<NodeConditions>, attributes = {}): ClusterState {
  const lb1 = clusterState().status.nodes.lb1 ?? member([]);
  return clusterState({ nodes: { lb1: { ...lb1, attributes, conditions: { ...NO_CONDITIONS, ...conditions } } } });
}

const PIN = { kind: "location", id: "cli-prefer-g-web", resource: "g-web", node: "lb1", score: 1_000_000 } as const;

for (const [title, state, expected] of [
  [
    "an expired certificate",
    withFile({ expires: 1 }),
    /is degraded on lb1: certificate .*\* certificate \S+ expired .*renew it/s,
  ],
  ["an expiring certificate", withFile({ expires: Date.now() + 86_400_000 }), /is up .*\* certificate \S+ expires /s],
  ["a file that has drifted", stateWithFile({ lb2: { drift: { [SITE_PEM.path]: "" } } }), /has drifted on lb2; keep/],
  ["an unloaded file", onHolder({}, { "unloaded-files.haproxy": "invalid /etc/a.cfg" }), /a.cfg has changed on lb1/],
  [
    "a harmful restart",
    onHolder({ restarts: { haproxy: { test: 1, state: "worse", loss: "port 80" } } }),
    /worse after/,
  ],
  ["a pin", clusterState({ configuration: { ...CONFIGURATION, constraints: [PIN] } }), /pinned resource: g-web on lb1/],
] as const) {
  test(`crm why names ${title}, but not for another service`, async () => {
    assert.match(await why("g-web", state), expected);
    assert.doesNotMatch(await why("cl-api", state), /Problems:/);
  });
}

test("crm why names the problems of the cluster and of the holder, but not those of an alert", async () => {
  const properties = optionsOf({ "stonith-enabled": "true", "maintenance-mode": "true" });
  const inMaintenance = clusterState({ configuration: { ...CONFIGURATION, properties } });
  assert.match(await why("g-web", inMaintenance), /\* maintenance mode: .*crm maintenance off/);
  const stalls = [{ node: "lb1", time: NOW, lateMs: 900, tokenMs: 1000, suggestedTokenMs: 3000 }];
  assert.match(await why("g-web", clusterState({ state: { stalls } })), /\* stalled node: lb1/);
  assert.doesNotMatch(await why("g-web", onHolder({ alerts: [{ alert: "pager", reason: "no route" }] })), /pager/);
});
