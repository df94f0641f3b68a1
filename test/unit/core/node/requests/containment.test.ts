// Tags: full
/** No configuration or request can crash a daemon, and a scheduler failure does not affect running resources. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../../sim/node-core.js";
import { readConfiguration } from "../../../../../sim/scenario/configuration-text.js";
import { Scenario } from "../../../../../sim/scenario/scenario.js";
import type { Configuration, Primitive, Rule, Values } from "../../../../../src/core/cib/configuration.js";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import { effectiveValues, optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { newestRevision } from "../../../../../src/core/node/context/queries.js";
import { setControllerState } from "../../../../../src/core/node/controller/writer.js";
import { beginStep } from "../../../../../src/core/node/node.js";
import { guardRequest } from "../../../../../src/core/node/requests/guard.js";
import { initialDcState } from "../../../../../src/core/node/subsystems.js";
import type { Request } from "../../../../../src/core/protocol/client-api.js";
import type { NodeInput } from "../../../../../src/core/protocol/host-io.js";
import { buildStatusModel } from "../../../../../src/status/model.js";
import { checkHealth } from "../../../../../src/status/problems/summary.js";

const BASE = readConfiguration(
  ["primitive power stonith:fence_sim", "primitive web ocf:test:Dummy op monitor interval=10s"],
  { a: 1, b: 2 },
);
const WEB = BASE.resources[1] as Primitive;

/** Starts a two-node cluster. The given configuration is preloaded on all disks, which bypasses validation. */
function startCluster(stored = BASE) {
  const scheduler = { runs: 0, broken: false, violation: undefined as string | undefined };
  const intercept = (input: NodeInput): NodeInput => {
    if (input.kind !== "scheduler-finished") return input;
    scheduler.runs++;
    assert.ok(scheduler.runs < 100, "the DC is spinning");
    if (scheduler.violation && input.result.kind === "decided") {
      return {
        ...input,
        result: { ...input.result, decision: { ...input.result.decision, error: scheduler.violation } },
      };
    }
    return scheduler.broken ? { ...input, result: { kind: "failed", error: "boom" } } : input;
  };
  const step: typeof productionCore.step = (state, input, now) => productionCore.step(state, intercept(input), now);
  const scenario = new Scenario({ ...productionCore, step }, "log");
  scenario.createWorld({ seed: 1, nodes: ["a", "b"], tokenMs: 1000, quorum: DEFAULT_QUORUM, bootMs: 5000 }, []);
  scenario.preload(stored);
  /** Returns the messages logged during the run. */
  const run = (ms: number) => {
    const traceStart = scenario.world.trace.length;
    scenario.runFor(ms);
    return scenario.world.trace
      .slice(traceStart)
      .map(({ text }) => text)
      .join("\n");
  };
  run(10_000);
  const submit = (request: Request) => {
    scenario.world.request("b", "request", request);
    return run(1000);
  };
  const load = (change: Partial<Configuration>) =>
    submit({ kind: "replace-configuration", configuration: { ...BASE, ...change }, comment: "" });
  const state = () => scenario.world.stateOf("b") ?? assert.fail("the daemon has stopped");
  return { scheduler, run, ask: submit, load, state };
}

const generateNames = (count: number) => Array.from({ length: count }, (_, index) => `n${index}`);
const generateValues = (count: number, length: number) =>
  Object.fromEntries(generateNames(count).map((name) => [name, "x".repeat(length)]));
const clone = (id: string, max: number, params: Values = {}) =>
  ({
    kind: "clone",
    id,
    child: { ...WEB, id: `${id}-child`, params: optionsOf(params) },
    meta: optionsOf({ "clone-max": String(max) }),
  }) as const;

function nestedRules(depth: number, spec: Values = { hours: "9-16" }): Partial<Configuration> {
  let rule: Rule = {
    kind: "rule",
    id: "",
    boolean: "and",
    conditions: [{ kind: "date", id: "", operation: "date_spec", spec }],
  };
  for (let level = 1; level < depth; level++) rule = { ...rule, conditions: [rule] };
  return { constraints: [{ kind: "location-rule", id: "l", of: { kind: "resource", id: "web" }, rules: [rule] }] };
}

test("the DC refuses configurations beyond the limits", () => {
  const { ask: submit, load, state } = startCluster();
  const patternLocation = (id: string, text: string) =>
    ({ kind: "location-rule", id, of: { kind: "pattern", pattern: text }, node: "a", score: 1, rules: [] }) as const;
  const cases: [Partial<Configuration>, RegExp][] = [
    [{ resources: [clone("c", 1_000_000)] }, /clone-max/],
    [{ resources: generateNames(11).map((id) => clone(id, 1000)) }, /resource instances: 11000/],
    [{ resources: [clone("c", 1000, generateValues(1, 60_000))] }, /all resource instances/],
    [{ resources: [{ ...WEB, params: optionsOf(generateValues(10, 60_000)) }] }, /definition of web/],
    [{ resources: [{ ...WEB, params: optionsOf({ text: "€".repeat(50_000) }) }] }, /65536 bytes/],
    [{ resources: [{ ...WEB, operations: [{ name: "monitor", interval: 0.5, options: {} }] }] }, /interval must be/],
    [{ nodes: { a: { attributes: optionsOf(generateValues(100, 60_000)) } } }, /4 MiB/],
    [nestedRules(25), /nested too deeply/],
    [nestedRules(1, { hours: `1${" ".repeat(50_000)}x` }), /a number or a range/],
    [
      {
        tags: [{ id: "t", members: generateNames(400) }],
        constraints: [{ kind: "colocation", id: "c", score: 1, resource: "t", with: "t" }],
      },
      /pairs/,
    ],
    [{ constraints: [patternLocation("l", "(")] }, /not a valid regular expression/],
    [{ constraints: generateNames(30).map((id) => patternLocation(id, "a{1000}")) }, /characters in patterns/],
  ];
  for (const [change, message] of cases) assert.match(load(change), message);
  const secret = { kind: "change-secret", resource: "web", name: "key", change: "set", comment: "" } as const;
  assert.match(submit({ ...secret, value: "x".repeat(200_000) }), /65536 bytes/);
  assert.deepEqual(state().revision.configuration, BASE);
  load(nestedRules(16));
  assert.equal(state().revision.configuration.constraints.length, 1);
});

test("transient attributes are limited, including delayed ones", () => {
  const { ask: submit, state } = startCluster();
  const set = (set: Values, delayMs = 0) =>
    submit({ kind: "set-status-attributes", node: "a", set, remove: [], delayMs });
  assert.match(set({ constructor: "1" }), /not a valid attribute name/);
  assert.match(set(generateValues(1, 70_000)), /65536 bytes/);
  assert.match(set(generateValues(10, 60_000)), /512 KiB/);
  assert.match(set({ x: "1" }, 1e18), /the delay must be/);
  set(generateValues(5000, 1), 60_000);
  assert.match(set({ x: "1" }), /at most 5000/);
  assert.deepEqual(state().status.nodes.a?.attributes, {});
});

test("a scheduler failure is reported on every node, changes nothing, and ends with a rollback", () => {
  const { scheduler, run, ask: submit, load, state } = startCluster();
  const { nodes } = state().status;
  scheduler.broken = true;
  assert.match(load({ properties: optionsOf({ "stop-all-resources": "true" }) }), /the scheduler failed \(boom\)/);
  assert.match(submit({ kind: "move", resource: "web", from: "b" }), /the scheduler failed/);
  run(120_000);
  assert.match(checkHealth(buildStatusModel(state(), 0)).text, /CRIT: scheduler failed: boom/);
  load({});
  scheduler.broken = false;
  assert.match(run(30_000), /scheduler has recovered/);
  assert.equal(state().status.schedulerError, undefined);
  assert.deepEqual(state().status.nodes, nodes);
});

test("a failed verification is critical until a run passes, and the verified actions are executed", () => {
  const { scheduler, load, state } = startCluster();
  scheduler.violation = "unsafe start";
  assert.match(load({ properties: optionsOf({ "stop-all-resources": "true" }) }), /dispatching stop web/);
  assert.match(checkHealth(buildStatusModel(state(), 0)).text, /CRIT: scheduler failed: unsafe start/);
  scheduler.violation = undefined;
  assert.match(load({}), /scheduler has recovered/);
});

test("status does not expand a stored configuration that exceeds a limit", () => {
  const state = startCluster().state();
  const revision = { ...state.revision, configuration: { ...BASE, resources: [clone("c", 1_000_000)] } };
  assert.match(checkHealth(buildStatusModel({ ...state, revision }, 0)).text, /CRIT: scheduler failed: .*clone-max/);
});

test("an error in the stored configuration does not block other changes", () => {
  const { ask: submit, state } = startCluster({ ...BASE, ...nestedRules(1, { hours: "noon" }) });
  submit({ kind: "edit", edit: { kind: "property", set: { "batch-limit": "5" }, remove: [] }, comment: "" });
  assert.equal(effectiveValues(state().revision.configuration.properties)["batch-limit"], "5");
});

test("an exception while a request is handled undoes its changes and effects", () => {
  const now = { mono: 0, wall: 0 };
  const settings = {
    cluster: "c",
    self: "a",
    version: "",
    membership: startCluster().state().membership,
    incarnation: 1,
    tokenMs: 1000,
  };
  const state = productionCore.create(settings, { epoch: 0, revisions: [] }, now).state;
  const view = { id: { epoch: 1, node: "a", incarnation: 1 }, members: [] };
  const context = beginStep({ ...state, dc: initialDcState(view, newestRevision(state), now) }, now);
  setControllerState(context, { rescheduleReason: "before" });
  const before = structuredClone(context.state);
  const refusal = guardRequest(context, { kind: "cleanup" }, () => {
    setControllerState(context, { rescheduleReason: "after" });
    context.persist({ kind: "journal", entries: [] }, { kind: "journal" });
    throw new Error("boom");
  });
  assert.match(refusal?.message ?? "", /changed nothing: boom/);
  assert.deepEqual(context.state, before);
  assert.ok(context.effects.every(({ kind }) => kind === "trace"));
});

for (const [interval, runs] of [
  ["0", 0],
  ["P1M", 0],
  ["1ms", 1],
  ["5min", 3],
] as const) {
  test(`a stored cluster-recheck-interval of ${interval} polls ${runs} times in 16 minutes`, () => {
    const { scheduler, run } = startCluster({
      ...BASE,
      properties: optionsOf({ "cluster-recheck-interval": interval }),
    });
    scheduler.runs = 0;
    run(16 * 60_000);
    assert.equal(scheduler.runs, runs);
  });
}
