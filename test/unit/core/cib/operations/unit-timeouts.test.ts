import assert from "node:assert/strict";
import { test } from "node:test";
import { planTrials } from "../../../../../src/core/change/trials.js";
import { configuredOptions, withTimeoutFrom } from "../../../../../src/core/cib/operations/configured-operations.js";
import { describeTimeouts, hasConfiguredTimeout } from "../../../../../src/core/cib/operations/unit-timeouts.js";
import { inputWithSecrets } from "../../../../../src/core/client/scheduler-input.js";
import { runScheduler } from "../../../../../src/core/resources/scheduler/pipeline.js";
import { NOW } from "../../../status/cluster-states.js";
import { stateOf } from "../../change/watch-states.js";

const UNIT = "primitive app systemd:shop";
const STARTS: readonly (readonly [title: string, text: string, timeoutMs: number, isConfigured: boolean])[] = [
  ["no timeout", `${UNIT} op stop timeout=15s`, 100_000, false],
  ["a timeout of its own", `${UNIT} op start timeout=100s`, 100_000, true],
  ["a timeout from op_defaults", `${UNIT}\nop_defaults timeout=20s`, 20_000, true],
  ["a timeout from a template", "rsc_template t systemd:shop op start timeout=15s\nprimitive app @t", 15_000, true],
];

for (const [title, text, ...expected] of STARTS) {
  test(`a planned and a forced start agree about ${title}`, () => {
    const state = stateOf(text);
    const planned = runScheduler(inputWithSecrets(state, NOW))
      .graph.actions.filter((action) => action.kind === "resource")
      .find(({ resource, operation }) => resource === "app" && operation === "start");
    assert.ok(planned);
    const options = configuredOptions(state.revision.configuration, "app", "start");
    for (const { timeoutMs, params } of [planned, withTimeoutFrom(options, { ...planned, params: {} })])
      assert.deepEqual([timeoutMs, hasConfiguredTimeout(params)], expected);
  });
}

test("the plan of a new timeout shows both limits, and warns if the unit's own is longer", () => {
  const [check] = planTrials(stateOf(UNIT), stateOf(`${UNIT} op stop timeout=15s`), NOW).trials;
  assert.ok(check);
  const plan = (stopMs: number) => describeTimeouts("shop", { startMs: Infinity, stopMs }, check.operation.params);
  assert.match(plan(10_000), /600s to start \(the default .* 15s to stop \(as configured/);
  assert.match(plan(90_000), /15s to stop \(warning: .*TimeoutStopSec=90s/);
});
