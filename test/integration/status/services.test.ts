// Tags: unit
/** What every display says about the services of a simulated cluster, and whether the predicted loss comes true. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { checkAssessment } from "../../../sim/checks/assessment.js";
import { dcStates } from "../../../sim/checks/convergence.js";
import { productionCore } from "../../../sim/node-core.js";
import { commandRequest } from "../../../sim/scenario/commands.js";
import { readConfiguration } from "../../../sim/scenario/configuration-text.js";
import { Scenario } from "../../../sim/scenario/scenario.js";
import { runVerb } from "../../../sim/scenario/verbs.js";
import { PUBLIC_PROJECTION, projectState } from "../../../src/core/access/projection.js";
import type { Change } from "../../../src/core/change/change.js";
import { describeImpact } from "../../../src/core/change/consequence.js";
import { predictImpact } from "../../../src/core/change/predict.js";
import { assessServices } from "../../../src/core/health/forecast/assessment.js";
import type { ClusterState } from "../../../src/core/protocol/client-api.js";
import { fullText } from "../../../src/core/resources/scheduler/explain/context.js";
import { explainChecks } from "../../../src/core/resources/scheduler/explain/explain.js";
import { runScheduler } from "../../../src/core/resources/scheduler/pipeline.js";
import { DEFAULT_DISPLAY } from "../../../src/status/display-options.js";
import { statusJson } from "../../../src/status/json/json.js";
import { buildStatusModel, type StatusModel } from "../../../src/status/model.js";
import { buildOverview } from "../../../src/status/overview/overview.js";
import { checkHealth } from "../../../src/status/problems/summary.js";
import { plainText } from "../../../src/status/text/lines.js";
import { statusText } from "../../../src/status/text/status-text.js";
import { checkResource, indexResources } from "../../../src/web/health.js";
import { renderMetrics } from "../../../src/web/metrics.js";

const ADDRESS = [
  "primitive vip ocf:quorate:vip params ip=198.18.0.100 meta requires=lease op monitor interval=5s",
  "location home vip 10: a",
];
const PROXY = [
  "primitive proxy ocf:test:Dummy meta requires=quorum op monitor interval=5s",
  "clone proxies proxy",
  "colocation with-proxy inf: vip proxies",
];
const REQUIRED = "-inf: not_defined app or app eq 0";
const PREFERRED = "200: app eq 1";

function withCheck(rule: string, params = ""): string[] {
  const check = `primitive app ocf:quorate:check params target=http://127.0.0.1/ interval=1s ${params}`;
  return [...ADDRESS, check, "clone apps app", `location follow vip rule ${rule}`];
}

/** Runs the steps on the nodes a, b and c, each until the cluster is idle. */
function simulate(configuration: readonly string[], ...steps: readonly string[]) {
  const scenario = new Scenario(productionCore, "none");
  const run = (step: string, body: readonly string[] = []) => {
    const [verb = "", ...words] = step.split(" ");
    runVerb(scenario, verb, words, body, readConfiguration);
  };
  run("cluster a b c token=3s boot=never");
  run("config", configuration);
  for (const step of ["run for=1s", ...steps]) for (const each of [step, "run until=idle"]) run(each);
  const { world } = scenario;
  const state = dcStates(world)[0] as ClusterState;
  return { world, model: buildStatusModel(state, world.machine(state.self).wall) };
}

/** The verdict, after checking that `crm_mon -s` has its level and that the loss of `a` has the predicted outcome. */
function verdict(configuration: readonly string[], ...steps: readonly string[]): string[] {
  const { world, model } = simulate(configuration, ...steps);
  const { level, service, redundancy } = buildOverview(model).verdict;
  assert.equal(["ok", "warning", "critical"][checkHealth(model).exitCode], level);
  checkAssessment(world, "a");
  return [level, service.text, redundancy.text];
}

const UP = "Up: 198.18.0.100 on a";
const SURVIVES = "Survives the loss of any one node";
/** The simulated machines have no ports, so the standbys of an address are never compared. */
const SURVIVES_UNTESTED = `${SURVIVES} (not tested yet)`;
const FAILS_ON = (nodes: string) => `check app fails on ${nodes} (simulated failure)`;

for (const rule of [REQUIRED, PREFERRED]) {
  test(`a check that fails on standbys ends only the promise of failover: ${rule}`, () => {
    assert.deepEqual(verdict(withCheck(rule)), ["ok", UP, SURVIVES_UNTESTED]);
    assert.deepEqual(verdict(withCheck(rule), "health app fails b"), ["warning", UP, SURVIVES_UNTESTED]);
    const [level, service, redundancy] = verdict(withCheck(rule), "health app fails b c");
    assert.deepEqual([level, service], ["warning", UP]);
    assert.match(redundancy ?? "", /^Would not survive losing a: check app fails on b/);
  });
}

test("a service whose check fails everywhere is down, whether or not its address stops", () => {
  const down = (rule: string) => verdict(withCheck(rule), "health app fails b c", "health app fails a").slice(0, 2);
  assert.deepEqual(down(PREFERRED), ["critical", `Down: ${FAILS_ON("a")}`]);
  assert.deepEqual(down(REQUIRED), [
    "critical",
    `Down: vip (198.18.0.100) not running, because ${FAILS_ON("a, b, c")}`,
  ]);
});

test("a check that passes on one node by design is healthy, but promises nothing", () => {
  const configuration = withCheck(REQUIRED, "passes_on=one");
  const conditional = "Would survive losing a only if app then passes on another node";
  assert.deepEqual(verdict(configuration, "health app fails b c"), ["ok", UP, conditional]);
  assert.match(
    checkHealth(simulate(configuration, "health app fails c").model).text,
    /passes on several nodes: app on a b/,
  );
  assert.equal(verdict(configuration, "health app fails a b c")[0], "critical");
});

test("a check whose rule wants it to fail is no problem when it does", () => {
  for (const rule of ["-inf: app ne 0", "50: app eq 0", "-50: app eq 1"])
    assert.match(checkHealth(simulate(withCheck(rule), "health app fails a b c").model).text, /^CLUSTER OK/);
});

test("a promotable clone survives only if another node may be promoted", () => {
  const clone = [
    "primitive db ocf:test:Stateful meta requires=quorum op monitor interval=4s role=Promoted",
    "clone dbs db meta promotable=true",
    "location first dbs rule $role=Promoted 100: #uname eq a",
    "property stonith-enabled=false",
  ];
  assert.equal(verdict(clone)[2], SURVIVES);
  const single = clone.map((line) => line.replace("promotable=true", "promotable=true clone-max=1"));
  assert.equal(verdict(single)[2], "Would survive losing a only if a new instance of db can then be promoted");
  const confined = [...clone, "location only dbs rule $role=Promoted -inf: #uname ne a"];
  assert.equal(verdict(confined)[2], "Would not survive losing a: no other node can promote db");
});

test("a proxy without servers counts only on the node that has the address", () => {
  const noServer = (node: string) => [
    `attribute ${node} servers-up.proxy.web 0`,
    `attribute ${node} servers-down.proxy.web 2`,
  ];
  const verdictWith = (...steps: readonly string[]) =>
    buildOverview(simulate([...ADDRESS, ...PROXY], ...steps).model).verdict;
  const standbys = verdictWith(...noServer("b"), ...noServer("c"));
  assert.deepEqual([standbys.level, standbys.service.text], ["warning", UP]);
  assert.match(standbys.redundancy.text, /^Would not survive losing a: no server is up in backend web on [bc]$/);
  assert.equal(verdictWith(...noServer("a")).service.text, "Down: no server is up in backend web on a");
});

test("a service survives in part on a standby that has lost one of two backends", () => {
  const steps = ["a", "b", "c"].flatMap((node) => [
    `attribute ${node} servers-up.proxy.web 1`,
    `attribute ${node} servers-down.proxy.web 0`,
    `attribute ${node} servers-up.proxy.shop ${node === "a" ? 1 : 0}`,
    `attribute ${node} servers-down.proxy.shop ${node === "a" ? 0 : 1}`,
  ]);
  const { redundancy } = buildOverview(simulate([...ADDRESS, ...PROXY], ...steps).model).verdict;
  assert.match(redundancy.text, /^Would survive losing a only in part: [bc] would not serve backend shop$/);
});

test("a service does not survive a loss that would leave it with a maintenance page", () => {
  const redundancyWithBackupsOn = (...nodes: readonly string[]) => {
    const steps = nodes.flatMap((node) =>
      ["up", "down", "backup"].map((count) => `attribute ${node} servers-${count}.proxy.web 1`),
    );
    return buildOverview(simulate([...ADDRESS, ...PROXY], ...steps).model).verdict.redundancy.text;
  };
  assert.match(
    redundancyWithBackupsOn("b", "c"),
    /^Would not survive losing a: only backup servers are up in backend web/,
  );
  assert.match(redundancyWithBackupsOn("b"), /^Survives/);
});

const EXPORTER = "primitive exporter ocf:test:Dummy meta requires=quorum critical=false op monitor interval=1s";
const NOTIFIER = "primitive exporter ocf:quorate:notify op monitor interval=1s";

for (const lines of [
  [EXPORTER, "group web vip exporter"],
  [EXPORTER, "colocation beside inf: exporter vip"],
  [NOTIFIER, "clone exporters exporter", "colocation beside inf: exporters vip"],
]) {
  test(`the service is up without a helper or a resource that is not critical: ${lines.at(-1)}`, () => {
    const { model } = simulate(
      [...ADDRESS, ...lines],
      ...["b", "c", "a"].map((node) => `precondition exporter missing ${node}`),
      "run for=10s",
    );
    const { level, service } = buildOverview(model).verdict;
    assert.deepEqual([level, service.text], ["warning", UP]);
    assert.match(checkHealth(model).text, /stopped resource/);
  });
}

test("a leased address is not up without quorum, although the policy leaves it alone", () => {
  const { model } = simulate([...ADDRESS, "property no-quorum-policy=freeze"], "crash b c");
  assert.equal(buildOverview(model).verdict.service.text, "Not serving here: a has no quorum");
});

test("a failure that on-fail=ignore hides from the scheduler is not hidden from the verdict", () => {
  const app = ["primitive app ocf:test:Dummy op monitor interval=1s on-fail=ignore", "property stonith-enabled=false"];
  const { model } = simulate([...app, "location home app 10: a"], "kill-resource app on a silent");
  assert.equal(buildOverview(model).verdict.service.text, "Down: app not running");
});

test("beyond the limit, a loss is unknown unless an obstacle needs no simulation", () => {
  const outcome = ({ state, view }: StatusModel) =>
    assessServices(state, view, { maxSize: 0 })[0]?.losses.map((each) => each.outcome);
  assert.deepEqual(outcome(simulate([...ADDRESS, ...PROXY]).model), ["unknown", "survives", "survives"]);
  assert.deepEqual(outcome(simulate(ADDRESS, "crm node standby b", "crm node standby c").model)?.[0], "fails");
});

test("the review of a change warns of a move to a node where the check fails", () => {
  const { state, now } = simulate(withCheck(PREFERRED), "health app fails b c").model;
  const impact = predictImpact(state, [commandRequest(["node", "standby", "a"]) as Change], [], now);
  assert.ok(
    describeImpact(impact).includes(`vip will serve no client: ${FAILS_ON("b")}`),
    describeImpact(impact).join("\n"),
  );
});

test("the health endpoint of an address fails while its check does", () => {
  const answer = ({ model }: ReturnType<typeof simulate>) => {
    const resource = indexResources(model).get("vip");
    return resource && checkResource({ ...model, state: { ...model.state, self: "a" } }, resource, "primary");
  };
  assert.equal(answer(simulate(withCheck(PREFERRED), "health app fails b c")), undefined);
  assert.equal(answer(simulate(withCheck(PREFERRED), "health app fails b c", "health app fails a")), FAILS_ON("a"));
});

test("every display shows a result with its reason, and the output only outside the public view", async () => {
  const { state, now } = simulate(withCheck(REQUIRED), "health app fails a").model;
  const withOutput = JSON.stringify(state).replace('"state":"failing"', '"state":"failing","output":"crul: not found"');
  const displays = (shown: ClusterState) => {
    const model = buildStatusModel(shown, now);
    const why = explainChecks(runScheduler(model.view.input), "vip").flatMap(({ points }) => points.map(fullText));
    const text = statusText(model, DEFAULT_DISPLAY).map(plainText);
    return [text, why, statusJson(model), buildOverview(model)].map((each) => JSON.stringify(each));
  };
  for (const text of displays(JSON.parse(withOutput))) assert.match(text, /simulated failure.*crul: not found/);
  for (const text of displays(projectState(JSON.parse(withOutput), PUBLIC_PROJECTION))) {
    assert.match(text, /simulated failure/);
    assert.doesNotMatch(text, /crul/);
  }
  const metrics = await renderMetrics(buildStatusModel(JSON.parse(withOutput), now));
  assert.match(metrics, /^quorate_check_problem\{check="app",node="a",reason="simulated failure"\} 1$/m);
  assert.match(metrics, /^quorate_check_passing\{check="app",node="b"\} 1$/m);
  assert.match(metrics, /^quorate_service_state\{service="vip",state="up"\} 1$/m);
});

const RETRIES = "property failure-retry-max-delay=60s";
const UNIT = [
  "primitive app ocf:test:Dummy meta migration-threshold=1 op monitor interval=1s",
  "primitive bmc stonith:fence_sim params pcmk_host_list=a,b,c",
  "location home app 10: a",
  "location never app -inf: c",
  "location pull app rule inf: defined wanted",
];

for (const [name, resource, configuration, steps] of [
  [
    "a proxy that did not start",
    "proxy",
    [...ADDRESS, ...PROXY, "location never vip -inf: c"],
    ["op-fail proxy start on b rc=1", "kill-resource proxy on b"],
  ],
  [
    "an address that did not start",
    "vip",
    [...ADDRESS, "location never vip -inf: c", "location pull vip rule inf: defined wanted"],
    ["op-fail vip migrate_from on b rc=1", "op-fail vip start on b rc=1", "attribute b wanted 1"],
  ],
  ["a unit that has reached its fail count", "app", UNIT, ["attribute b wanted 1", "kill-resource app on b"]],
] as const) {
  test(`the loss of the holder leads to a retry of ${name}`, () => {
    const { world, model } = simulate([...configuration, RETRIES], ...steps);
    assert.equal(
      buildOverview(model).verdict.redundancy.text,
      `Would survive losing a only if a retry of ${resource} succeeds on b`,
    );
    world.crash("a");
    world.runFor(30_000);
    const after = buildStatusModel(dcStates(world)[0] as ClusterState, world.machine("b").wall);
    assert.deepEqual(assessServices(after.state, after.view)[0]?.nodes, ["b"]);
  });
}

test("a retry is not expected if retries are off, or to succeed on a node that is not ready", () => {
  const proxy = [...ADDRESS, ...PROXY, "location never vip -inf: c"];
  const failure = ["op-fail proxy start on b rc=1", "kill-resource proxy on b"];
  assert.equal(
    verdict([...proxy, "property failure-retry-max-delay=0"], ...failure)[2],
    "Would not survive losing a: proxy has failed on b",
  );
  assert.match(
    verdict([...proxy, RETRIES], ...failure, "precondition proxy missing b", "run for=61s")[2] ?? "",
    /^Would not survive losing a: b is not ready/,
  );
});

test("the review of a change knows that a renamed resource starts again", () => {
  const { state, now } = simulate(UNIT).model;
  const review = (lines: readonly string[]) => {
    const { configuration } = simulate(lines).model.state.revision;
    return describeImpact(
      predictImpact(state, [{ kind: "replace-configuration", configuration, comment: "" }], [], now),
    );
  };
  const renamed = UNIT.map((line) => line.replace(" app ", " shop "));
  assert.match(review(renamed).join("\n"), /app will stop on a, and start again as shop/);
  assert.match(
    review([...renamed, "location off shop rule -inf: defined #uname"]).join("\n"),
    /no node will take over/,
  );
});
