// Tags: unit
/** Where the address of a set-up goes when checks and backends fail, and what the assessment says meanwhile. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { dcStates } from "../../../sim/checks/convergence.js";
import { productionCore } from "../../../sim/node-core.js";
import { readConfiguration } from "../../../sim/scenario/configuration-text.js";
import { Scenario } from "../../../sim/scenario/scenario.js";
import { runVerb } from "../../../sim/scenario/verbs.js";
import { PUBLIC_PROJECTION, projectState } from "../../../src/core/access/projection.js";
import type { SetupKind } from "../../../src/core/cib/setups/setup-owner.js";
import { initialConfiguration } from "../../../src/core/cluster/joining/initial-configuration.js";
import type { ClusterState } from "../../../src/core/protocol/client-api.js";
import { crmStatements } from "../../../src/formats/crm/printer.js";
import { applySetup } from "../../../src/formats/setups/configuration.js";
import type { SetupValues } from "../../../src/formats/setups/option-values.js";
import { parseSetup } from "../../../src/formats/setups/options.js";
import { assessmentOf } from "../../../src/status/health/assessment.js";
import { buildStatusModel } from "../../../src/status/model.js";

const TARGET = "tcp://127.0.0.1:80";

/** Starts the set-up on the node a. The result runs steps, waits, and returns the service's state and its holder. */
function start(kind: SetupKind, options: SetupValues, ...lines: string[]) {
  const setup = parseSetup(kind, { name: ["web"], vip: ["198.18.0.100"], prefer: ["a"], ...options });
  const { configuration } = applySetup(initialConfiguration(undefined), setup);
  const scenario = new Scenario(productionCore, "none");
  const run = (step: string, body: readonly string[] = []) => {
    const [verb = "", ...words] = step.split(" ");
    runVerb(scenario, verb, words, body, readConfiguration);
  };
  run("cluster a b c token=3s boot=never");
  run("config", [...crmStatements(configuration, {}).map((each) => each.lines.join(" ")), ...lines]);
  run("run until=idle");
  return (wait: string, ...steps: string[]) => {
    for (const step of [...steps, `run for=${wait}`]) run(step);
    const { world } = scenario;
    const state = projectState(dcStates(world)[0] as ClusterState, PUBLIC_PROJECTION);
    const [service] = assessmentOf(buildStatusModel(state, world.machine(state.self).wall));
    const holders = world.machines.filter(({ resources }) => resources.serves("web-vip")).map(({ name }) => name);
    return `${service?.state} on ${holders.join() || "no node"}`;
  };
}

test("a shared failure moves nothing, whichever node is the first to notice it or its end", () => {
  const after = start("address", { check: [TARGET] });
  assert.equal(after("900ms", "health web-check fails a"), "up on a");
  assert.equal(after("1600ms", "health web-check fails b c"), "down on a");
  assert.equal(after("2s"), "down on a");
  assert.equal(after("900ms", "health web-check passes b c"), "down on a");
  assert.equal(after("1600ms", "health web-check passes a"), "down on a");
  assert.equal(after("2s"), "up on a");
  assert.equal(after("2300ms", "health web-check fails a b"), "up on c");
  assert.equal(after("3s", "health web-check fails c"), "down on c");
});

test("a check that fails everywhere does not hide the failure of another", () => {
  const after = start("address", { check: [TARGET, "interface:eth0"] });
  assert.equal(after("3s", "health web-check fails a b c", "health web-check2 fails a b"), "down on c");
});

for (const [name, options, ...lines] of [
  ["a primary check", { "primary-check": [TARGET] }],
  ["a strict check", { check: [`${TARGET} strict=true`] }],
  ["an administrator's rule", { check: [TARGET] }, "location own web-vip rule -inf: web-check ne 1"],
] as const) {
  test(`${name} does not fail open`, () => {
    assert.equal(start("address", options, ...lines)("4s", "health web-check fails a b c"), "down on no node");
  });
}

test("a stopped address waits for a check that is still starting, instead of failing open", () => {
  const after = start("address", { check: [TARGET] });
  after(
    "3s",
    "crm resource stop web-check-clone",
    "health web-check fails a c",
    "op-slow web-check start on b takes=8s",
  );
  after("3s", "crm resource start web-check-clone");
  assert.equal(after("2s", "attribute a unrelated 1"), "down on no node");
  assert.equal(after("6s"), "up on b");
});

test("a tag does not make a check strict", () => {
  const after = start("address", { check: [TARGET] }, "tag from-keepalived web-check-clone web-vip");
  assert.equal(after("4s", "health web-check fails a b c"), "down on a");
});

test("the address leaves a proxy without servers, and returns only when they have stayed up", () => {
  const after = start("load-balancer", { proxy: ["haproxy"] });
  assert.equal(after("4s", "health web-proxy.app fails a b", "health web-proxy.app passes c"), "down on a");
  assert.equal(after("5s"), "up on c");
  assert.equal(after("4s", "health web-proxy.app passes a"), "up on c");
  assert.equal(after("5s"), "up on a");
  assert.equal(after("1s", "crm node maintenance a"), "not monitored on a");
});

/** Returns the steps by which these nodes report a backend of two servers. */
function report(nodes: string, backend: string, up: number, backup = 0): string[] {
  const counts = Object.entries({ up, down: 2 - up, backup });
  return [...nodes].flatMap((node) =>
    counts.map(([name, count]) => `attribute ${node} servers-${name}.web-proxy.${backend} ${count}`),
  );
}

test("backup servers are worse than regular ones, and better than none", () => {
  const after = start("load-balancer", { proxy: ["haproxy"] });
  after("9s", ...report("abc", "site", 2, 1));
  assert.equal(after("3s", ...report("a", "site", 1, 1)), "degraded on a");
  assert.equal(after("9s", ...report("bc", "site", 1, 1)), "degraded on a");
  assert.equal(after("3s", ...report("c", "site", 2, 1)), "degraded on a");
  assert.equal(after("6s"), "up on c");
  assert.equal(after("9s", ...report("ac", "site", 0)), "degraded on b");
});

test("a database may run on its backup, but the address prefers a node that reaches the regular server", () => {
  const after = start("load-balancer", { proxy: ["haproxy"], expect: ["db=one"] });
  assert.equal(after("9s", ...report("abc", "db", 1, 1)), "up on a");
  assert.equal(after("9s", ...report("c", "db", 2, 1)), "up on c");
});

test("an optional backend moves nothing until it is required", () => {
  const after = start("load-balancer", { proxy: ["haproxy"], expect: ["acme=optional"] });
  assert.equal(
    after("9s", ...report("abc", "site", 2), ...report("ab", "acme", 0), ...report("c", "acme", 1)),
    "up on a",
  );
  assert.equal(after("9s", "crm resource meta web-proxy set backend-expect acme=all"), "up on c");
});

test("proxies with slow checks get longer to notice a shared failure", () => {
  const after = start("load-balancer", { proxy: ["haproxy"] });
  after("9s", "health web-proxy.app passes a b c", "attribute a servers-interval.web-proxy.app 10000");
  assert.equal(after("12s", "health web-proxy.app fails a b"), "down on a");
  assert.equal(after("13s"), "up on c");
});

test("a unit is not up before it has passed its check", () => {
  const after = start("service", { unit: ["web"], check: [TARGET], "may-run-twice": ["true"] });
  assert.equal(after("2s", "health web-unit fails b c", "crm node standby a"), "starting on b");
  assert.equal(after("2s", "health web-unit passes b"), "up on b");
  assert.match(after("6s", "health web-unit fails b"), /^down on [bc]$/);
});

test("a unit without a monitor is not monitored", () => {
  const unit = ["primitive app systemd:app meta requires=quorum", "colocation with-app inf: web-vip app"];
  assert.equal(start("address", {}, ...unit)("1s"), "not monitored on a");
});
