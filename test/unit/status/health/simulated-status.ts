/** A simulated cluster whose status is read in the public view of its DC. */

import { dcStates } from "../../../../sim/checks/convergence.js";
import { productionCore } from "../../../../sim/node-core.js";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { Scenario } from "../../../../sim/scenario/scenario.js";
import { runVerb } from "../../../../sim/scenario/verbs.js";
import { PUBLIC_PROJECTION, projectState } from "../../../../src/core/access/projection.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import { assessmentOf, describeRedundancy } from "../../../../src/status/health/assessment.js";
import { buildStatusModel } from "../../../../src/status/model.js";
import { checkHealth } from "../../../../src/status/problems/summary.js";

export function startCluster(configuration: readonly string[], nodes: string) {
  const scenario = new Scenario(productionCore, "none");
  const run = (step: string, body: readonly string[] = []) => {
    const [verb = "", ...words] = step.split(" ");
    runVerb(scenario, verb, words, body, readConfiguration);
  };
  run(`cluster ${nodes} token=1s boot=never`);
  run("config", configuration);
  run("run until=idle");
  const { world } = scenario;
  const state = () => dcStates(world)[0] as ClusterState;
  const now = () => world.machine(state().self).wall;
  /** Returns the promise and the line of `crm_mon -s`. */
  const describe = (current = state()) => {
    const model = buildStatusModel(projectState(current, PUBLIC_PROJECTION), now());
    return `${describeRedundancy(model, assessmentOf(model)).text}; ${checkHealth(model).text}`;
  };
  /** Runs the steps, waits, and describes the result. */
  const after = (wait: string, ...steps: string[]) => {
    for (const step of [...steps, `run for=${wait}`]) run(step);
    return describe();
  };
  return { world, state, now, describe, after };
}
