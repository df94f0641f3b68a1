// Tags: full
/** One node is lossy, flapping or slow. The others must stay together, keep quorum and keep their address. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../../sim/node-core.js";
import { readConfiguration } from "../../../../../sim/scenario/configuration-text.js";
import { Scenario } from "../../../../../sim/scenario/scenario.js";
import { parseScenario } from "../../../../../sim/scenario/syntax.js";
import { runVerb } from "../../../../../sim/scenario/verbs.js";

/** `a` is the DC, and `b` holds the address. */
function runWithBadDc(cluster: string, seed: number, faults: string) {
  const fencing = cluster.includes("watchdog") ? "stonith-watchdog-timeout=13s" : "stonith-enabled=false";
  const scenario = new Scenario(productionCore, "none");
  const run = (text: string) => {
    for (const { verb, words, body } of parseScenario(text)) runVerb(scenario, verb, words, body, readConfiguration);
  };
  run(`cluster ${cluster} token=1s boot=never seed=${seed}
config
  property ${fencing}
  primitive vip ocf:quorate:vip meta requires=lease allow-migrate=false
  location vip-prefers-b vip 50: b
run until=idle
`);
  const { world } = scenario;
  const since = world.now;
  run(faults);
  const harm = world.trace.filter(
    ({ at, node, name }) => at >= since && node !== "a" && /^quorum.inquorate|^operation.lease-/.test(name),
  );
  assert.deepEqual(harm, [], `seed ${seed}`);
  assert.ok(world.machine("b").resources.answers("vip"), `seed ${seed}`);
  return { world, run };
}

const FAULTS: Readonly<Record<string, string>> = {
  "loses 60 % of its packets": "loss 60% a\nrun for=15s\n",
  "loses 90 % of its packets": "loss 90% a\nrun for=15s\n",
  "misses 80 % of the packets of b and c": "loss 80% b->a\nloss 80% c->a\nrun for=15s\n",
  "has a flapping cable": "link-down a 0\nrun for=1100ms\nlink-up a 0\nrun for=500ms\n".repeat(8),
};

for (const nodes of ["a b c", "a b c d", "a b c d e"]) {
  for (const [description, faults] of Object.entries(FAULTS)) {
    test(`of ${nodes}, the DC ${description}`, () => {
      for (let seed = 1; seed <= 2; seed++) runWithBadDc(nodes, seed, faults);
    });
  }
}

test("the witness votes for the node whose requests arrive on time", () => {
  const stutter = "witness cut a\nrun for=800ms\nwitness repair a\nrun for=400ms\n";
  runWithBadDc("a b witness=198.18.9.9", 1, `${stutter}partition a | b\nrun for=10s\n`);
});

test("a slow member is removed before it starves the watchdogs of the others", () => {
  const { world } = runWithBadDc("a b c watchdog=5s", 1, "delay 400ms a\nrun for=500ms\ndelay 750ms a\nrun for=15s\n");
  assert.ok(world.machine("b").powered && world.machine("c").powered);
});

test("the status names the lossy node and its loss, and the node rejoins after the repair", () => {
  const { world, run } = runWithBadDc("a b c", 1, "loss 60% a\nrun for=20s\n");
  assert.match(
    world.stateOf("b")?.faults?.[0]?.message ?? "",
    /^a has packet loss of about [5-7]\d % to b, c and [5-7]\d % from b, c; check its cable/,
  );
  run("heal\nrun for=30s\n");
  assert.equal(world.stateOf("b")?.faults, undefined);
  assert.equal(world.stateOf("b")?.view?.members.length, 3);
});
