/** What the forecast and the displays make of the stored comparisons of standbys. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { dcStates } from "../../../../sim/checks/convergence.js";
import { productionCore } from "../../../../sim/node-core.js";
import { commandRequest } from "../../../../sim/scenario/commands.js";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { Scenario } from "../../../../sim/scenario/scenario.js";
import { runVerb } from "../../../../sim/scenario/verbs.js";
import { standbyLines } from "../../../../src/cli/crm/resource/standby-lines.js";
import type { Change } from "../../../../src/core/change/change.js";
import { describeImpact } from "../../../../src/core/change/consequence.js";
import { predictImpact } from "../../../../src/core/change/predict.js";
import type { Comparison, Difference } from "../../../../src/core/cib/health/comparisons.js";
import { NO_CONDITIONS } from "../../../../src/core/cib/health/conditions.js";
import { publicText } from "../../../../src/core/model/public-text.js";
import { mapValues } from "../../../../src/core/model/records.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import { observeVerdict } from "../../../../src/status/alerts/observation.js";
import { assessmentOf } from "../../../../src/status/health/assessment.js";
import { buildStatusModel, type StatusModel } from "../../../../src/status/model.js";
import { buildOverview } from "../../../../src/status/overview/overview.js";
import { checkHealth } from "../../../../src/status/problems/summary.js";
import { plainText } from "../../../../src/status/text/lines.js";
import { serviceLines } from "../../../../src/status/text/service-lines.js";
import { renderMetrics } from "../../../../src/web/metrics.js";

const address = (id: string, host: number) => [
  `primitive ${id} ocf:quorate:vip params ip=198.18.0.${host} meta requires=lease op monitor interval=5s`,
  `location ${id}-first ${id} 20: a`,
  `location ${id}-second ${id} 10: b`,
];

const BLOCKED: Difference = {
  kind: "firewall",
  resource: "vip",
  subject: { kind: "port", protocol: "tcp", port: 443 },
  reason: publicText`blocked by its firewall`,
  since: 0,
  isConfirmed: true,
};
const SOUND: Comparison = { holder: "a", compared: ["firewall"], untested: [], differences: [], servesNobody: false };
const WORSE: Comparison = { ...SOUND, differences: [BLOCKED] };
const CLOSED: Comparison = { ...WORSE, servesNobody: true };
const UNTESTED: Comparison = {
  ...SOUND,
  compared: [],
  untested: [{ aspect: "firewall", reason: publicText`no port is known` }],
};

/** Runs the nodes a, b and c. Returns a function that gives their status with these comparisons for every service. */
function simulate(configuration: readonly string[], ...steps: readonly string[]) {
  const scenario = new Scenario(productionCore, "none");
  for (const step of ["cluster a b c token=3s", "config", "run for=1s", ...steps, "run until=idle"]) {
    const [verb = "", ...words] = step.split(" ");
    runVerb(scenario, verb, words, verb === "config" ? configuration : [], readConfiguration);
  }
  const state = dcStates(scenario.world)[0] as ClusterState;
  return (byNode: Readonly<Record<string, Comparison>>): StatusModel => {
    const nodes = mapValues(state.status.nodes, (status, node) => {
      const comparison = byNode[node];
      const addresses = state.revision.configuration.resources.filter(({ kind }) => kind === "primitive");
      const entries = addresses.flatMap(({ id }) =>
        comparison
          ? [[id, { ...comparison, differences: comparison.differences.map((each) => ({ ...each, resource: id })) }]]
          : [],
      );
      return {
        ...status,
        conditions: { ...NO_CONDITIONS, ...status.conditions, comparisons: Object.fromEntries(entries) },
      };
    });
    return buildStatusModel({ ...state, status: { ...state.status, nodes } }, scenario.world.machine("a").wall);
  };
}

const withComparisons = simulate(address("vip", 100));
const forecast = (model: StatusModel) => [
  buildOverview(model).services[0]?.failover?.text,
  checkHealth(model).exitCode,
];

test("a confirmed difference changes the forecast, and is a warning on every display", async () => {
  const model = withComparisons({ b: WORSE, c: WORSE });
  assert.deepEqual(forecast(model), ["moves to b, but loses port 443: blocked by its firewall", 1]);
  assert.equal(
    buildOverview(model).verdict.redundancy.text,
    "Would survive losing a only in part: b would not serve port 443",
  );
  const screen = serviceLines(model, 80).map(plainText).join("\n");
  assert.match(
    screen,
    /moves to b, but loses port 443\n\nvip would lose port 443 on b: blocked by its firewall\n {2}open port 443/,
  );
  const metrics = await renderMetrics(model);
  assert.match(metrics, /^quorate_service_survives_loss\{service="vip",node="a"\} 0$/m);
  assert.match(metrics, /^quorate_standby_difference\{service="vip",node="b",kind="firewall",.*\} 1$/m);
});

test("a sound third node keeps the promise, but not the warning away", () => {
  assert.deepEqual(forecast(withComparisons({ b: WORSE, c: SOUND })), ["moves to c", 1]);
});

test("what was not tested is said, and is no warning", () => {
  const both = (comparison: Comparison) => forecast(withComparisons({ b: comparison, c: comparison }));
  assert.deepEqual(both(SOUND), ["moves to b", 0]);
  assert.deepEqual(forecast(withComparisons({})), ["moves to b (not tested yet)", 0]);
  assert.deepEqual(both(UNTESTED), ["moves to b (firewall not tested)", 0]);
  assert.deepEqual(both({ ...SOUND, differences: [{ ...BLOCKED, isConfirmed: false }] }), [
    "moves to b (checking a difference)",
    0,
  ]);
  assert.deepEqual(both({ ...SOUND, arpDoubt: publicText`a cloud` }), ["moves only if ARP works here (untested)", 0]);
});

test("a narrow table abbreviates what was not tested", () => {
  const model = withComparisons({ b: UNTESTED, c: UNTESTED });
  assert.match(serviceLines(model, 72).map(plainText).join("\n"), /moves to b \(not all tested\)$/m);
});

test("neither a node in standby mode nor a holder that is being left is a warning", () => {
  assert.equal(checkHealth(withComparisons({ a: { ...CLOSED, leavesFor: ["b"] }, b: SOUND })).exitCode, 0);
  assert.equal(checkHealth(simulate(address("vip", 100), "crm node standby c")({ b: SOUND, c: WORSE })).exitCode, 0);
});

test("one cause is one warning for many services", () => {
  const many = simulate([1, 2, 3, 4].flatMap((number) => address(`vip${number}`, 100 + number)));
  assert.equal(
    checkHealth(many({ b: SOUND, c: WORSE })).text,
    "CLUSTER WARN: vip1, vip2 and 2 more would lose port 443 on c: blocked by its firewall",
  );
});

test("an address that follows a primary is promised only to the sound standbys", () => {
  const check = "primitive app ocf:quorate:check params target=http://127.0.0.1/ interval=1s passes_on=one";
  const rule = "location follow vip rule -inf: not_defined app or app eq 0";
  const primary = simulate(
    [...address("vip", 100), check, "clone apps app", rule],
    "health app fails b c",
    "run for=5s",
  );
  assert.deepEqual(forecast(primary({ b: WORSE, c: SOUND })), ["moves only if app then passes on c", 1]);
  assert.match(String(forecast(primary({ b: WORSE, c: WORSE }))), /but loses port 443/);
  assert.match(String(forecast(primary({ b: SOUND, c: UNTESTED }))), /another node \(firewall not tested\),0/);
});

test("the review of a change warns if the only standby left would serve nobody", () => {
  const review = (c: Comparison) => {
    const { state, now } = withComparisons({ b: SOUND, c });
    return describeImpact(predictImpact(state, [commandRequest(["node", "standby", "b"]) as Change], [], now));
  };
  assert.deepEqual(review(UNTESTED), []);
  assert.deepEqual(review(CLOSED), [
    "vip will no longer fail over if a is lost: c would not serve port 443: blocked by its firewall",
  ]);
});

test("crm why says what was compared, and when each standby last served", () => {
  const { now } = withComparisons({});
  const model = withComparisons({ b: { ...WORSE, servedAt: now - 7_200_000 }, c: UNTESTED });
  const text = standbyLines(model, assessmentOf(model), undefined, "all").join("\n");
  assert.match(text, /b was compared with a: firewall\.\n.*served clients 2 h ago\.\n.*port 443.*open port 443/);
  assert.match(text, /c could not be compared with a\.\n.*never served.*\n.*Not tested: firewall \(no port is known\)/);
});

test("each port that a standby lacks has its own identity, and losing the last one is a worse effect", () => {
  const observe = (b: Comparison) =>
    observeVerdict(withComparisons({ b }), [])
      ?.problems.filter(({ group }) => group === "difference")
      .map(({ id, effect, line }) => [id, effect, line]);
  const http: Difference = { ...BLOCKED, subject: { kind: "port", protocol: "tcp", port: 80 } };
  const line = (ports: string) => `vip would lose ${ports} on b: blocked by its firewall`;
  assert.deepEqual(observe(WORSE), [["difference; port 443/tcp; vip; b", "risk", line("port 443")]]);
  assert.deepEqual(observe({ ...CLOSED, differences: [BLOCKED, { ...http, isConfirmed: false }] }), observe(WORSE));
  assert.deepEqual(observe({ ...CLOSED, differences: [BLOCKED, http] }), [
    ["difference; port 443/tcp; vip; b", "defect", line("port 443, port 80")],
    ["difference; port 80/tcp; vip; b", "defect", line("port 443, port 80")],
  ]);
});
