/** Which services a change is judged by, for how long, and with what verdict. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Consequence, ServiceChange } from "../../../../src/core/change/consequence.js";
import { judgeEachService, newFailures, worstVerdict } from "../../../../src/core/change/verdict.js";
import { planResult, planWatch } from "../../../../src/core/change/watch.js";
import type { CheckResult } from "../../../../src/core/cib/health/check-results.js";
import { publicText } from "../../../../src/core/model/public-text.js";
import { mapValues } from "../../../../src/core/model/records.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import { NOW, primitive, record } from "../../status/cluster-states.js";
import { ban, type NodeSituation, stateOf, watchOfAll } from "./watch-states.js";

/** The service `web` has an address, a unit and a check. `db` is a single server, and `idle` does not run. */
const BASE = `primitive vip ocf:heartbeat:IPaddr2 params ip=198.18.0.80 op monitor interval=10s
primitive app systemd:shop op monitor interval=10s
group web vip app
primitive port ocf:quorate:check params target=tcp://127.0.0.1:80 interval=2s fall=3
clone ports port
location web-port web rule -inf: port ne 1
primitive db ocf:quorate:Dummy params fake=old op monitor interval=10s
primitive idle ocf:quorate:Dummy op monitor interval=10s
rsc_defaults resource-stickiness=100`;
const APP = primitive("app", "systemd:shop");
const DB = primitive("db", "ocf:quorate:Dummy");
const IDLE = primitive("idle", "ocf:quorate:Dummy");
const PENDING = { outcome: "pending", rc: -1 } as const;

const FAILING: CheckResult = { state: "failing", since: NOW, reason: publicText`refused` };
const PASSING: CheckResult = { ...FAILING, state: "passing" };
const evidence = { series: 1, after: [] };
const PORT_PASSES = { port: { ...PASSING, evidence, attribute: { name: "port", value: 1 } } };
const PORT_FAILS = { port: { ...FAILING, evidence, attribute: { name: "port", value: 0 } } };

/** By default, lb1 runs `web`, lb2 runs `db`, and the check passes everywhere. */
function cluster(text: string, changes: Readonly<Record<string, NodeSituation>> = {}): ClusterState {
  return stateOf(text, {
    lb1: { runs: ["port", "vip", "app"], checks: PORT_PASSES, ...changes.lb1 },
    lb2: { runs: ["port", "db"], checks: PORT_PASSES, ...changes.lb2 },
    lb3: { runs: ["port"], checks: PORT_PASSES, ...changes.lb3 },
  });
}

const BEFORE = cluster(BASE);

interface Change {
  readonly text?: string;
  readonly impact?: readonly Consequence[];
}

function watchOf({ text = BASE, impact = [] }: Change) {
  return planWatch(BEFORE, cluster(text), impact, NOW);
}

function predicted(kind: ServiceChange, resource: string): Change {
  return { impact: [{ kind, resource, nodes: ["lb1"] }] };
}

function edited(old: string, replacement: string): Change {
  return { text: BASE.replaceAll(old, replacement) };
}

const SERVICES: readonly (readonly [title: string, Change, watched: readonly string[]])[] = [
  ["omits the services that the change does not touch", {}, []],
  ["omits a service whose stickiness changes", edited("stickiness=100", "stickiness=200"), []],
  ["covers a redefined server", edited("fake=old", "fake=new"), ["db"]],
  ["covers a service whose check changes", edited(":80", ":81"), ["web"]],
  ["covers a service that gains a check", { text: `${BASE}\nlocation db-port db rule -inf: port ne 1` }, ["db"]],
  ["covers a monitor that gets less time", edited("old op monitor", "old op monitor timeout=1s"), ["db"]],
  ["follows a renamed service", { ...edited("web", "site"), ...predicted("restart", "app") }, ["site"]],
  ["covers a service that loses some instances", predicted("stop-instances", "app"), ["web"]],
  ["omits a service of which a part is to stop", { ...edited(":80", ":81"), ...predicted("stop", "app") }, []],
  ["omits a service that is to be demoted", { ...edited("=old", "=new"), ...predicted("demote", "db") }, []],
  [
    "omits a service that will serve nobody",
    { ...edited(":80", ":81"), impact: [{ kind: "unsound", resource: "web", reason: "" }] },
    [],
  ],
  ["omits a service that was down", predicted("start", "idle"), []],
];

for (const [title, change, watched] of SERVICES) {
  test(`the watch ${title}`, () => {
    const ids = watchOf(change).services.map(({ id }) => id);
    assert.deepEqual(ids, watched);
  });
}

const MOVE = { kind: "move", from: ["lb2"], to: ["lb3"], keepsSessions: false } as const;

/** A server needs 5 s. A check needs `fall` intervals, and 500 ms to report. */
const HOLDS: readonly (readonly [title: string, Change, holdMs: number])[] = [
  ["no change", {}, 0],
  ["another address", edited("198.18.0.80", "198.18.0.81"), 0],
  ["the move of an address", { impact: [{ ...MOVE, resource: "vip" }] }, 0],
  ["a redefined server", edited("fake=old", "fake=new"), 5000],
  ["the restart of a server", predicted("restart", "db"), 5000],
  ["the move of a server", { impact: [{ ...MOVE, resource: "db" }] }, 5000],
  ["a redefined server that is to stop", { ...edited("fake=old", "fake=new"), ...predicted("stop", "db") }, 0],
  ["another target of a check", edited(":80", ":81"), 6500],
  ["another fall", edited("fall=3", "fall=7"), 14_500],
  ["another rise", edited("fall=3", "fall=3 rise=9"), 6500],
  ["another interval", edited("interval=2s", "interval=1s"), 3500],
  ["a check that takes minutes to fail", edited("interval=2s", "interval=50s"), 60_000],
  [
    "a check that no service needs",
    { text: `${BASE}\nprimitive spare ocf:quorate:check params target=ping:gateway` },
    0,
  ],
  ["a new check of a unit", edited(":shop", ":shop meta check=tcp://[::1]:80 check-interval=3s check-fall=4"), 12_500],
  ["a redefined server with a slow check", edited(":shop", ":store"), 6500],
  ["a restart with a quick check", { ...edited("fall=3", "fall=1"), ...predicted("restart", "app") }, 5000],
];

for (const [title, change, holdMs] of HOLDS)
  test(`the hold after ${title} is ${holdMs} ms`, () => assert.equal(watchOf(change).holdMs, holdMs));

function judgeServices(...args: Parameters<typeof judgeEachService>) {
  return worstVerdict(args[1], judgeEachService(...args));
}

test("the result of a restart waits for a server that was down before", () => {
  const { services, holdMs } = planResult(BEFORE, BEFORE, { ids: ["idle"], ...predicted("restart", "idle") }, NOW);
  assert.deepEqual([services.map(({ id }) => id), holdMs], [["idle"], 5000]);
});

const EMPTY = { runs: ["port"] };
const LOST = { runs: [], checks: {}, state: "lost" } as const;
const DB_FAILED = { ...EMPTY, records: [record(DB, "start", { rc: 1, exitReason: "no disk" })] };
const DB_BANNED = BASE + ban("db");
const UP = /^up$/;
/** A check that fails open is compared between the nodes. */
const FAIL_OPEN = BASE.replace("fall=3", "fall=3 strict=false").replace("port ne 1", "not_defined port");

const VERDICTS: readonly (readonly [title: string, ClusterState, verdict: RegExp])[] = [
  ["all watched services run", BEFORE, UP],
  ["there is no DC", { ...BEFORE, dc: undefined }, /^pending: the cluster has no DC$/],
  ["a start is due", cluster(BASE, { lb2: EMPTY }), /^pending: start of db on lb\d has not finished$/],
  ["a start runs", cluster(BASE, { lb1: { records: [record(APP, "start", PENDING)] } }), /^pending: start of app/],
  ["a monitor is due", cluster(BASE.replaceAll("10s", "20s")), UP],
  ["only a stop is due", cluster(`${BASE}\nlocation away ports -inf: lb3`), UP],
  ["a check has yet to start", cluster(BASE, { lb3: { runs: [] } }), /^pending: start of port\S* on lb3/],
  ["a check lacks a result", cluster(BASE, { lb3: { checks: {} } }), /^pending: the check port has no result yet$/],
  [
    "an unmanaged check lacks a result",
    cluster(BASE.replace("ports port", "ports port meta is-managed=false"), { lb3: { checks: {} } }),
    UP,
  ],
  ["a lost node had begun a start", cluster(BASE, { lb3: { ...LOST, records: [record(DB, "start", PENDING)] } }), UP],
  ["a service has failed", cluster(BASE, { lb2: DB_FAILED }), /^failed: db is down: db has failed on lb2 \(no disk\)$/],
  [
    "a service runs despite a failure elsewhere",
    cluster(BASE, { lb3: { records: [...DB_FAILED.records, record(DB, "stop")] } }),
    UP,
  ],
  ["a service can run nowhere", cluster(DB_BANNED, { lb2: EMPTY }), /^down: db is down: \w/],
  [
    "a service is down, and an unwatched one has failed",
    cluster(DB_BANNED, { lb2: { ...EMPTY, records: [record(IDLE, "start", { rc: 1 })] } }),
    /^down: db/,
  ],
  [
    "a service is down, and a lease has yet to expire",
    awaitingLeases(cluster(DB_BANNED, { lb2: LOST })),
    /^pending: db is down/,
  ],
  ["a service is down, and a standby was lost", cluster(DB_BANNED, { lb2: EMPTY, lb3: LOST }), /^down: db is down/],
  ["a start has failed on a lost node", cluster(BASE, { lb2: { ...DB_FAILED, ...LOST } }), /^pending: start of db/],
  ["a service may run elsewhere", { ...cluster(BASE, { lb2: EMPTY }), quorate: false }, /^pending: .*has no quorum/],
  ["a standby is not yet confirmed", cluster(FAIL_OPEN, { lb1: { checks: PORT_FAILS } }), /^pending: web is down/],
  [
    "a check fails everywhere",
    cluster(BASE, { lb1: { checks: PORT_FAILS }, lb2: { checks: PORT_FAILS }, lb3: { checks: PORT_FAILS } }),
    /^down: web is down/,
  ],
  ["a service was stopped", cluster(BASE.replace("fake=old", "fake=old meta target-role=Stopped"), { lb2: EMPTY }), UP],
  ["a service was deleted", cluster(BASE.replace(/primitive db.*/, "")), UP],
  ["one service starts and one is down", cluster(DB_BANNED, { lb1: EMPTY, lb2: EMPTY }), /^down: db/],
  ["one service is down and one has failed", cluster(BASE + ban("web"), { lb1: EMPTY, lb2: DB_FAILED }), /^failed: db/],
];

function awaitingLeases(state: ClusterState): ClusterState {
  return { ...state, status: { ...state.status, leases: { expired: false, until: NOW + 1000 } } };
}

function describeVerdict(before: ClusterState, state: ClusterState): string {
  const verdict = judgeServices(watchOfAll(before), state, NOW);
  return verdict.kind === "up" ? "up" : `${verdict.kind}: ${verdict.reason}`;
}

for (const [title, state, verdict] of VERDICTS)
  test(`the verdict if ${title}`, () => assert.match(describeVerdict(BEFORE, state), verdict));

test("a node that was lost before the change does not delay the verdict", () => {
  const before = cluster(BASE, { lb3: LOST });
  assert.match(describeVerdict(before, cluster(DB_BANNED, { lb2: EMPTY, lb3: LOST })), /^down: db/);
});

test("the change is not blamed if the only node that could run a service is lost", () => {
  const text = `${BASE}\nlocation only-lb2 db rule -inf: #uname ne lb2`;
  assert.match(
    describeVerdict(cluster(text), cluster(text, { lb2: LOST })),
    /^inconclusive: lb2 was lost, and db is down/,
  );
});

test("no result is expected from a lost node that has yet to be fenced", () => {
  const state = cluster(BASE.replace("fall=3", "fall=3 meta requires=fencing"), { lb3: { checks: {}, state: "lost" } });
  const configuration = { ...state.revision.configuration, properties: [] };
  assert.match(describeVerdict(BEFORE, { ...state, revision: { ...state.revision, configuration } }), UP);
});

test("the verdict waits for a promotion score", () => {
  const text = `${BASE}\nclone dbs db meta promotable=true clone-max=1`;
  const before = cluster(text, { lb2: { records: [record(DB, "promote")] } });
  assert.match(describeVerdict(before, cluster(text)), /^pending: dbs is down/);
});

const CHECK_FAILS = { checks: { app: FAILING } };
const CHECK_FAILURE = /^app runs on lb1, but its check fails \(refused\): .*start_period$/;
const NONE = /^$/;

const FAILURES: readonly (readonly [title: string, before: NodeSituation, after: NodeSituation, found: RegExp])[] = [
  ["a successful start", {}, { records: [record(DB, "start")] }, NONE],
  ["a failed start", {}, DB_FAILED, /^db has failed on lb1 \(no disk\)$/],
  ["an earlier failure", DB_FAILED, DB_FAILED, NONE],
  ["a second failure", DB_FAILED, { records: [record(DB, "start", { rc: 5 })] }, /^db .*\(not installed\)$/i],
  ["a failed instance", {}, { records: [record(DB, "start", { rc: 1, resource: "db:1" })] }, /^db has failed/],
  ["a failed unit", {}, { records: [record(APP, "start", { rc: 1 })] }, /: read 'journalctl -u shop' there$/],
  ["a passing check", {}, { checks: { app: PASSING } }, NONE],
  ["a failing check of a resource", {}, CHECK_FAILS, CHECK_FAILURE],
  ["a check that was already failing", CHECK_FAILS, CHECK_FAILS, NONE],
  ["a check that fails again", CHECK_FAILS, { checks: { app: { ...FAILING, since: NOW + 1 } } }, CHECK_FAILURE],
  ["a failing check of a node", {}, { checks: PORT_FAILS }, NONE],
];

for (const [title, before, after, found] of FAILURES) {
  test(`the new failures after ${title}`, () => {
    const [failure] = newFailures(cluster(BASE, { lb1: before }), cluster(BASE, { lb1: after }));
    assert.match(failure?.description ?? "", found);
  });
}

test("the verdict names the option user if a command without one fails", () => {
  const verdictWith = (params: string) => {
    const text = BASE.replace("systemd:shop", `systemd:shop meta check=command:false ${params}`);
    const state = cluster(text, { lb1: { checks: { ...PORT_PASSES, app: FAILING } } });
    return JSON.stringify(judgeServices(watchOf({ text }), state, NOW));
  };
  assert.match(verdictWith(""), /its check fails.*add user=NAME or user=root/);
  assert.doesNotMatch(verdictWith("check-user=app"), /user=/);
});

test("a change is to blame for a service that cannot be probed until a node is unfenced", () => {
  const text = `${BASE.replace("fake=old", "fake=old meta requires=unfencing")}
property stonith-enabled=true
primitive disk stonith:fence_scsi meta provides=unfencing`;
  const probed = cluster(text);
  const nodes = mapValues(probed.status.nodes, (node) => ({
    ...node,
    operations: Object.fromEntries(Object.entries(node.operations).filter(([, { resource }]) => resource !== "db")),
  }));
  const watch = { ...watchOf(edited("fake=old", "fake=new")), awaitsOperations: false };
  assert.deepEqual(judgeServices(watch, { ...probed, status: { ...probed.status, nodes } }, NOW), {
    kind: "down",
    reason: "db is down: db cannot be probed on a node that has not been unfenced",
  });
});
