// Tags: full
/** One event costs a node one batch of work, however many services it concerns. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../sim/node-core.js";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { runScenario } from "../../../../sim/scenario/run.js";
import { publicText } from "../../../../src/core/model/public-text.js";
import { MAX_BATCH_INPUTS, takeInput } from "../../../../src/core/node/batches.js";
import type { NodeEffect, NodeInput } from "../../../../src/core/protocol/host-io.js";
import { MAX_CONCURRENT_HANDOVERS } from "../../../../src/core/resources/transition/transition.js";

const numbers = (count: number) => Array.from({ length: count }, (_, index) => index);

function address(index: number, home: string): string[] {
  return [
    `primitive vip${index} ocf:quorate:vip params ip=198.18.0.${100 + index}`,
    `location home${index} vip${index} 10: ${home}`,
  ];
}

function checkedAddress(index: number, home: string): string[] {
  return [
    ...address(index, home),
    `primitive alive${index} ocf:quorate:check params target=tcp://127.0.0.1:80 interval=1s strict=false`,
    `clone alive${index}-clone alive${index}`,
    `location needs${index} vip${index} rule -inf: not_defined alive${index}`,
  ];
}

/** Returns the effects of each step of all nodes, from the first of `steps` on. The daemons form batches. */
function stepsOf(cluster: string, configuration: readonly string[], steps: readonly string[]) {
  let effects: (readonly NodeEffect[])[] = [];
  const step: typeof productionCore.step = (state, input, now) => {
    if (input.kind === "request" && input.request.kind === "set-status-attributes" && input.request.set.marker)
      effects = [];
    const result = productionCore.step(state, input, now);
    effects.push(result.effects);
    return result;
  };
  const setup = [`cluster ${cluster} token=1s`, "config", ...configuration.map((line) => `  ${line}`)];
  const text = [...setup, "run for=12s", "attribute a marker 1", ...steps, ""].join("\n");
  runScenario(text, { ...productionCore, step, batchMs: 5 }, readConfiguration);
  return effects;
}

function countRuns(effects: readonly NodeEffect[], operation: string): number {
  return effects.filter((effect) => effect.kind === "run-operation" && effect.operation.operation === operation).length;
}

test("a standby moves the addresses in waves, whose results share broadcasts", () => {
  const steps = stepsOf(
    "a b c",
    numbers(20).flatMap((index) => address(index, "b")),
    ["attribute b standby on", "run for=3s"],
  );
  const waves = steps.map((effects) => countRuns(effects, "migrate_to")).filter((count) => count > 0);
  assert.equal(waves[0], MAX_CONCURRENT_HANDOVERS);
  assert.equal(countRuns(steps.flat(), "migrate_from"), 20);
  const broadcasts = steps.flat().filter((effect) => effect.kind === "send" && effect.message.kind === "change-status");
  assert.ok(broadcasts.length < 40, `${broadcasts.length} broadcasts for 80 operations`);
});

test("handovers that end one by one do not split the next wave, and a slow one does not hold it back", () => {
  const delays = numbers(16).map(
    (index) => `op-slow vip${index} migrate_from takes=${index === 0 ? 9000 : 50 * index}ms`,
  );
  const configuration = numbers(25).flatMap((index) => address(index, "b"));
  const steps = stepsOf("a b c", configuration, [...delays, "attribute b standby on", "run for=3s"]);
  assert.deepEqual(steps.map((effects) => countRuns(effects, "migrate_to")).filter(Boolean), [16, 9]);
});

test("peers confirm only the failures of the checks whose addresses must move", () => {
  const faults = ["health alive0 fails b", "health alive1 fails b", "run for=5s"];
  const effects = stepsOf("a b c", [...checkedAddress(0, "b"), ...checkedAddress(1, "c")], faults).flat();
  const confirmed = effects.flatMap((each) =>
    each.kind === "set-check" && each.run?.peers?.failing.length ? each.resource : [],
  );
  assert.deepEqual([...new Set(confirmed)], ["alive0"]);
  assert.equal(countRuns(effects, "start"), 1);
});

test("an attribute that changes during every scheduler run does not prevent a move", () => {
  const changes = numbers(30).flatMap((index) => [`attribute c load ${index}`, "run for=50ms"]);
  const steps = stepsOf("a b c scheduler=200ms", address(0, "b"), ["attribute b standby on", ...changes]);
  assert.equal(countRuns(steps.flat(), "migrate_to"), 1);
});

test("an outdated plan never stops a resource that may have state", () => {
  const changes = numbers(30).flatMap((index) => [`attribute c load ${index}`, "run for=50ms"]);
  const configuration = ["primitive power stonith:fence_sim", "primitive db ocf:test:Dummy", "location home db 10: b"];
  const stopsAfter = (...rest: string[]) =>
    countRuns(
      stepsOf("a b c scheduler=200ms", configuration, ["attribute b standby on", ...changes, ...rest]).flat(),
      "stop",
    );
  assert.equal(stopsAfter(), 0);
  assert.ok(stopsAfter("run for=2s") > 0);
});

test("peers confirm a failure on a node that drains any address", () => {
  const steps = ["attribute b held-connections.vip1 4", "health alive0 fails b", "run for=5s"];
  const effects = stepsOf("a b c", [...checkedAddress(0, "c"), ...address(1, "c")], steps).flat();
  assert.ok(effects.some((each) => each.kind === "set-check" && each.run?.peers?.failing.length === 1));
});

test("the survivor of a pair announces its addresses once for all that have started together", () => {
  const configuration = ["property two-node-mode=availability", ...numbers(5).flatMap((index) => address(index, "a"))];
  const steps = stepsOf("a b two_node", configuration, ["run for=2s", "crash a", "run for=5s"]);
  const announcements = steps.map((effects) => effects.filter(({ kind }) => kind === "network-healed").length);
  assert.equal(Math.max(...announcements), 1);
  assert.equal(countRuns(steps.flat(), "start"), 5);
});

test("a batch ends at any other input and at its limit, and the results of checks go first", () => {
  const result = { kind: "exited", rc: 0, exitReason: "", execMs: 0, queueMs: 0 } as const;
  const finished: NodeInput = { kind: "operation-finished", correlationId: 1, result };
  const check: NodeInput = {
    kind: "check-changed",
    resource: "c",
    result: { state: "passing", since: 0, reason: publicText`ok` },
  };
  const queue: NodeInput[] = [
    check,
    finished,
    check,
    finished,
    { kind: "shutdown" },
    ...numbers(MAX_BATCH_INPUTS + 1).map(() => finished),
  ];
  assert.deepEqual(takeInput(queue), { kind: "batch", inputs: [check, check] });
  assert.deepEqual(takeInput(queue), { kind: "batch", inputs: [finished, finished] });
  assert.deepEqual(takeInput(queue), { kind: "shutdown" });
  takeInput(queue);
  assert.deepEqual(queue, [finished]);
});
