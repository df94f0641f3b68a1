/** Advice that offers a way to silence a problem must first say how to repair it. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { backendAttributes } from "../../src/core/cib/health/backend-attributes.js";
import { DIFFERENCE_KINDS } from "../../src/core/cib/health/comparisons.js";
import { NO_CONDITIONS } from "../../src/core/cib/health/conditions.js";
import { PROBE_CAUSES } from "../../src/core/cib/health/probe-results.js";
import type { NodeStatus } from "../../src/core/cib/status.js";
import { adviseOnDifference, adviseOnProbe } from "../../src/core/health/forecast/fault-texts.js";
import { publicText } from "../../src/core/model/public-text.js";
import { buildStatusModel } from "../../src/status/model.js";
import { buildOverview } from "../../src/status/overview/overview.js";
import {
  CONFIGURATION,
  clusterState,
  FENCE,
  HAPROXY,
  member,
  NOW,
  record,
  running,
  VIP,
} from "../unit/status/cluster-states.js";
import { cannedDaemon, doneResponse } from "./support/canned-daemon.js";
import { runTool } from "./support/run-tool.js";

const SILENCER = /--port |client-ports|backend expect|conflict_wait|--no-undo|--accept-loss|passes_on/;
/** An imperative that removes the cause. To check or to read something repairs nothing. */
const REPAIR = /(^|[;:.*] |\n *)(repair|correct|open|make|start|remove|install|restart|raise) /i;

/** Returns whether the text has a silencer. */
function assertRepairsFirst(text: string): boolean {
  const position = text.search(SILENCER);
  if (position >= 0) assert.match(text.slice(0, position), REPAIR, text);
  return position >= 0;
}

test("the advice on every failure of the address probe, and on every difference of a standby", () => {
  const common = { resource: "vip", reason: publicText``, since: 0 };
  const texts = [
    ...PROBE_CAUSES.map((cause) => adviseOnProbe(CONFIGURATION, { ...common, cause, port: 80 }, "lb1")),
    ...DIFFERENCE_KINDS.map((kind) =>
      adviseOnDifference(
        CONFIGURATION,
        { ...common, kind, subject: { kind: "port", protocol: "tcp", port: 80 }, isConfirmed: true },
        "lb2",
      ),
    ),
  ];
  assert.ok(texts.filter(assertRepairsFirst).length > 0);
});

test("the advice on a port without a listener covers a server that was stopped by hand", () => {
  const failure = { resource: "vip", reason: publicText``, since: 0, cause: "no-listener", port: 80 } as const;
  assert.match(adviseOnProbe(CONFIGURATION, failure, "lb1"), /^start the server on lb1 if it is stopped, or make it/);
});

function withServers(up: number, backup: number, servers: string): NodeStatus {
  const counts = backendAttributes({ id: "haproxy.app", up, down: 2 - up, backup, disabled: 0 });
  return member(running(FENCE, VIP, HAPROXY), { attributes: { ...counts, "servers.haproxy.app": `app ${servers}` } });
}

const CONFLICT = member(
  [...running(FENCE), record(VIP, "start", { rc: 1, isAddressConflict: true }), record(VIP, "stop")],
  {
    attributes: { "fail-count-vip#start_0": "INFINITY" },
  },
);
const WORSE = member(running(FENCE, VIP, HAPROXY), {
  conditions: { ...NO_CONDITIONS, restarts: { haproxy: { test: 1, state: "worse", loss: "port 80 has closed" } } },
});

for (const [title, nodes] of [
  ["a server that is down", { lb1: withServers(1, 0, "a,ready,up,1 b,ready,down,1") }],
  ["a backend that runs on its backup", { lb1: withServers(1, 1, "a,ready,up,1 b,ready,down,1") }],
  ["an empty backend", { lb1: withServers(0, 0, "a,ready,down,1 b,ready,down,1") }],
  ["an address conflict", { lb1: CONFLICT, lb2: CONFLICT, lb3: CONFLICT }],
  ["a harmful restart", { lb1: WORSE }],
] as const) {
  test(`the status and crm why on ${title}`, async () => {
    const state = clusterState({ nodes });
    const { problems } = buildOverview(buildStatusModel(state, NOW)).verdict;
    assert.ok(problems.filter(({ advice = "" }) => assertRepairsFirst(advice)).length > 0);
    const daemon = await cannedDaemon(state, () => doneResponse("[]"));
    const { stdout } = await runTool("crm", ["why", "g-web", "--full"], daemon.socket).finally(() => daemon.close());
    assert.ok(assertRepairsFirst(stdout), stdout);
  });
}

test("every section of the troubleshooting page", () => {
  const sections = readFileSync("docs/troubleshooting.md", "utf8").split(/^## /m);
  assert.ok(sections.filter(assertRepairsFirst).length > 0);
});
