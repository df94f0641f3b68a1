import { productionCore } from "../../../../sim/node-core.js";
import { runScenario } from "../../../../sim/scenario/run.js";
import type { Configuration } from "../../../../src/core/cib/configuration.js";

/**
 * Simulates the steps, given in scenario syntax. Returns the resource's node at the start and after each step. The
 * simulator runs no commands, so every check passes until a `health` step says otherwise.
 */
export function simulateHolders(configuration: Configuration, resource: string, ...steps: readonly string[]): string {
  const phases = ["config\n  the imported one\nrun for=10s", ...steps].map((step) => `${step}\nrun for=25s`);
  const scenario = [
    "cluster lb1 lb2 token=1s boot=never two_node",
    ...phases.map((each) => `${each}\nholders ${resource}`),
  ];
  const { text } = runScenario(`${scenario.join("\n")}\n`, productionCore, () => configuration);
  return [...text.matchAll(new RegExp(`^\\| ${resource}: (.*)$`, "gm"))].map(([, holder]) => holder).join(" ");
}
