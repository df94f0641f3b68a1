import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../../../../sim/scenario/configuration-text.js";
import {
  NEW_NODE_STATUS,
  type NodeStatus,
  type OperationRecord,
  operationKey,
} from "../../../../../src/core/cib/status.js";
import { checkedView } from "../../../../../src/core/resources/scheduler/checked-view.js";
import { examineDependents, findUnprotected } from "../../../../../src/core/resources/tickets/dependents.js";

const nodeIds = { a: 1, b: 2, c: 3 };
const DB = "primitive db ocf:test:Dummy";
const APP = "primitive app ocf:test:Dummy op stop timeout=7s";
const WEB = "primitive web ocf:test:Dummy op stop timeout=5s";
const TICKET = "rsc_ticket at-site t: db";

/** Three online nodes on which nothing has been probed yet. */
function contextOf(...lines: readonly string[]) {
  const base = ["op_defaults timeout=2s", "primitive power stonith:fence_sim"];
  const member = { ...NEW_NODE_STATUS, state: "member" } as const;
  const status = { nodes: { a: member, b: member, c: member }, fencing: [], oneShotRequests: [] };
  const configuration = readConfiguration([...base, ...lines], nodeIds);
  const snapshot = { configuration, status, nodeIds, quorate: true, now: 0 };
  return { ...checkedView(snapshot), input: snapshot };
}

const examine = (...lines: readonly string[]) =>
  examineDependents(contextOf(...lines), "t", { tokenMs: 1000, watchdogMs: 0 });

const addedMs = (...lines: readonly string[]) => examine(...lines).stopMs - examine(DB, TICKET).stopMs;

test("the stop time covers detection, a running operation, the stop and fencing", () => {
  assert.equal(examine(DB, TICKET).stopMs, 8000 + 2000 + 2000 + 60_000);
  assert.equal(addedMs(`${DB} op start timeout=12s`, TICKET), 10_000);
});

test("resources that must stop first add their longest chain", () => {
  const resources = [DB, APP, WEB, TICKET];
  assert.equal(addedMs(...resources), 0);
  assert.equal(addedMs(...resources, "group g db app web"), 12_000);
  assert.equal(addedMs(...resources, "group g app web db"), 0);
  assert.equal(addedMs(...resources, "order o Mandatory: db app web"), 12_000);
  const parallel = [...resources, "order o1 Mandatory: db app", "order o2 Optional: db web"];
  assert.equal(addedMs(...parallel), 7000);
  assert.equal(addedMs(...parallel, "property batch-limit=1"), 12_000);
});

test("clones add their demotion, their notifications and their order", () => {
  const clone = (meta: string) => addedMs(DB, `clone c-db db meta ${meta}`, "rsc_ticket at-site t: c-db");
  assert.equal(clone("promotable=true"), 2000);
  assert.equal(clone("notify=true"), 4000);
  assert.equal(clone("ordered=true"), 4000);
});

test("fencing counts every level of a topology, its delays and its rounds", () => {
  const second = "primitive disk stonith:fence_sim params pcmk_reboot_timeout=90s pcmk_delay_max=5s";
  assert.equal(addedMs(DB, TICKET, second), 35_000);
  assert.equal(addedMs(DB, TICKET, second, "fencing_topology a: power disk"), 95_000);
  assert.equal(addedMs(DB, `${TICKET} loss-policy=fence`), 60_000);
  assert.equal(addedMs(DB, TICKET, "property concurrent-fencing=false"), 120_000);
});

test("settings under which the site might not stop are named", () => {
  assert.equal(examine(DB, TICKET).misconfiguration, undefined);
  const cases: readonly (readonly [RegExp, ...string[]])[] = [
    [/loss-policy=freeze/, DB, `${TICKET} loss-policy=freeze`],
    [/no-quorum-policy is ignore/, DB, TICKET, "property no-quorum-policy=ignore"],
    [/cannot be fenced/, DB, TICKET, "property stonith-enabled=false"],
    [/enable-startup-probes/, DB, TICKET, "property enable-startup-probes=false"],
    [/stop of db has on-fail=block/, `${DB} op stop on-fail=block`, TICKET],
    [/monitor of app has on-fail=block/, DB, `${APP} op monitor interval=5s on-fail=block`, "group g db app", TICKET],
    [/multiple-active=block/, `${DB} meta multiple-active=block`, TICKET],
    [/cannot stop before the start of app/, DB, APP, "order o Mandatory: app:start db:stop", TICKET],
  ];
  for (const [expected, ...lines] of cases) assert.match(examine(...lines).misconfiguration ?? "", expected);
});

test("a unit needs configured timeouts, because its own are unknown", () => {
  const { input } = contextOf("primitive db systemd:db", TICKET);
  const problemWith = (opDefaults: typeof input.configuration.opDefaults) => {
    const view = checkedView({ ...input, configuration: { ...input.configuration, opDefaults } });
    return examineDependents(view, "t", { tokenMs: 1000, watchdogMs: 0 }).misconfiguration;
  };
  assert.equal(problemWith(input.configuration.opDefaults), undefined);
  assert.match(problemWith([]) ?? "", /start of db.*set a timeout/);
});

test("maintenance suspends the guarantee only if it affects a dependent", () => {
  assert.equal(examine(DB, `${APP} meta is-managed=false`, TICKET).suspension, undefined);
  assert.equal(examine(DB, `${APP} meta is-managed=false`, "group g db app", TICKET).suspension, "app is unmanaged");
  assert.match(examine(DB, TICKET, "node b attributes maintenance=true").suspension ?? "", /on b, which is in maint/);
});

test("a resource is not known to be stopped before it is probed, except where probes are disabled", () => {
  assert.equal(examine(DB, TICKET).activity, "unknown");
  const bans = Object.keys(nodeIds).map((node) => `location no-${node} db resource-discovery=never -inf: ${node}`);
  assert.equal(examine(DB, TICKET, ...bans).activity, "stopped");
});

test("a resource that is only colocated with a dependent is unprotected", () => {
  const unprotected = (...lines: readonly string[]) => findUnprotected(contextOf(DB, APP, ...lines), "t");
  const withDb = "colocation c inf: app db";
  assert.deepEqual(unprotected(TICKET, withDb), ["app"]);
  assert.deepEqual(unprotected(TICKET, withDb, "order o Mandatory: db app"), []);
  assert.deepEqual(unprotected(TICKET, withDb, "rsc_ticket own t: app"), []);
  for (const other of ["100: app db", "-inf: app db", "inf: db app"])
    assert.deepEqual(unprotected(TICKET, `colocation c ${other}`), []);
  const promotable = ["clone c-db db meta promotable=true", "rsc_ticket at-site t: c-db:Promoted loss-policy=demote"];
  assert.deepEqual(unprotected(...promotable, "colocation c inf: app c-db:Promoted"), ["app"]);
  assert.deepEqual(unprotected(...promotable, "colocation c inf: app c-db"), []);
});

test("fencing counts only where a mechanism is verified for the node of a dependent", () => {
  const lines = [DB, TICKET, "property stonith-watchdog-timeout=13s"];
  const start: OperationRecord = {
    resource: "db",
    agent: { class: "ocf", provider: "test", type: "Dummy" },
    operation: "start",
    interval: 0,
    callId: 1,
    outcome: "complete",
    rc: 0,
    expectedRc: 0,
    exitReason: "",
    lastRcChange: 0,
    execMs: 0,
    queueMs: 0,
    digest: "",
  };
  const gapWith = (holder: Partial<NodeStatus>) => {
    const member = { ...NEW_NODE_STATUS, state: "member" } as const;
    const a = { ...member, ...holder, operations: { [operationKey("db", "start", 0)]: start } };
    const status = { nodes: { a, b: member, c: member }, fencing: [], oneShotRequests: [] };
    const input = { configuration: readConfiguration(lines, nodeIds), status, nodeIds, quorate: true, now: 0 };
    return examineDependents({ ...checkedView(input), input }, "t", { tokenMs: 1000, watchdogMs: 0 }).fencingGap;
  };
  assert.match(gapWith({}) ?? "", /^a cannot be fenced .*watchdog is not armed/);
  assert.equal(gapWith({ watchdogMs: 5000 }), undefined);
});
