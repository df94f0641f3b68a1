// Tags: sampled
/**
 * Runs the two-node fencing race without a configured delay, 100 times each for a partition, a lost carrier and a power
 * cut. Exactly one node must be fenced, once. If only one node can serve, that node must survive.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../sim/node-core.js";
import { Random } from "../../../sim/random.js";
import { readConfiguration } from "../../../sim/scenario/configuration-text.js";
import { runScenario } from "../../../sim/scenario/run.js";
import { sampled } from "../../runner/sample.js";

const RACES = sampled(100);
const NODES = ["alpha", "beta"] as const;

interface Race {
  readonly services: readonly string[];
  readonly fenced: readonly string[];
  /** The node that runs each service afterwards. */
  readonly holders: readonly string[];
}

/** Places services at random on a network with random jitter, then injects the fault given as a scenario step. */
function runRace(seed: number, fault: string, boot = "10s"): Race {
  const random = new Random(seed, "race");
  const services = Array.from({ length: 1 + random.integer(4) }, (_, index) => `db${index}`);
  const text = [
    `cluster alpha beta two_node token=1s boot=${boot} seed=${seed}`,
    "config",
    "  primitive fence-all stonith:fence_sim",
    ...services.map((id) => `  primitive ${id} ocf:test:Dummy`),
    ...services.map((id) => `  location l-${id} ${id} 100: ${random.pick(NODES)}`),
    "run until=idle",
    `jitter ${random.integer(100)}ms`,
    fault,
    "run for=60s",
    ...services.map((id) => `holders ${id}`),
  ].join("\n");
  const lines = runScenario(text, productionCore, readConfiguration).text.split("\n");
  const captures = (pattern: RegExp) => lines.flatMap((line) => pattern.exec(line)?.[1] ?? []);
  return { services, fenced: captures(/^\| \S+\s+(\S+)\s+world\.power-cut/), holders: captures(/^\| db\d+: (.*)/) };
}

const seeds = Array.from({ length: RACES }, (_, index) => index + 1);

test("after a partition, one node wins and runs all services", () => {
  const winners = seeds.map((seed) => {
    const { fenced, holders, services } = runRace(seed, "partition alpha | beta");
    assert.equal(fenced.length, 1, `seed ${seed}: ${fenced}`);
    const winner = NODES.find((node) => node !== fenced[0]);
    assert.deepEqual(
      holders,
      services.map(() => winner),
      `seed ${seed}`,
    );
    return winner;
  });
  assert.deepEqual([...new Set(winners)].sort(), NODES, "each node wins for some seeds");
});

for (const [fault, step, boot] of [
  ["a node loses its carrier", "link-down VICTIM 0", "10s"],
  ["a node loses power", "crash VICTIM", "never"],
] as const) {
  test(`${fault}: the other one wins`, () => {
    for (const seed of seeds) {
      const victim = NODES[seed % 2] ?? "";
      const { fenced, holders, services } = runRace(seed, step.replace("VICTIM", victim), boot);
      assert.deepEqual(fenced, [victim], `seed ${seed}`);
      assert.deepEqual(
        holders,
        services.map(() => NODES[(seed + 1) % 2]),
        `seed ${seed}`,
      );
    }
  });
}
