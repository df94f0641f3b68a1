// Tags: full
/** The address probe, from the core to every screen. The simulator stands in for the network. */

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { EMPTY_SURVEY, type Survey, type SurveyedPort } from "../../src/core/health/survey/survey.js";
import { publicText } from "../../src/core/model/public-text.js";
import type { NodeInput } from "../../src/core/protocol/host-io.js";
import { buildStatusModel } from "../../src/status/model.js";
import { checkHealth } from "../../src/status/problems/summary.js";
import { openFixture } from "./support/cluster-fixture.js";

const AS_ROOT = { skip: process.getuid?.() !== 0 && "needs root" };
const WEB = `primitive vip ocf:quorate:vip params ip=198.18.0.80
primitive proxy ocf:quorate:haproxy op monitor interval=10s
group web vip proxy`;

async function open(context: TestContext, configuration: string, mapInput?: (input: NodeInput) => NodeInput) {
  const { cluster, runner } = await openFixture(configuration, { mapInput }, context);
  const crm = async (line: string) => {
    const { stdout, stderr } = await runner.run("crm", line.split(" "));
    return (stdout + stderr).replace(/\s+/g, " ");
  };
  /** Returns the line of `crm_mon -s`, at the latest time by which it must show the effect of the step. */
  const healthAfter = (step: string) => {
    cluster.step(step);
    cluster.runFor(15_000);
    return checkHealth(buildStatusModel(cluster.state, Date.now())).text;
  };
  return { cluster, crm, healthAfter };
}

test("an outage that another node sees reaches the status and the history with its cause", async (context) => {
  const { crm, healthAfter } = await open(context, WEB);
  assert.match(healthAfter("listen 80 443"), /OK/);
  assert.doesNotMatch(await crm("status"), /not probed/);
  assert.match(healthAfter("ports blocked lb1"), /CRIT: service down: web \(port 80 of 198.18.0.80 cannot be reached/);
  assert.match(
    await crm("why web"),
    /is down on lb1.*Open port \d+ in the firewall of lb1.*meta vip set client-ports none/,
  );
  assert.match(healthAfter("ports open lb1"), /OK/);
  assert.match(await crm("history events"), /address probe of web on lb1 failing: port 80 of 198.18.0.80/);
  assert.match(healthAfter("listen 80"), /CRIT: service degraded: web \(nothing listens on port 443 of/);
  await crm("resource meta vip set client-ports 80");
  assert.match(healthAfter("listen 80"), /OK/);
  assert.match(
    healthAfter("foreign-host add 198.18.0.80"),
    /CRIT.*another host \(02:.*\) also answers for 198.18.0.80/,
  );
  await crm("--force resource param vip set conflict_wait 0");
  assert.match(healthAfter("listen 80"), /OK/);
});

test("a port that has never answered is no alarm until it is stated", AS_ROOT, async (context) => {
  const { cluster, crm, healthAfter } = await open(context, "property cluster-name=sim");
  cluster.step("listen 53");
  cluster.step("ports busy lb1");
  cluster.step("ports blocked lb1");
  assert.match(
    await crm("setup address --yes --prefer lb1 --vip 198.18.0.53 --check tcp://127.0.0.1:53"),
    /seen from lb2, port 53 of 198.18.0.53 cannot be reached: no answer; if clients use port 53/,
  );
  assert.match(healthAfter("listen 53"), /OK/);
  assert.match(await crm("status"), /address-vip: not probed/);
  await crm("setup address --yes --port 53");
  assert.match(await crm("setup show"), /port: "?53/);
  assert.match(healthAfter("listen 53"), /CRIT: service down/);
  assert.match(await crm("setup address --yes --port none"), /198.18.0.53 is not probed/);
  assert.match(healthAfter("listen 53"), /OK/);
  assert.match(await crm("setup address --yes --port http"), /--port 'http' is invalid/);
  assert.match(await crm("setup address --yes --port 198.18.0.9:53"), /--port names 198.18.0.9/);
  assert.match(await crm("configure primitive app ocf:quorate:Dummy meta client-ports=53"), /set it on an address/);
});

test("a change keeps the alarm of a port that the service still has, and forgets the others", async (context) => {
  const { cluster, crm, healthAfter } = await open(context, WEB);
  healthAfter("listen 80");
  healthAfter("ports blocked lb1");
  assert.doesNotMatch(await crm("resource meta proxy set check http://127.0.0.1/health"), /will serve no client|ERROR/);
  assert.match(healthAfter("listen 80"), /CRIT.*port 80/);
  cluster.step("ports open lb1");
  assert.match(healthAfter("listen 81"), /CRIT: service down.*nothing listens on port 80/);
  await crm("--force resource meta proxy set check http://127.0.0.1:81/health");
  assert.match(healthAfter("listen 81"), /OK/);
  assert.match(healthAfter("ports blocked lb1"), /CRIT.*port 81/);
});

test("crm why probes at once, and also asks a proxy for a page", AS_ROOT, async (context) => {
  let hasServers = true;
  const { cluster, crm, healthAfter } = await open(context, WEB, (input) => {
    if (hasServers || input.kind !== "host-task-finished" || !input.task.subject.includes("http://")) return input;
    const message = JSON.stringify([{ outcome: "failed", reason: publicText`HTTP status 502` }]);
    return { ...input, result: { kind: "done", message } };
  });
  healthAfter("listen 80");
  cluster.stopClock();
  assert.match(await crm("why"), /is up on lb1.*lb2 reaches port 80 of 198.18.0.80\. Standbys:/);
  hasServers = false;
  assert.match(await crm("why web"), /its request for http:..198.18.0.80. fails \(HTTP status 502\)/);
  cluster.step("ports busy lb1");
  cluster.step("ports blocked lb1");
  assert.match(await crm("why web"), /is up.*port 80 of 198.18.0.80 cannot be reached: no answer.*firewall/);
  cluster.step("foreign-host add 198.18.0.80");
  assert.match(await crm("why web"), /another host .* also answers for 198.18.0.80/);
});

test("crm why does not blame a proxy for a request that it is not meant to serve", AS_ROOT, async (context) => {
  const endpoint = { address: "198.18.0.80", port: 80 };
  let status = 503;
  let survey = EMPTY_SURVEY;
  const { cluster, crm, healthAfter } = await open(context, WEB, (input) => {
    if (input.kind !== "host-task-finished") return input;
    const answer = (value: unknown): NodeInput => ({
      ...input,
      result: { kind: "done", message: JSON.stringify(value) },
    });
    const { task, subject } = input.task;
    if (task === "survey-servers") return answer(survey);
    if (!subject.includes("http://")) return input;
    const outcome = subject.includes(`[${status},${status}]`) ? "passed" : "failed";
    return answer([{ outcome, reason: `HTTP status ${status}` }]);
  });
  const explain = (rules: Partial<SurveyedPort>, others: Partial<Survey> = {}) => {
    const port: SurveyedPort = { ...endpoint, protocol: "http", paths: [], hostPatterns: [], ...rules };
    survey = { ...EMPTY_SURVEY, listeners: [endpoint], ports: [port], ...others };
    return crm("why web");
  };
  healthAfter("listen 80");
  cluster.stopClock();
  const notTested = /^(?!.*FAILS).*rules for other names or paths, which were not tested/;
  const byPath = { paths: [{ path: "/api" }] };
  const rejected = { ...endpoint, scheme: "http", host: "api.test", grade: "rejected", description: "" } as const;
  assert.match(await explain({ expectsProxyProtocol: true }), /^(?!.*FAILS).*not tested, because .* PROXY protocol/);
  assert.match(await explain(byPath), notTested);
  assert.match(await explain({ hostPatterns: ["^shop"] }), notTested);
  assert.match(await explain({}, { replies: [rejected] }), notTested);
  assert.match(await explain({}), /FAILS/);
  assert.match(await explain(byPath, { backends: [{ resource: "proxy", backend: "app", state: "empty" }] }), /FAILS/);
  status = 502;
  assert.match(await explain(byPath), /FAILS/);
});

test("an outage goes on while no other node can try its port, and ends with evidence", async (context) => {
  let untried: number[] = [];
  const { cluster, crm, healthAfter } = await open(context, WEB, (input) => {
    if (input.kind !== "ports-tried") return input;
    const attempts = input.attempts.map((each) =>
      untried.includes(each.port) ? { ...each, outcome: "untried" as const } : each,
    );
    return { ...input, attempts };
  });
  const lastKnown = /service down: web \(port 80 of 198.18.0.80 cannot be reached.*last known result/;
  healthAfter("listen 80 443");
  assert.match(healthAfter("listen 80"), /service degraded/);
  untried = [443];
  assert.match(healthAfter("listen 80"), /service degraded/);
  untried = [];
  healthAfter("listen 80 443");

  assert.doesNotMatch(healthAfter("ports blocked lb1 lb2 lb3"), /last known/);
  untried = [80, 443];
  assert.match(healthAfter("ports open lb1"), lastKnown);
  assert.doesNotMatch(await crm("history events"), /address probe of web on lb1 stopped/);
  cluster.step("ports open lb2 lb3");
  untried = [];
  assert.doesNotMatch(healthAfter("listen 80 443"), /service down/);

  healthAfter("ports blocked lb1 lb2 lb3");
  untried = [80, 443];
  assert.match(healthAfter("listen 80 443"), lastKnown);
  await crm("resource meta vip set client-ports none");
  assert.match(healthAfter("listen 80 443"), /OK/);
});
