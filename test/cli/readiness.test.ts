// Tags: full
/** A standby that cannot take over is reported everywhere, and planned work does not send a service there. */

import assert from "node:assert/strict";
import { chmodSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { activeNodeNames } from "../../src/core/resources/scheduler/current.js";
import { DEFAULT_DISPLAY } from "../../src/status/display-options.js";
import { statusJson } from "../../src/status/json/json.js";
import { buildStatusModel } from "../../src/status/model.js";
import { checkHealth } from "../../src/status/problems/summary.js";
import { failedActions } from "../../src/status/resources/history.js";
import { renderMetrics } from "../../src/web/metrics.js";
import { temporaryDirectory } from "../unit/daemon/temporary-directory.js";
import { openFixture } from "./support/cluster-fixture.js";

const CONFIGURATION = `primitive vip ocf:test:vip
primitive proxy ocf:test:Checked
group web vip proxy meta resource-stickiness=100
location first web 10: lb1
location never web -inf: lb3
property stonith-enabled=false readiness-check-interval=24h`;
const PROBLEM = /lb2 cannot take over web: simulated: not installed \(proxy\)/;

const { cluster, runner } = await openFixture(CONFIGURATION);

const crm = (line: string) => runner.run("crm", line.split(" "));
const model = () => buildStatusModel(cluster.state, Date.now());

function settledNodes(): string[] {
  cluster.settle();
  return model().view.resources.flatMap(activeNodeNames);
}

test("planned work that needs an unready node is refused", async () => {
  for (const node of ["lb2", "lb3"]) cluster.setPrecondition(node, "proxy", "misjudged");
  const lines = ["move web lb2", "move web lb2 --pin", "move web force", "ban web"].map((line) => `resource ${line}`);
  for (const line of [...lines, "node standby lb1", "cluster stop lb1"]) {
    const { exitCode, stderr } = await crm(line);
    assert.equal(exitCode, 107, `${line}: ${stderr}`);
    assert.match(stderr, /proxy cannot start on lb2: simulated: not installed/);
  }
  assert.deepEqual(settledNodes(), ["lb1"]);
});

test("the problem is reported, but not for a node that may never run the service", async () => {
  assert.match((await crm("status")).stdout, PROBLEM);
  const { stdout: explanation } = await crm("explain web lb2");
  assert.match(explanation, /lb2 cannot take over web: simulated/);
  assert.doesNotMatch(explanation, /is eligible/);
  assert.match(checkHealth(model()).text, PROBLEM);
  assert.deepEqual(
    statusJson(model()).readiness.map(({ node, service, state }) => [node, service, state]),
    [["lb2", "web", "unready"]],
  );
  assert.match(await renderMetrics(model()), /^quorate_readiness_problem\{node="lb2",service="web".* 1$/m);
});

test("a forced move overrides the check", async () => {
  assert.equal((await crm("--force resource move web lb2")).exitCode, 0);
  assert.deepEqual(settledNodes(), ["lb2"]);
});

test("a node that has just been repaired is not refused", async () => {
  cluster.setPrecondition("lb1", "vip", "missing");
  assert.equal((await crm("resource move web lb1")).exitCode, 107);
  cluster.setPrecondition("lb1", "vip", "met");
  assert.equal((await crm("resource move web lb1")).exitCode, 0);
  assert.deepEqual(settledNodes(), ["lb1"]);
});

test("a failure for want of a precondition is shown only while that lasts", async () => {
  const failures = () => failedActions(model(), DEFAULT_DISPLAY).map(({ node }) => node);
  const recheckWith = async (precondition: "missing" | "met") => {
    cluster.setPrecondition("lb2", "vip", precondition);
    await crm("cluster health");
    cluster.settle();
  };
  await recheckWith("missing");
  await crm("--force resource move web lb2");
  assert.deepEqual([settledNodes(), failures()], [["lb1"], ["lb2"]]);
  await recheckWith("met");
  assert.deepEqual(failures(), []);
  // The start of a problem is recorded in whole seconds, by a clock that follows real time.
  await delay(2000);
  await recheckWith("missing");
  assert.deepEqual(failures(), []);
});

test("a privileged program that other users can create needs --force, once", async () => {
  const refused = await crm("--yes configure alert page /tmp/absent/page");
  assert.equal(refused.exitCode, 107, refused.stderr);
  assert.match(refused.stderr, /use a directory that is not shared/);
  const { exitCode, stderr } = await crm("--force configure alert page /tmp/absent/page meta user=root");
  assert.equal(exitCode, 0, stderr);
  assert.equal(stderr.match(/page gives root access to whoever can change/g)?.length, 1);
  assert.doesNotMatch((await crm("configure property batch-limit=7")).stderr, /root access/);
});

test("another user's notify script is accepted only while the alert names an ordinary account", async () => {
  const define = "--yes configure alert note /srv/notify attributes any=/tmp/missing/script";
  assert.match((await crm(define)).stderr, /ERROR.*secrets of other alerts/);
  assert.equal((await crm(`${define} meta user=daemon`)).exitCode, 0);
  assert.match((await crm("--yes configure set note.user root")).stderr, /ERROR.*note gives root access/);
});

test("an import warns root of an include that other users can change", {
  skip: process.geteuid?.() !== 0,
}, async (context) => {
  const directory = temporaryDirectory(context);
  writeFileSync(`${directory}/main`, "include part\n");
  writeFileSync(`${directory}/part`, "global_defs {\n}\n");
  const command = `configure import lb1=${directory}/main`;
  assert.doesNotMatch((await crm(command)).stderr, /another user/);
  chmodSync(`${directory}/part`, 0o666);
  assert.match((await crm(command)).stderr, /another user can change \S+part,/);
});
