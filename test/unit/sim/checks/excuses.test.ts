/** The exemptions follow what has happened on the machines, whatever the cluster says. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { blockedResources, whyNodeIsSuspect } from "../../../../sim/checks/excuses.js";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { World } from "../../../../sim/world/world.js";
import { DEFAULT_QUORUM } from "../../../../src/core/cib/membership/membership-config.js";
import { stubCore } from "../stub-core.js";

const AGENT = { class: "ocf", provider: "test", type: "Dummy" } as const;

/** Returns a world whose daemons do nothing, and a function that runs an operation of `db` on the node `b`. */
function startWorld(...configuration: readonly string[]) {
  const options = { seed: 1, nodes: ["a", "b"], tokenMs: 1000, quorum: DEFAULT_QUORUM, bootMs: 1000 };
  const world = new World(
    stubCore(() => []),
    options,
  );
  world.preload(readConfiguration(configuration, { a: 1, b: 2 }), "");
  for (const node of options.nodes) world.boot(node);
  const run = (operation: string, outcome: "works" | "fails") => {
    const failure = { kind: "fails", rc: 1, leavesRunning: true } as const;
    if (outcome === "fails") world.agentFaults.push({ resource: "db", operation, times: 1, failure });
    const spec = { resource: "db", agent: AGENT, operation, interval: 0, timeoutMs: 1000, params: {} };
    world.machine("b").resources.run(spec, () => undefined);
    world.runFor(200);
  };
  return { world, run };
}

test("a failed stop blocks a resource only if nothing can fence, and until a stop succeeds", () => {
  for (const [fencing, expected] of [
    ["property stonith-enabled=false", ["db"]],
    ["primitive power stonith:fence_sim", []],
  ] as const) {
    const { world, run } = startWorld(fencing, "primitive db ocf:test:Dummy");
    run("start", "works");
    assert.deepEqual(blockedResources(world), []);
    run("stop", "fails");
    assert.deepEqual(blockedResources(world), expected);
    run("stop", "works");
    assert.deepEqual(blockedResources(world), []);
  }
});

test("only a fault makes a node suspect", () => {
  const { world, run } = startWorld("primitive db ocf:test:Dummy");
  assert.equal(whyNodeIsSuspect(world, "a", "b"), undefined);
  world.network.partition([["a"], ["b"]]);
  assert.equal(whyNodeIsSuspect(world, "a", "b"), "a node is down or cut off");
  world.heal();
  run("start", "fails");
  assert.equal(whyNodeIsSuspect(world, "a", "b"), "an operation has failed on a node");
});
