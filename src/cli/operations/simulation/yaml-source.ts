/**
 * Builds a scheduler input from a YAML configuration. The nodes come from `quorate.yaml` in the same directory, or else
 * from the configuration itself. All nodes are online, no resource is running, and the cluster has quorum.
 */

import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { MembershipConfig } from "../../../core/cib/membership/membership-config.js";
import { idleStatus } from "../../../core/cib/status.js";
import type { NodeName } from "../../../core/model/names.js";
import { mapValues } from "../../../core/model/records.js";
import { decodeText } from "../../../core/model/text.js";
import { leaseInput, type ScheduleInput } from "../../../core/resources/scheduler/input.js";
import { parseClusterYaml } from "../../../formats/cluster-yaml/parser.js";
import { createProblemList, formatProblem } from "../../../formats/common/problem.js";
import { readMapping, readYaml } from "../../../formats/common/yaml-item.js";
import { parseQuorateYaml } from "../../../formats/node-config/quorate-yaml.js";
import { invalidConfiguration } from "../../common/command-error.js";

/**
 * Returns the scheduler's input for an idle cluster with this YAML configuration. `now` is the simulated time in
 * milliseconds since the epoch. Throws CommandError if a file is invalid.
 */
export function readYamlCluster(text: string, file: string, now: number): ScheduleInput {
  const membership = readMembership(join(dirname(file), "quorate.yaml"));
  const nodeIds = membership
    ? mapValues(membership.nodes, ({ id }) => id)
    : Object.fromEntries(readConfiguredNodeNames(text, file).map((name, index) => [name, index + 1]));
  const result = parseClusterYaml(text, file, { nodeIds, simulationOnly: true });
  if (result.kind === "problems") throw invalidConfiguration(result.problems.map(formatProblem).join("\n"));
  const status = idleStatus(Object.keys(nodeIds));
  const leases = membership ? leaseInput(status, membership) : ({ leases: "none" } as const);
  return { configuration: result.configuration, status, nodeIds, quorate: true, ...leases, now };
}

function readMembership(file: string): MembershipConfig | undefined {
  if (!existsSync(file)) return undefined;
  const result = parseQuorateYaml(decodeText(readFileSync(file)), file);
  if (result.kind === "problems") throw invalidConfiguration(result.problems.map(formatProblem).join("\n"));
  return result.config.membership;
}

function readConfiguredNodeNames(text: string, file: string): readonly NodeName[] {
  const { report } = createProblemList(file);
  const root = readYaml(text, report);
  const nodes = root && readMapping(root, file, report).find(({ key }) => key === "nodes");
  return nodes ? readMapping(nodes.value, "nodes", report).map(({ key }) => key) : [];
}
