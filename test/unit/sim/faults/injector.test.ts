import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { Fault } from "../../../../sim/faults/fault.js";
import { FaultInjector } from "../../../../sim/faults/injector.js";
import { stubWorld } from "../stub-core.js";

const NODES = ["a", "b", "c"];
const NO_EFFECTS = () => [];

function faultyWorld(links = 1) {
  const world = stubWorld(NO_EFFECTS, { nodes: NODES, links });
  return { world, faults: new FaultInjector(world) };
}

function formatCutLinks(world: ReturnType<typeof faultyWorld>["world"]): string {
  const pairs = NODES.flatMap((from) => NODES.filter((to) => to !== from).map((to) => [from, to] as const));
  return pairs.flatMap(([from, to]) => (world.network.link(from, to).cut ? [`${from}${to}`] : [])).join(" ");
}

describe("network faults", () => {
  const partition: Fault = { kind: "partition", groups: [["a"], ["b", "c"]] };
  const partialPartition: Fault = { kind: "partial-partition", cutPairs: [["b", "c"]] };

  it("overlap, and ending one does not repair links that another has cut", () => {
    const { world, faults } = faultyWorld();
    faults.begin(partition);
    faults.begin(partialPartition);
    assert.equal(formatCutLinks(world), "ab ac ba bc ca");
    faults.end(partition);
    assert.equal(formatCutLinks(world), "bc");
    faults.end(partialPartition);
    assert.equal(formatCutLinks(world), "");
  });

  it("affect one link or all links", () => {
    const { world, faults } = faultyWorld(2);
    faults.begin({ kind: "bad-link", from: "a", to: "b", linkNumber: 1, link: { cut: true } });
    assert.deepEqual(
      world.network.links("a", "b").map(({ cut }) => cut),
      [false, true],
    );
    assert.deepEqual(
      world.network.links("b", "a").map(({ cut }) => cut),
      [false, false],
    );
    faults.begin({ kind: "interface-down", node: "c", linkNumber: 0 });
    assert.equal(formatCutLinks(world), "ac bc ca cb");
  });

  it("flap until they end", () => {
    const { world, faults } = faultyWorld();
    const flapping: Fault = { kind: "flapping-link", between: ["a", "b"], everyMs: 500 };
    faults.begin(flapping);
    const seen = [formatCutLinks(world)];
    for (let step = 0; step < 3; step++) {
      world.runFor(500);
      seen.push(formatCutLinks(world));
    }
    assert.deepEqual(seen, ["ab ba", "", "ab ba", ""]);
    faults.end(flapping);
    world.runFor(5000);
    assert.equal(formatCutLinks(world), "");
  });
});

describe("a power cut", () => {
  it("can take down all machines, which all boot when it ends", () => {
    const { world, faults } = faultyWorld();
    faults.begin({ kind: "blackout" });
    assert.deepEqual(
      world.machines.map(({ powered }) => powered),
      [false, false, false],
    );
    faults.end({ kind: "blackout" });
    assert.ok(world.machines.every(({ daemon }) => daemon));
  });

  it("may wipe the disk and reset the clock", () => {
    const { world, faults } = faultyWorld();
    world.machine("a").disk.preload({ epoch: 7, revisions: [] });
    faults.begin({ kind: "power-cut", node: "a", disk: { kind: "lost" }, clockReset: true });
    faults.end({ kind: "power-cut", node: "a" });
    const { disk, wall } = world.machine("a");
    assert.equal(disk.state.epoch, 0);
    assert.equal(wall, 0);
    faults.healEverything();
    assert.equal(world.machine("a").wall, world.machine("b").wall);
  });
});

it("clock drift ends with its fault", () => {
  const { world, faults } = faultyWorld();
  const before = world.machine("a").clocks().mono;
  faults.begin({ kind: "clock-drift", node: "a", rate: 1.01 });
  world.runFor(10_000);
  faults.end({ kind: "clock-drift", node: "a", rate: 1.01 });
  world.runFor(10_000);
  assert.equal(Math.round(world.machine("a").clocks().mono - before), 20_100);
});
