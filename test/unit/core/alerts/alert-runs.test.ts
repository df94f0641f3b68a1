import assert from "node:assert/strict";
import { test } from "node:test";
import { type AlertEvent, alertRuns } from "../../../../src/core/alerts/alert-runs.js";
import { type Alert, EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import type { FencingRecord, OperationRecord } from "../../../../src/core/cib/status.js";

const CONTEXT = {
  cluster: "web",
  configuration: EMPTY_CONFIGURATION,
  time: 1000,
  version: "1",
  sequence: 4,
  once: true,
};
const NODE_LOST: AlertEvent = { kind: "node", node: "lb1", nodeId: 1, state: "lost" };
const PINGD_CHANGED: AlertEvent = { kind: "attribute", node: "lb1", name: "pingd", value: "100" };

function alert(overrides: Partial<Alert> = {}): Alert {
  return { id: "a", path: "/a", attributes: {}, meta: {}, recipients: [], ...overrides };
}

function buildRecipient(value: string, overrides: Partial<Alert["recipients"][number]> = {}) {
  return { value, attributes: {}, meta: {}, ...overrides };
}

/** The event-specific `CRM_alert_` variables of one run, without the prefix. */
function eventVariables(event: AlertEvent): object {
  const [run] = alertRuns([alert({ select: ["nodes", "fencing", "resources", "attributes"] })], event, CONTEXT);
  const alertVariables = Object.entries(run?.environment ?? {}).filter(([name]) => name.startsWith("CRM_alert_"));
  const commonNames = ["version", "node_sequence"];
  return Object.fromEntries(
    alertVariables
      .map(([name, value]) => [name.slice("CRM_alert_".length), value])
      .filter(([name = ""]) => !commonNames.includes(name)),
  );
}

test("each recipient of each matching alert gets one run, with consecutive sequence numbers", () => {
  const alerts = [
    alert({ recipients: [buildRecipient("x"), buildRecipient("y")] }),
    alert({ id: "b" }),
    alert({ id: "c", select: ["fencing"] }),
  ];
  const runs = alertRuns(alerts, NODE_LOST, CONTEXT);
  assert.deepEqual(
    runs.map(({ alert: id, recipient, environment }) => [id, recipient, environment.CRM_alert_node_sequence]),
    [
      ["a", "x", "5"],
      ["a", "y", "6"],
      ["b", "", "7"],
    ],
  );
  assert.equal(runs[0]?.environment.CRM_notify_recipient, "x");
  assert.ok(!Object.hasOwn(runs[2]?.environment ?? {}, "CRM_alert_recipient"));
});

test("attribute events are sent only to alerts that select them", () => {
  const runCount = (overrides: Partial<Alert>) => alertRuns([alert(overrides)], PINGD_CHANGED, CONTEXT).length;
  assert.equal(runCount({}), 0);
  assert.equal(runCount({ select: ["attributes"] }), 1);
  assert.equal(runCount({ select: ["attributes"], selectAttributes: ["pingd"] }), 1);
  assert.equal(runCount({ select: ["attributes"], selectAttributes: ["standby"] }), 0);
});

test("recipient options override alert options, and attributes cannot override event variables", () => {
  const recipients = [
    buildRecipient("x", { attributes: { lang: "de" }, meta: { timeout: "2s" } }),
    buildRecipient("y", { meta: { enabled: "false" } }),
  ];
  const attributes = { lang: "en", mode: "short", CRM_alert_kind: "joke" };
  const [run, ...others] = alertRuns([alert({ attributes, meta: { timeout: "9s" }, recipients })], NODE_LOST, CONTEXT);
  assert.deepEqual(others, []);
  assert.equal(run?.timeoutMs, 2000);
  assert.equal(run?.timestampFormat, "%H:%M:%S.%06N");
  const { lang, mode, CRM_alert_kind } = run?.environment ?? {};
  assert.deepEqual([lang, mode, CRM_alert_kind], ["de", "short", "node"]);
});

test("each kind of event sets the variables that Pacemaker documents", () => {
  assert.deepEqual(eventVariables(NODE_LOST), { kind: "node", node: "lb1", desc: "lost", nodeid: "1" });
  assert.deepEqual(eventVariables(PINGD_CHANGED), {
    kind: "attribute",
    node: "lb1",
    attribute_name: "pingd",
    attribute_value: "100",
  });
  const record = {
    ...{ resource: "vip", operation: "monitor", interval: 10_000, outcome: "timed-out", rc: 1, expectedRc: 0 },
    ...{ execMs: 20_000, callId: 1, exitReason: "", lastRcChange: 0, queueMs: 0, digest: "" },
    agent: { class: "ocf", provider: "quorate", type: "vip" },
  } satisfies OperationRecord;
  assert.deepEqual(eventVariables({ kind: "resource", node: "lb1", record }), {
    ...{ kind: "resource", node: "lb1", rsc: "vip", task: "monitor", interval: "10000" },
    ...{ desc: "Timed Out", status: "2", rc: "1", target_rc: "0", exec_time: "20000" },
  });
  const fencing: FencingRecord = {
    ...{ id: "1", target: "lb1", action: "reboot", origin: "quorated@lb2", delegate: "lb3", device: "power" },
    ...{ state: "failed", reason: "", progress: "power: no answer", time: 0 },
  };
  assert.deepEqual(eventVariables({ kind: "fencing", record: fencing }), {
    ...{ kind: "fencing", node: "lb1", task: "reboot", rc: "1" },
    desc: "Operation reboot of lb1 by lb3 for quorated@lb2: power: no answer",
  });
});
