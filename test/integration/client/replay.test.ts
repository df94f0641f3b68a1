// Tags: unit
/** The saved input that a transition's journal entry names reproduces the decision that the DC made. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { productionCore } from "../../../sim/node-core.js";
import { readConfiguration } from "../../../sim/scenario/configuration-text.js";
import { runScenario } from "../../../sim/scenario/run.js";
import { parseSchedulerInput } from "../../../src/client/saved-json.js";
import { runSchedulerJob, type SchedulerResult } from "../../../src/core/resources/planner/scheduler-job.js";

const FOLDER = join(process.env.QUORATE_ROOT ?? process.cwd(), "test", "scenario");

/** Between them, these use every kind of state that the scheduler reads. */
const SCENARIOS = [
  "two-node-availability/peer-lost.scn",
  "readiness/dependency-absent.scn",
  "sites/partition.scn",
  "lease/short-token.scn",
  "files/reload.scn",
  "restart/announced-lease-without-quorum.scn",
  "migration/source-restarts.scn",
  "shutdown/lock.scn",
];

for (const file of SCENARIOS) {
  test(file, () => {
    /** By node and correlation id. */
    const running = new Map<string, { readonly name: string; readonly json: string }>();
    let replayed = 0;
    const replay = (json: string, result: SchedulerResult) => {
      const input = parseSchedulerInput(json);
      assert.deepEqual(JSON.parse(JSON.stringify(input)), JSON.parse(json));
      assert.deepEqual(runSchedulerJob({ kind: "decide", input }), result);
    };
    const step: typeof productionCore.step = (before, input, now) => {
      const after = productionCore.step(before, input, now);
      const self = before.settings.self;
      const saved = input.kind === "scheduler-finished" && running.get(`${self} ${input.correlationId}`);
      if (saved) {
        const known = new Set(productionCore.journal(before));
        for (const { event } of productionCore.journal(after.state).filter((entry) => !known.has(entry))) {
          if (event.kind !== "decided") continue;
          assert.equal(event.savedInput, saved.name);
          replay(saved.json, input.result);
          replayed++;
        }
      }
      for (const effect of after.effects) {
        if (effect.kind !== "run-scheduler" || effect.job.kind !== "decide" || !effect.job.saveAs) continue;
        running.set(`${self} ${effect.correlationId}`, {
          name: effect.job.saveAs,
          json: JSON.stringify(effect.job.input),
        });
      }
      return after;
    };
    runScenario(readFileSync(join(FOLDER, file), "utf8"), { ...productionCore, step }, readConfiguration);
    assert.ok(replayed > 0);
  });
}
