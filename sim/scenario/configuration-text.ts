/** Parses the crm lines of a scenario's `config` step. */
import type { Configuration } from "../../src/core/cib/configuration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { formatProblem } from "../../src/formats/common/problem.js";
import { parseCrmText } from "../../src/formats/crm/parser.js";

/** Returns the parsed configuration. Throws a RangeError that lists the syntax errors. */
export function readConfiguration(
  lines: readonly string[],
  nodeIds: Readonly<Record<NodeName, number>>,
): Configuration {
  const result = parseCrmText(lines.join("\n"), "config", { nodeIds });
  if (result.kind === "problems") throw new RangeError(result.problems.map(formatProblem).join("\n"));
  return result.configuration;
}
