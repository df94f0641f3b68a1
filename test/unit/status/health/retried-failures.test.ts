// Tags: full
/** What the status of a simulated cluster says while a fence device, or another resource, fails and is retried. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { describeImpact } from "../../../../src/core/change/consequence.js";
import { predictImpact } from "../../../../src/core/change/predict.js";
import { DEFAULT_DISPLAY } from "../../../../src/status/display-options.js";
import { buildStatusModel } from "../../../../src/status/model.js";
import { ProblemWriter } from "../../../../src/status/problems/group.js";
import { listProblems } from "../../../../src/status/problems/list.js";
import { failedActions } from "../../../../src/status/resources/history.js";
import { startCluster } from "./simulated-status.js";

const RETRIES = "property failure-retry-max-delay=4s";
const DB = ["primitive db ocf:test:Dummy op start timeout=5s op monitor interval=2s", "location home db 10: b"];
const SURVIVES = /^Survives the loss of any one node/;
const BMC_FAILED = /^Would not survive losing b: fence device bmc has failed/;

const BMC_DIES = ["op-fail bmc monitor rc=1", "op-hang bmc start times=99"];

function device(id: string): string {
  return `primitive ${id} stonith:fence_sim params pcmk_host_list=a,b,c op start timeout=5s op monitor interval=2s timeout=2s`;
}

function start(configuration: readonly string[], nodes = "a b c") {
  const { world, ...cluster } = startCluster(configuration, nodes);
  return { ...cluster, repair: () => world.agentFaults.splice(0) };
}

for (const policy of [RETRIES, "rsc_defaults failure-timeout=4s"]) {
  test(`a dead fence device is reported until it works again (${policy})`, () => {
    const { after, repair } = start([policy, ...DB, device("bmc"), "location not-own bmc -inf: b"], "a b two_node=1");
    assert.match(after("1s"), SURVIVES);
    after("4s", ...BMC_DIES);
    for (let second = 0; second < 25; second++) assert.match(after("1s"), BMC_FAILED);
    repair();
    const recovered = after("15s");
    assert.match(recovered, SURVIVES);
    assert.doesNotMatch(recovered, /bmc|failed/);
  });
}

test("a new DC knows the failure that is being retried", () => {
  const { after, state } = start([RETRIES, ...DB, device("bmc"), "location only bmc rule -inf: #uname ne c"], "a b c");
  after("12s", ...BMC_DIES);
  assert.equal(state().dc, "a");
  after("1s", "shutdown a");
  for (let second = 0; second < 15; second++)
    assert.match(after("1s"), /cannot be fenced \(fence device bmc has failed/);
  assert.notEqual(state().dc, "a");
});

for (const [name, expected, lines, nodes] of [
  ["a second device", SURVIVES, [...DB, device("pdu")]],
  ["a second level", SURVIVES, [...DB, device("pdu"), "fencing_topology b: bmc pdu"]],
  ["a level that needs both devices", BMC_FAILED, [...DB, device("pdu"), "fencing_topology b: bmc,pdu"]],
  [
    "a disabled second level",
    /^Would not .*pdu is disabled/,
    [...DB, `${device("pdu")} meta target-role=Stopped`, "fencing_topology b: bmc pdu"],
  ],
  ["a watchdog", SURVIVES, [...DB, "property stonith-watchdog-timeout=20s"], "a b c watchdog=5s"],
  ["a leased address", SURVIVES, ["primitive vip ocf:quorate:vip params ip=198.18.0.100"]],
] as const) {
  test(`a dead fence device, and ${name}`, () => {
    assert.match(start([RETRIES, device("bmc"), ...lines], nodes).after("6s", ...BMC_DIES), expected);
  });
}

test("a device that only its target can reach does not count, unless all nodes had lost it", () => {
  const { after, repair } = start([RETRIES, ...DB, device("bmc"), "location first bmc 10: a"], "a b two_node=1");
  assert.match(after("9s", "op-fail bmc monitor on a rc=1", "op-fail bmc start on a rc=1"), BMC_FAILED);
  assert.match(after("9s", "crm resource ban bmc a", ...BMC_DIES), BMC_FAILED);
  repair();
  assert.match(after("15s"), SURVIVES);
});

test("after a cleanup, a device is untested until it has started, which is no alarm", () => {
  const { after, repair } = start([...DB, device("bmc")]);
  assert.match(after("20s", ...BMC_DIES), BMC_FAILED);
  const cleaned = after("1s", "crm resource cleanup bmc");
  assert.match(cleaned, /^Survives the loss of any one node \(fence device not tested\); /);
  assert.doesNotMatch(cleaned, /cannot be fenced/);
  repair();
  assert.match(after("20s"), /^Survives the loss of any one node; /);
});

test("a device without a monitor stays tested after a refresh", () => {
  const { after } = start([...DB, "primitive bmc stonith:fence_sim params pcmk_host_list=a,b,c"]);
  assert.match(after("1s", "crm resource refresh"), /^Survives the loss of any one node; /);
});

test("a preview does not count on a device that is being retried", () => {
  const { after, state, now } = start([RETRIES, ...DB, device("bmc"), device("pdu")]);
  after("4s", ...BMC_DIES);
  const edit = { kind: "resource-meta", resource: "pdu", set: { "target-role": "Stopped" }, remove: [] } as const;
  for (let sample = 0; sample < 5; sample++) {
    after("4s");
    const impact = describeImpact(predictImpact(state(), [{ kind: "edit", edit, comment: "" }], [], now()));
    assert.match(impact.join("\n"), /db will no longer fail over .*bmc has failed/);
  }
});

test("any resource keeps its failure during a retry, until a cleanup", () => {
  const { after, state, now } = start([RETRIES, ...DB, device("bmc"), "location only db -inf: a"], "a b two_node=1");
  const failures = () =>
    failedActions(buildStatusModel(state(), now()), DEFAULT_DISPLAY).map(({ record }) => record.operation);
  assert.match(
    after("6s", "op-fail db start rc=1", "op-hang db start", "kill-resource db on b"),
    /failed resource: db/,
  );
  assert.equal(state().status.nodes.b?.operations.db_start_0?.outcome, "pending");
  assert.deepEqual(failures(), ["start"]);
  after("100ms", "crm resource cleanup db");
  assert.deepEqual(failures(), []);
});

test("the stop that follows a hung start is described as a result of the failure", () => {
  const { after, state, now } = start([...DB, device("bmc")]);
  after("3s", "op-hang db start", "kill-resource db on b");
  const findings = () => {
    const model = buildStatusModel(state(), now());
    const problems = listProblems(model).filter(({ resources }) => resources?.includes("db"));
    return new ProblemWriter(model, problems).findings(problems).map(({ text }) => text);
  };
  assert.equal(findings().at(-1), "db is still starting on b");
  after("8s", "op-hang db stop");
  assert.match(findings().join("\n"), /^db failed to start on b.*db is being stopped after its failure on b$/s);
});

test("an unfinished stop on the only other node is named as the obstacle to a failover", () => {
  const service = [
    "primitive proxy ocf:test:Dummy op stop timeout=60s",
    "clone proxies proxy",
    "colocation together inf: db proxies",
    "order proxy-first Mandatory: proxies db",
  ];
  const { after } = start([...DB, device("bmc"), ...service], "a b two_node=1");
  after("2s", "op-hang proxy stop", "crm node standby a");
  assert.match(after("2s", "crm node online a"), /losing b: proxy is still stopping on a/);
});
