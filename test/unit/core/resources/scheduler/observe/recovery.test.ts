/**
 * The response to failed operations, changed definitions and node states. Each case gives an operation history and the
 * expected actions, in the notation of situation.ts.
 */
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type { PartialMembership } from "../../../../../../src/core/cib/imported-status.js";
import { lockAttribute } from "../../../../../../src/core/cib/shutdown-locks.js";
import { currentView } from "../../../../../../src/core/resources/scheduler/current.js";
import { runScheduler } from "../../../../../../src/core/resources/scheduler/pipeline.js";
import { computeDigest } from "../../../../../../src/core/resources/scheduler/resolve/digest.js";
import { monitor, operation } from "../small-cluster.js";
import {
  applyTransition,
  buildInput,
  DOWN,
  expectAfter,
  HISTORY_START,
  LOST,
  NO_FENCING,
  type Situation,
} from "./situation.js";

const PROMOTABLE = { promotable: "true", "clone-max": "2" };

function onFail(name: string, value: string): Situation {
  return {
    operations: [name === "monitor" ? monitor(10_000, { "on-fail": value }) : operation(name, { "on-fail": value })],
  };
}

function withFailCount(key: string, count = "INFINITY", time = HISTORY_START): Situation {
  return { nodes: { a: { attributes: { [`fail-count-r#${key}`]: count, [`last-failure-r#${key}`]: String(time) } } } };
}

const RESPONSES = {
  ignore: { start: "", stop: "a:start", promote: "" },
  block: { start: "", stop: "", promote: "" },
  demote: { start: "a:stop a:start", stop: "a:fence b:start", promote: "a:demote a:promote" },
  restart: { start: "a:stop a:start", stop: "a:stop b:start", promote: "a:demote a:stop a:start b:promote" },
  stop: { start: "a:stop", stop: "a:fence b:start", promote: "a:demote a:stop b:stop" },
  standby: { start: "a:stop b:start", stop: "a:fence b:start", promote: "a:demote a:stop c:start b:promote" },
  fence: { start: "a:fence b:start", stop: "a:fence b:start", promote: "a:fence c:start b:promote" },
};

for (const [value, { start, stop, promote }] of Object.entries(RESPONSES)) {
  describe(`on-fail=${value}`, () => {
    expectAfter("a:start=1", start, onFail("start", value));
    expectAfter("a:start a:monitor@10=7", start, onFail("monitor", value));
    expectAfter("a:start a:stop=1", stop, onFail("stop", value));
    expectAfter("a:start b:start a:promote=1", promote, { ...onFail("promote", value), clone: PROMOTABLE });
  });
}

describe("ignored failures", () => {
  expectAfter("a:start=6", "", { ...onFail("start", "ignore"), ...withFailCount("start_0") });
  expectAfter("a:start a:monitor@10=missing", "a:stop b:start", onFail("monitor", "ignore"));
  expectAfter("a:start a:monitor@10=7", "", {
    operations: [monitor(10_000, { "on-fail": "ignore", enabled: "false" })],
  });
  expectAfter("a:start a:report@10=1", "", withFailCount("report_10000"));
});

describe("failed stops", () => {
  expectAfter("a:start a:stop=1", "", { properties: NO_FENCING });
  expectAfter("a:start a:stop=1", "", { properties: NO_FENCING, ...onFail("stop", "fence") });
  expectAfter("a:start a:stop=1", "", { properties: NO_FENCING, input: { quorate: false } });
  expectAfter("a:start a:stop=1", "a:fence", { input: { quorate: false } });
  expectAfter("a:start a:stop=1", "a:fence b:start", { ...onFail("stop", "block"), nodes: { a: LOST } });
});

describe("exit codes", () => {
  expectAfter("a:monitor=190/7", "");
  expectAfter("a:monitor=1/7", "a:stop a:start");
  expectAfter("a:monitor=5/7", "b:start");
  expectAfter("a:start=4 a:stop", "b:start");
  expectAfter("a:start=6 a:stop", "");
  expectAfter("a:start a:monitor@10=1 a:monitor@20", "a:stop a:start");
  expectAfter("a:monitor=9/7 b:start", "a:demote a:stop a:start a:promote", { clone: PROMOTABLE });
  expectAfter("a:promote a:demote=1 b:start", "a:stop a:start a:promote", { clone: PROMOTABLE });
});

describe("failure-timeout", () => {
  const meta = { "failure-timeout": "60s" };
  expectAfter("a:start=5 a:stop", "a:start", { meta, ...withFailCount("start_0") });
  // A probe might overlook what the start has left behind.
  expectAfter("a:start=1", "a:stop a:start", { meta, ...withFailCount("start_0") });
  expectAfter("a:start a:stop=1", "a:stop b:start", { meta, properties: NO_FENCING, prefer: "b" });
  expectAfter("a:start a:stop=1", "", { meta, ...onFail("stop", "block"), prefer: "b" });
  expectAfter("a:start=1 a:stop b:start", "b:stop a:start", { meta, ...withFailCount("start_0"), prefer: "a" });
  // With the default of a new cluster, a failed start is kept while the resource runs elsewhere, unless that disrupts something.
  const anHourLater = { now: (HISTORY_START + 3600) * 1000 };
  const keptStart = { rscDefaults: { "failure-timeout": "10min" }, input: anHourLater, ...withFailCount("start_0") };
  expectAfter("a:start=1 a:stop b:start", "", { ...keptStart, prefer: "a" });
  expectAfter("a:start=6 a:stop b:start", "", { ...keptStart, prefer: "b" });
  for (const response of ["stop", "fence"])
    expectAfter("a:start=1 a:stop b:start", "", { ...keptStart, ...onFail("start", response), prefer: "b" });

  test("the next check is due when the latest failure expires", () => {
    const input = buildInput("a:start=1 a:stop", { meta, ...withFailCount("start_0", "1", HISTORY_START + 90) });
    assert.equal(currentView(input).observation.recheckAt, (HISTORY_START + 150) * 1000);
  });
});

describe("changed definitions", () => {
  const params = { port: "80" };
  expectAfter("a:start", "a:stop a:start", { params });
  expectAfter("a:monitor=0/7", "a:stop a:start", { params });
  expectAfter("a:monitor=2/7", "a:monitor a:start", { params });
  const reloadable = { restartDigest: computeDigest({}), restartNames: [] };
  expectAfter("a:start=pending", "a:stop a:start", { params, record: reloadable });
  expectAfter("a:start", "a:stop a:start", { operations: [operation("start", { trace_ra: "1" })], record: reloadable });
  expectAfter("a:start", "a:reload-agent", {
    params,
    record: { restartDigest: computeDigest({}), restartNames: ["ip"] },
  });
  expectAfter("a:start", "a:stop a:start", {
    params,
    record: { restartDigest: computeDigest({}), restartNames: ["port"] },
  });
  expectAfter("a:start", "", {
    params,
    record: { imported: { xml: {}, status: 0, secureDigest: computeDigest({}), secureNames: ["port"] } },
  });
  expectAfter("a:start", "a:stop a:start", { params: { id: "7" } });
  expectAfter("a:start=6 a:stop", "a:start", { params, ...withFailCount("start_0") });
  expectAfter("a:start=6 a:stop", "", { params: { password: "lrm://" }, ...withFailCount("start_0") });
  expectAfter("a:start", "a:stop a:start", { historyOnA: { agent: { class: "systemd", type: "r" } } });
});

describe("instances recorded under another id", () => {
  const historyOnA = { resource: "r:4" };
  expectAfter("a:start", "", { historyOnA, clone: { "clone-max": "1" } });
  expectAfter("a:start", "a:stop", { historyOnA, clone: { "target-role": "Stopped" } });
});

describe("nodes", () => {
  const partial = (membership: PartialMembership) => ({ imported: { utilization: {}, partial: membership } });
  const joining = { ...DOWN, ...partial({ kind: "joining", waitingSince: HISTORY_START * 1000 }), operations: {} };
  expectAfter("a:start", "a:fence b:start", { nodes: { a: DOWN } });
  expectAfter("a:start", "a:fence b:start", { nodes: { a: { ...LOST, ...partial({ kind: "daemon-lost" }) } } });
  expectAfter("a:start", "a:fence b:start", { nodes: { a: { attributes: { terminate: "5" } } } });
  expectAfter("a:start", "", { nodes: { c: joining }, properties: { "node-pending-timeout": "2h" } });
  expectAfter("a:start", "c:fence", { nodes: { c: joining }, properties: { "node-pending-timeout": "60s" } });
});

describe("resources that are stopped manually", () => {
  const history = "a:start a:monitor@10=7";
  expectAfter(history, "", { nodes: { a: { attributes: { maintenance: "true" } } } });

  test("an unmanaged resource counts as stopped and keeps its monitor", () => {
    const run = runScheduler(buildInput(history, { meta: { "is-managed": "false" }, operations: [monitor(10_000)] }));
    assert.deepEqual(run.observation.instancesOf.get("r")?.[0]?.active, []);
    assert.deepEqual(
      run.graph.actions.filter((action) => action.kind === "resource" && action.resource === "r"),
      [],
    );
  });
});

describe("a promotion waits for the pending stop of a promoted instance", () => {
  expectAfter("a:promote b:start a:stop=pending", "a:demote a:stop a:start b:promote", {
    clone: PROMOTABLE,
    prefer: "b",
  });
});

describe("a surplus instance that is already stopping does not count as multiply active", () => {
  for (const policy of ["stop_start", "stop_only", "block"]) {
    expectAfter("a:start b:start a:stop=pending", "a:stop", { prefer: "b", meta: { "multiple-active": policy } });
  }
  expectAfter("a:start b:start a:stop=pending", "a:stop", { meta: { "resource-stickiness": "1000" } });
});

describe("shutdown locks", () => {
  const properties = { "shutdown-lock": "true" };
  const locked = { nodes: { a: DOWN }, lockedOnA: true };
  expectAfter("a:start", "a:stop", { properties, nodes: { a: { attributes: { shutdown: String(HISTORY_START) } } } });
  expectAfter("a:stop", "", { ...locked, properties });
  expectAfter("a:stop", "a:start", { ...locked, properties, nodes: {}, prefer: "b" });
  expectAfter("a:stop", "b:start", { ...locked, properties: { ...properties, "shutdown-lock-limit": "60s" } });
  expectAfter("a:stop", "b:start", locked);
  expectAfter("a:stop", "a:fence", { ...locked, properties, nodes: { a: LOST } });
  const shuttingDown = { properties, nodes: { a: { attributes: { shutdown: String(HISTORY_START) } } } };
  expectAfter("a:start a:stop=1", "a:fence b:start", shuttingDown);

  test("the stop records the lock", () => {
    assert.equal(applyTransition(applyTransition(buildInput("a:start", shuttingDown)).input).actions, "");
  });

  test("the lock outlasts the fencing of its node", () => {
    const fenced = applyTransition(buildInput("a:stop", { ...locked, properties, nodes: { a: LOST } }));
    assert.equal(applyTransition(fenced.input).actions, "");
  });

  test("a start removes the lock", () => {
    const { input } = applyTransition(buildInput("a:stop", { ...locked, properties, nodes: {} }));
    assert.ok(Object.values(input.status.nodes).every(({ attributes }) => !(lockAttribute("r") in attributes)));
  });
});
