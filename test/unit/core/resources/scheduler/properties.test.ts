// Tags: full
/** Properties that the scheduler must have on every cluster, checked on random ones. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { effectiveValues } from "../../../../../src/core/cib/options/attribute-sets.js";
import { currentView, instanceViews } from "../../../../../src/core/resources/scheduler/current.js";
import type { Schedule } from "../../../../../src/core/resources/scheduler/schedule.js";
import { anyConsistentEvent, anyEvent, anyNewCluster, type ClusterEvent } from "./any-cluster.js";
import { converged, type RunningResources, runTransition } from "./run-transitions.js";
import {
  actionName,
  type Cluster,
  clone,
  cluster,
  fenceDevice,
  primitive,
  scheduleFor,
  summary,
  toSnapshot,
  waitsFor,
  withAwaited,
  withOperation,
} from "./small-cluster.js";

const RUN_OPTIONS = {
  numRuns: Number(process.env.SCHEDULER_RUNS ?? 150),
  seed: Number(process.env.SCHEDULER_SEED ?? 1),
  includeErrorInReport: true,
};

const anyCluster = fc
  .tuple(anyNewCluster, fc.array(anyEvent, { maxLength: 8 }))
  .map(([fresh, events]) => applyEvents(fresh, events));

function applyEvents(fresh: Cluster, events: readonly ClusterEvent[]): Cluster {
  return events.reduce((current, { apply }) => apply(current), fresh);
}

test("the graph is always acyclic and deterministic", async () => {
  await fc.assert(
    fc.property(anyCluster, (state) => {
      const result = scheduleFor(state);
      assertNoCycle(result);
      assert.deepEqual(scheduleFor(structuredClone(state)), result);
    }),
    RUN_OPTIONS,
  );
});

function assertNoCycle({ graph }: Schedule): void {
  const done = new Set<number>();
  for (let remaining = [...graph.actions]; remaining.length > 0;) {
    const ready = remaining.filter((action) => action.after.every((id) => done.has(id)));
    assert.notEqual(ready.length, 0, `cycle among ${remaining.map(actionName).join(", ")}`);
    for (const action of ready) done.add(action.id);
    remaining = remaining.filter((action) => !done.has(action.id));
  }
}

test("a new cluster converges", async () => {
  await fc.assert(
    fc.property(anyNewCluster, (fresh) => {
      converged(fresh);
    }),
    RUN_OPTIONS,
  );
});

test("a cluster converges after any sequence of events", async () => {
  await fc.assert(
    fc.property(anyCluster, (state) => {
      converged(state, recordedRunning(state));
    }),
    { ...RUN_OPTIONS, examples: [[monitorOfNumberedInstance()]] },
  );
});

/** The resources that are running according to the operation histories. */
function recordedRunning(state: Cluster): RunningResources {
  const running: RunningResources = new Set();
  for (const instance of currentView(toSnapshot(state)).resources.flatMap(instanceViews)) {
    for (const { node } of instance.on) running.add(`${instance.historyId}@${node}`);
  }
  return running;
}

test("a primitive never runs twice, in whatever order the graph is executed", async () => {
  await fc.assert(
    fc.property(
      anyNewCluster,
      fc.array(anyConsistentEvent, { maxLength: 6 }),
      fc.iterator(fc.nat(50), { minLength: Number.POSITIVE_INFINITY }),
      (fresh, events, picks) => {
        const running: RunningResources = new Set();
        let state = converged(fresh, running);
        for (const { apply } of events) {
          state = apply(state);
          const before = new Set(running);
          state = runTransition(
            state,
            running,
            (count) => (picks.next().value ?? 0) % count,
            (action) => {
              if (action.kind === "resource" && action.operation === "start" && action.agent.class !== "stonith")
                assertActiveAtMostOnce(state, running, before, action.resource);
            },
          );
        }
      },
    ),
    RUN_OPTIONS,
  );
});

function assertActiveAtMostOnce(
  state: Cluster,
  running: RunningResources,
  before: RunningResources,
  resource: string,
): void {
  const clones = state.configuration.resources.filter((other) => other.kind === "clone");
  if (clones.some((other) => other.child.id === resource)) return;
  const activeLocations = [...running].filter((entry) => entry.startsWith(`${resource}@`));
  assert.ok(activeLocations.length <= 1, `${activeLocations.join(" and ")}; before: ${[...before].join(" ")}`);
}

test("a resource that could be active on an unclean node is not started elsewhere before that node is fenced", async () => {
  await fc.assert(
    fc.property(anyCluster, (state) => {
      const result = scheduleFor(state);
      const view = currentView(toSnapshot(state));
      const running = recordedRunning(state);
      const runsOn = (resource: string, { name }: { name: string }) => running.has(`${resource}@${name}`);
      for (const node of view.nodes.filter(({ unclean }) => unclean)) {
        for (const action of result.graph.actions) {
          if (action.kind !== "resource" || action.operation !== "start" || action.agent.class === "stonith") continue;
          if (action.instance !== action.resource) continue;
          const frozen =
            !state.quorate && effectiveValues(state.configuration.properties)["no-quorum-policy"] === "freeze";
          const runsElsewhere = view.nodes.some(
            (other) => (!other.unclean || (frozen && other.online)) && runsOn(action.resource, other),
          );
          if (runsElsewhere && !runsOn(action.resource, node)) continue;
          assert.ok(
            !node.awaited && waitsFor(result, actionName(action), `fence ${node.name}`),
            `${actionName(action)} does not wait for ${node.name}: ${summary(result).join(", ")}`,
          );
        }
      }
    }),
    { ...RUN_OPTIONS, examples: [[failedStopWithAwaitedNode()]] },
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
