/** Runs the steps of a scenario on a simulated cluster of three nodes. */
import { productionCore } from "../../../../sim/node-core.js";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { Scenario } from "../../../../sim/scenario/scenario.js";
import { parseScenario } from "../../../../sim/scenario/syntax.js";
import { runVerb } from "../../../../sim/scenario/verbs.js";

export function worldAfter(configuration: readonly string[], steps: readonly string[], core = productionCore) {
  const setup = ["cluster alpha beta gamma token=1s boot=never", "config", ...configuration.map((line) => `  ${line}`)];
  const scenario = new Scenario(core, "events");
  for (const { verb, words, body } of parseScenario([...setup, "run until=idle", ...steps].join("\n")))
    runVerb(scenario, verb, words, body, readConfiguration);
  return scenario.world;
}
