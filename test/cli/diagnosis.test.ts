/** A unit fails to start on every node, and an alert fails on all of them too. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { PUBLIC_PROJECTION, projectState } from "../../src/core/access/projection.js";
import { EMPTY_CONFIGURATION } from "../../src/core/cib/configuration.js";
import { NO_CONDITIONS } from "../../src/core/cib/health/conditions.js";
import { optionsOf } from "../../src/core/cib/options/attribute-sets.js";
import type { ClusterState, Response } from "../../src/core/protocol/client-api.js";
import { clusterState, member, primitive, record, running, stopped, VIP } from "../unit/status/cluster-states.js";
import { cannedDaemon, doneResponse } from "./support/canned-daemon.js";
import { runTool } from "./support/run-tool.js";

const UNIT = primitive("app", "systemd:app");

function failedNode(pid: number, holdsAddress: boolean) {
  const failure = record(UNIT, "start", { rc: 1, exitReason: `app[${pid}]: error in line 14` });
  return member([...(holdsAddress ? running(VIP) : stopped(VIP)), failure, record(UNIT, "stop")], {
    attributes: { "fail-count-app#start_0": "INFINITY" },
    conditions: { ...NO_CONDITIONS, alerts: [{ alert: "pager", reason: "no route" }] },
  });
}

const STATE = clusterState({
  configuration: {
    ...EMPTY_CONFIGURATION,
    properties: optionsOf({ "stonith-enabled": "false" }),
    resources: [{ kind: "group", id: "shop", members: [VIP, UNIT], meta: [] }],
    alerts: [{ id: "pager", path: "/srv/page", attributes: {}, meta: {}, recipients: [] }],
  },
  state: {
    view: {
      id: { epoch: 1, node: "lb1", incarnation: 1 },
      members: ["lb1", "lb2", "lb3"].map((node) => ({ node, incarnation: 1 })),
    },
  },
  nodes: { lb1: failedNode(1, true), lb2: failedNode(2, false), lb3: failedNode(3, false) },
});

async function crm(line: string, response = doneResponse("[]"), state: ClusterState = STATE) {
  const daemon = await cannedDaemon(state, () => response);
  return runTool("crm", line.split(" "), daemon.socket).finally(() => daemon.close());
}

test("crm why states the failure once, quotes the program, and asks for a repair", async () => {
  const excerpt = { source: "the journal", lines: ["bad \u001b[2Jkey"], command: "journalctl -u app" };
  const { stdout } = await crm("why vip", doneResponse(JSON.stringify([excerpt])));
  assert.match(stdout, /^shop is down: /);
  assert.match(stdout, /\* app failed to start on lb1, lb2, lb3: app\[1\]: error in line 14/);
  assert.match(stdout, /On lb1 \(likewise lb2, lb3\), the journal:\n {2}\| bad \\u001b\[2Jkey\n.*journalctl -u app\n/);
  assert.match(stdout, /Repair what made app fail\. Then, .*: crm resource cleanup app\n$/);
});

test("a start that hangs is a problem too", async () => {
  const lb1 = member([...running(VIP), record(UNIT, "start", { outcome: "pending" })]);
  const state = { ...STATE, status: { ...STATE.status, nodes: { ...STATE.status.nodes, lb1 } } };
  assert.match((await crm("why shop", undefined, state)).stdout, /app is still starting on lb1/);
});

test("crm why names the start period only if it has expired", async () => {
  const resources = [{ ...UNIT, meta: optionsOf({ check: "tcp://127.0.0.1:80" }) }];
  const why = async (details: { expiredStartPeriodMs?: number }) => {
    const lb1 = member([record(UNIT, "start"), record(UNIT, "monitor", { interval: 10_000, rc: 1, ...details })]);
    const state = clusterState({ configuration: { ...STATE.revision.configuration, resources }, nodes: { lb1 } });
    return (await crm("why app", undefined, state)).stdout;
  };
  assert.match(
    await why({ expiredStartPeriodMs: 60_000 }),
    /start period of 60s.*crm resource meta app set check-start-period 480s.*`check-start-period: 480s`/,
  );
  assert.doesNotMatch(await why({}), /start.period/);
});

test("no move is advised to a node where a part of the service cannot run", async () => {
  const { stdout } = await crm("why vip lb2");
  assert.match(stdout, /app failed to start on lb2: .*vip is not placed on lb2/s);
  assert.doesNotMatch(stdout, /eligible|resource move/);
});

test("the public view has no program's words, and says who can see them", async () => {
  const state = projectState(STATE, PUBLIC_PROJECTION);
  assert.doesNotMatch(JSON.stringify(state), /line 14|pager|no route/);
  const refusal: Response = { kind: "refused", code: "not-permitted", message: "no" };
  assert.match(
    (await crm("why shop", refusal, state)).stdout,
    /details hidden.*\n {2}\* fencing: off \(unsafe\)\n\nOnly root can see/,
  );
});

test("the status has the errors", async () => {
  const { stdout } = await crm("status full");
  assert.match(stdout, /app failed to start on lb1, lb2, lb3: .*error in line 14; run `crm why app`/);
  assert.match(stdout, /failing alert: pager on lb1 lb2 lb3\W+no route/);
});

test("crm alert test shows each result, and fails if an alert does", async () => {
  const answer = (result: object) => doneResponse(JSON.stringify([{ label: "pager", user: "nobody", ...result }]));
  const failed = await crm("alert test pager lb2", answer({ error: "no route" }));
  assert.deepEqual([failed.stdout, failed.exitCode], ["lb2: pager: FAILED: no route\n", 1]);
  assert.match(failed.stderr, /runs as nobody.*meta user=NAME/);
  const sent = await crm("alert test", answer({}));
  assert.deepEqual([sent.stdout.match(/: ok$/gm)?.length, sent.exitCode], [3, 0]);
  assert.match((await crm("alert test pagr")).stderr, /did you mean "pager"/);
});

test("crm alert test fails if the service of a mail alert matches no event", async () => {
  const run = async (service: string, path = "/usr/lib/quorate/alert-agents/mail") => {
    const alerts = [{ id: "mail", path, attributes: { service }, meta: {}, recipients: [] }];
    const revision = { ...STATE.revision, configuration: { ...STATE.revision.configuration, alerts } };
    const { exitCode, stderr } = await crm("alert test", doneResponse('[{"label":"mail"}]'), { ...STATE, revision });
    return `${exitCode} ${stderr}`;
  };
  assert.match(await run("gone"), /^1 .*will report nothing about its service/);
  assert.equal(await run("shop"), "0 ");
  assert.equal(await run("vip"), "0 ");
  assert.equal(await run("gone", "/srv/page"), "0 ");
});

test("crm why says that maintenance prevents the recovery", async () => {
  const shop = { kind: "group", id: "shop", members: [VIP, UNIT], meta: optionsOf({ maintenance: "true" }) } as const;
  const configuration = { ...STATE.revision.configuration, resources: [shop] };
  const { stdout } = await crm("why shop", undefined, { ...STATE, revision: { ...STATE.revision, configuration } });
  assert.match(stdout, /shop is in maintenance, so it is not recovered; .*crm resource maintenance shop off/);
});

test("crm why without a name explains each broken service once", async () => {
  const { stdout } = await crm("why");
  assert.match(stdout, /^The cluster reports:.*failing alert: pager.*no route.*\n\nshop is down: /s);
  assert.equal(stdout.match(/app failed to start on lb1, lb2, lb3/g)?.length, 1);
});

test("a start that has failed on the other nodes is not promised", async () => {
  const lb1 = member([...running(VIP), record(UNIT, "start", { outcome: "pending" })]);
  const state = { ...STATE, status: { ...STATE.status, nodes: { ...STATE.status.nodes, lb1 } } };
  const { stdout } = await crm("why shop", undefined, state);
  assert.match(stdout, /may fail again until it is repaired/);
  assert.doesNotMatch(stdout, /will start|Wait for/);
});

test("crm why fits 80x24 with the cause, the program's error and the cure, and --full has the rest", async () => {
  const noise = Array.from({ length: 11 }, (_, index) => `step ${index} ${"of a long shutdown ".repeat(5)}`);
  const journal = { source: "the journal", lines: ["bad key", ...noise], keyLines: ["bad key"], command: "journalctl" };
  const port = { source: "port 80", lines: ["nothing listens"], command: "ss" };
  const response = doneResponse(JSON.stringify([port, journal]));
  const { stdout } = await crm("why shop", response);
  assert.ok(stdout.replace(/.{80}(?=.)/g, "$&\n").split("\n").length <= 24, stdout);
  assert.match(stdout, /line 14.*nothing listens.*\| bad key.*crm resource cleanup app.*crm why shop --full\n$/s);
  const full = (await crm("why shop --full", response)).stdout;
  for (const line of [...noise, "Protection of app"]) assert.ok(full.includes(line), line);
});
