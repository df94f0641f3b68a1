/** A unit whose stop leaves processes running: which changes are refused, and what its protection is called. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../sim/node-core.js";
import { describeSetupMode } from "../../../../src/cli/crm/setup/mode.js";
import { describeImpact } from "../../../../src/core/change/consequence.js";
import { unstoppedSetups } from "../../../../src/core/change/setup-trials.js";
import { judgeTrial, planTrials, planUnitTrials, type Trial } from "../../../../src/core/change/trials.js";
import type { Configuration } from "../../../../src/core/cib/configuration.js";
import { NO_CONDITIONS } from "../../../../src/core/cib/health/conditions.js";
import { inputWithSecrets } from "../../../../src/core/client/scheduler-input.js";
import { OcfRc } from "../../../../src/core/model/ocf.js";
import { mapValues } from "../../../../src/core/model/records.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import { currentView } from "../../../../src/core/resources/scheduler/current.js";
import { summarizeProtection } from "../../../../src/core/resources/scheduler/protection-summary.js";
import { applySetup } from "../../../../src/formats/setups/configuration.js";
import type { SetupValues } from "../../../../src/formats/setups/option-values.js";
import { parseSetup } from "../../../../src/formats/setups/options.js";
import { NOW } from "../../status/cluster-states.js";
import { worldAfter } from "../node/simulated-cluster.js";
import { stateOf } from "./watch-states.js";

const LEFTOVER = "the workers stay: set KillMode=mixed";
const DEVICE = "primitive power stonith:fence_sim";
const FENCED = `property stonith-enabled=true\n${DEVICE}`;
const BASE = stateOf(FENCED);
const TWICE = { "may-run-twice": ["true"] };

function plan(options: SetupValues = {}, base = BASE) {
  const setup = parseSetup("service", { name: ["shop"], vip: ["198.18.0.100"], unit: ["db"], ...options });
  return applySetup(base.revision.configuration, setup);
}

function withConfiguration({ configuration }: { readonly configuration: Configuration }): ClusterState {
  return { ...BASE, revision: { ...BASE.revision, configuration } };
}

/** Answers like a node on which every unit has KillMode=process. */
function tryLeakingUnit(trial: Trial) {
  const isExclusive = trial.operation.params.CRM_meta_exclusive === "true";
  const answer = isExclusive ? { rc: OcfRc.degraded, reason: LEFTOVER, leftover: LEFTOVER } : { rc: 0, reason: "" };
  return { ...trial, ...judgeTrial(trial, { ...answer, timedOut: false }) };
}

function refusalOf(before: ClusterState, after: ClusterState): string {
  const results = planTrials(before, after, NOW).trials.map(tryLeakingUnit);
  return describeImpact(unstoppedSetups(before.revision.configuration, after.revision.configuration, results)).join();
}

const CHANGES: readonly (readonly [title: string, SetupValues | undefined, SetupValues, isRefused: boolean])[] = [
  ["a new set-up", undefined, {}, true],
  ["the removal of may-run-twice", TWICE, {}, true],
  ["another unit", {}, { unit: ["queue"] }, true],
  ["a new set-up that may run twice", undefined, TWICE, false],
  ["another address", {}, { vip: ["198.18.0.101"] }, false],
  ["another name for the set-up", {}, { name: ["store"] }, false],
];

for (const [title, before, after, isRefused] of CHANGES) {
  test(`${title} is ${isRefused ? "refused" : "accepted"}`, () => {
    const refusal = refusalOf(before ? withConfiguration(plan(before)) : BASE, withConfiguration(plan(after)));
    assert.match(refusal, isRefused ? /would not be protected. On lb1, lb2, lb3, .*set KillMode=mixed/ : /^$/);
  });
}

test("a set-up is refused although its unit starts after a disk that is not mounted yet", () => {
  const disk = stateOf(`${FENCED}\nprimitive disk ocf:heartbeat:Filesystem`);
  const { configuration, server } = plan({}, disk);
  const [order] = stateOf(`primitive disk Dummy\nprimitive ${server?.id} Dummy\norder o Mandatory: disk ${server?.id}`)
    .revision.configuration.constraints;
  assert.ok(order);
  const ordered = { ...configuration, constraints: [...configuration.constraints, order] };
  assert.match(refusalOf(BASE, withConfiguration({ configuration: ordered })), /would not be protected/);
});

test("the mode of such a set-up is unprotected", () => {
  const planned = plan();
  const results = planUnitTrials(withConfiguration(planned), planned.server?.id ?? "", NOW).map(tryLeakingUnit);
  const { name, explanation } = describeSetupMode(BASE, planned, results);
  assert.deepEqual([name, describeSetupMode(BASE, planned, []).name], ["unprotected", "fencing"]);
  assert.match(explanation.join("\n"), /may run twice.*KillMode=mixed/s);
});

test("such a unit is not called protected, nor is one that is not tested", () => {
  const protectionOf = (meta: string, leakingNode?: string) => {
    const state = stateOf(`${FENCED}\nprimitive db systemd:db ${meta}`);
    const readiness = { db: { state: "warning", since: 0, reason: "", leavesProcesses: true } } as const;
    const nodes = mapValues(state.status.nodes, (node, name) =>
      name === leakingNode ? { ...node, conditions: { ...NO_CONDITIONS, readiness } } : node,
    );
    const view = currentView(inputWithSecrets({ ...state, status: { ...state.status, nodes } }, NOW));
    const unit = view.settings.primitives.find(({ id }) => id === "db");
    assert.ok(unit);
    return summarizeProtection(view, unit).text;
  };
  assert.equal(protectionOf(""), "fence device power");
  assert.equal(protectionOf("", "lb2"), "nothing (a stop leaves processes running on lb2: may run twice after a move)");
  assert.match(protectionOf("meta maintenance=true"), /but nothing if a stop leaves processes running \(not tested/);
});

test("the finding reaches the status, and the unit still fails over", () => {
  const step: typeof productionCore.step = (state, input, now) => {
    if (input.kind !== "readiness-checked") return productionCore.step(state, input, now);
    const isOfUnit = state.readiness.tests.db?.running === input.correlationId;
    const result = isOfUnit ? { ...input.result, rc: OcfRc.degraded, leftover: LEFTOVER } : input.result;
    return productionCore.step(state, { ...input, result }, now);
  };
  const configuration = [DEVICE, "primitive db systemd:db", "location home db 100: alpha", "location next db 50: beta"];
  const world = worldAfter(configuration, ["crash alpha", "run until=idle"], { ...productionCore, step });
  const { daemon } = world.machine("beta");
  assert.ok(daemon);
  const { status, executor } = daemon.state;
  assert.equal(status.nodes.gamma?.conditions?.readiness.db?.leavesProcesses, true);
  assert.ok("db" in executor.execution.active);
});
