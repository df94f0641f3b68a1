import { productionCore } from "../../../../sim/node-core.js";
import { runScenario } from "../../../../sim/scenario/run.js";
import type { Configuration } from "../../../../src/core/cib/configuration.js";
import { effectiveValues } from "../../../../src/core/cib/options/attribute-sets.js";

/**
 * Simulates the steps, given in scenario syntax. Returns the resource's node at the start and after each step. The
 * simulator runs no commands, so every check passes from a node's boot until an `attribute` step says otherwise.
 */
export function simulateHolders(configuration: Configuration, resource: string, ...steps: readonly string[]): string {
  const checks = configuration.resources.flatMap((each) =>
    each.kind === "clone" &&
    each.child.kind === "primitive" &&
    each.child.agent.type === "check" &&
    !effectiveValues(each.child.params).init_fail
      ? [each.child.id]
      : [],
  );
  const passChecks = (node: string) =>
    ["run for=10s", ...checks.map((check) => `attribute ${node} ${check} 1`)].join("\n");
  const phases = [`config\n  the imported one\n${passChecks("lb1")}\n${passChecks("lb2")}`, ...steps].map(
    (step) => `${step.replace(/^boot (\w+)$/, (boot, node) => `${boot}\n${passChecks(node)}`)}\nrun for=25s`,
  );
  const scenario = [
    "cluster lb1 lb2 token=1s boot=never two_node",
    ...phases.map((each) => `${each}\nholders ${resource}`),
  ];
  const { text } = runScenario(`${scenario.join("\n")}\n`, productionCore, () => configuration);
  return [...text.matchAll(new RegExp(`^\\| ${resource}: (.*)$`, "gm"))].map(([, holder]) => holder).join(" ");
}
