import { productionCore } from "../../../../sim/node-core.js";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { runScenario } from "../../../../sim/scenario/run.js";

/** Lets a new simulated cluster settle, and runs the steps. Returns their trace events of one name, as `NODE FIELDS`. */
export function eventsOf(
  name: string,
  cluster: string,
  configuration: readonly string[],
  steps: readonly string[],
): string[] {
  const marker = "# The steps begin.";
  const setup = [`cluster ${cluster} token=1s boot=never`, "config", ...configuration.map((line) => `  ${line}`)];
  const { text } = runScenario(
    [...setup, "run until=idle", marker, ...steps, ""].join("\n"),
    productionCore,
    readConfiguration,
  );
  return text
    .slice(text.indexOf(marker))
    .split("\n")
    .flatMap((line) => {
      const [, , node, event, ...fields] = line.split(/ +/);
      return event === name ? [node, ...fields].join(" ") : [];
    });
}
