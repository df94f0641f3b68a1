/** Watchers must be notified of the DC's final state, because `crm --wait` returns when the activity becomes empty. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type NodeCore, productionCore } from "../../../../sim/node-core.js";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { runScenario } from "../../../../sim/scenario/run.js";
import type { NodeState } from "../../../../src/core/node/subsystems.js";

test("watchers are notified when the DC becomes idle", () => {
  const activities: string[] = [];
  const watchedCore: NodeCore<NodeState> = {
    ...productionCore,
    step(state, input, now) {
      const result = productionCore.step(state, input, now);
      if (result.effects.some(({ kind }) => kind === "changed"))
        activities.push(productionCore.clusterState(result.state).activity);
      return result;
    },
  };
  const scenario = [
    "cluster alpha token=1s",
    "config",
    "  property stonith-enabled=false",
    "  primitive db ocf:test:Dummy",
    "run until=idle",
  ];
  runScenario(scenario.join("\n"), watchedCore, readConfiguration);
  assert.ok(activities.some((activity) => activity.includes("start db")));
  assert.equal(activities.at(-1), "");
});
