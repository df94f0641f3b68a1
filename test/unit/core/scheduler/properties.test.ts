/** Properties that the scheduler must have on every cluster, checked on random ones. */
import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import { currentView, instanceViews } from "../../../../src/core/scheduler/current.js";
import type { Schedule } from "../../../../src/core/scheduler/schedule.js";
import { anyEvent, anyHonestEvent, anyNewCluster, type Event } from "./any-cluster.js";
import { carryOut, settled, type World } from "./carry-out.js";
import {
  actionName,
  type Cluster,
  clone,
  cluster,
  decide,
  fenceDevice,
  input,
  primitive,
  summary,
  waitsFor,
  withAwaited,
  withOperation,
} from "./small-cluster.js";

const RUNS = {
  numRuns: Number(process.env.SCHEDULER_RUNS ?? 150),
  seed: Number(process.env.SCHEDULER_SEED ?? 1),
  includeErrorInReport: true,
};

const anyCluster = fc
  .tuple(anyNewCluster, fc.array(anyEvent, { maxLength: 8 }))
  .map(([fresh, events]) => afterAll(fresh, events));

function afterAll(fresh: Cluster, events: readonly Event[]): Cluster {
  return events.reduce((so, { apply }) => apply(so), fresh);
}

test("the graph is always acyclic and deterministic", () => {
  fc.assert(
    fc.property(anyCluster, (any) => {
      const answer = decide(any);
      assertNoCycle(answer);
      assert.deepEqual(decide(structuredClone(any)), answer);
    }),
    RUNS,
  );
});

function assertNoCycle({ graph }: Schedule): void {
  const done = new Set<number>();
  for (let left = [...graph.actions]; left.length > 0; ) {
    const ready = left.filter((action) => action.after.every((id) => done.has(id)));
    assert.notEqual(ready.length, 0, `cycle among ${left.map(actionName).join(", ")}`);
    for (const action of ready) done.add(action.id);
    left = left.filter((action) => !done.has(action.id));
  }
}

test("a new cluster converges", () => {
  fc.assert(
    fc.property(anyNewCluster, (fresh) => {
      settled(fresh);
    }),
    RUNS,
  );
});

test("a cluster converges after any sequence of events", () => {
  fc.assert(
    fc.property(anyCluster, (any) => {
      settled(any, believed(any));
    }),
    { ...RUNS, examples: [[monitorOfNumberedInstance()]] },
  );
});

/** The resources that are running according to the operation histories. */
function believed(any: Cluster): World {
  const world: World = new Set();
  for (const instance of currentView(input(any)).resources.flatMap(instanceViews)) {
    for (const { node } of instance.on) world.add(`${instance.historyId}@${node}`);
  }
  return world;
}

test("a primitive never runs twice, in whatever order the graph is executed", () => {
  fc.assert(
    fc.property(
      anyNewCluster,
      fc.array(anyHonestEvent, { maxLength: 6 }),
      fc.infiniteStream(fc.nat(50)),
      (fresh, events, picks) => {
        const world: World = new Set();
        let now = settled(fresh, world);
        for (const { apply } of events) {
          now = apply(now);
          const before = new Set(world);
          now = carryOut(
            now,
            world,
            (count) => (picks.next().value ?? 0) % count,
            (action) => {
              if (action.kind === "resource" && action.operation === "start" && action.agent.class !== "stonith")
                assertOnlyOne(now, world, before, action.resource);
            },
          );
        }
      },
    ),
    RUNS,
  );
});

function assertOnlyOne(now: Cluster, world: World, before: World, resource: string): void {
  const clones = now.configuration.resources.filter((other) => other.kind === "clone");
  if (clones.some((other) => other.child.id === resource)) return;
  const holders = [...world].filter((running) => running.startsWith(`${resource}@`));
  assert.ok(holders.length <= 1, `${holders.join(" and ")}; before: ${[...before].join(" ")}`);
}

test("a resource that could be active on an unclean node is not started elsewhere before that node is fenced", () => {
  fc.assert(
    fc.property(anyCluster, (any) => {
      const answer = decide(any);
      const view = currentView(input(any));
      const world = believed(any);
      const runsOn = (resource: string, { name }: { name: string }) => world.has(`${resource}@${name}`);
      for (const node of view.nodes.filter(({ unclean }) => unclean)) {
        for (const action of answer.graph.actions) {
          if (action.kind !== "resource" || action.operation !== "start" || action.agent.class === "stonith") continue;
          if (action.instance !== action.resource) continue;
          const frozen = !any.quorate && any.configuration.properties["no-quorum-policy"] === "freeze";
          const runsElsewhere = view.nodes.some(
            (other) => (!other.unclean || (frozen && other.online)) && runsOn(action.resource, other),
          );
          if (runsElsewhere && !runsOn(action.resource, node)) continue;
          assert.ok(
            !node.awaited && waitsFor(answer, actionName(action), `fence ${node.name}`),
            `${actionName(action)} does not wait for ${node.name}: ${summary(answer).join(", ")}`,
          );
        }
      }
    }),
    { ...RUNS, examples: [[failedStopWithAwaitedNode()]] },
  );
});

/** The clone was unique when the monitor was started, so the node knows the stopped instance as `x:0`. */
function monitorOfNumberedInstance(): Cluster {
  const resources = [fenceDevice(), clone("cx", primitive("x"), { maintenance: "true" })];
  return withOperation(cluster(["n1"], { resources }), "n1", "x:0", "monitor", { interval: 10_000, rc: 7 });
}

function failedStopWithAwaitedNode(): Cluster {
  const fresh = cluster(["n1", "n2", "n3"], { resources: [fenceDevice(), primitive("a")] });
  return withAwaited(withOperation(fresh, "n1", "a", "stop", { rc: 1 }), "n2");
}
