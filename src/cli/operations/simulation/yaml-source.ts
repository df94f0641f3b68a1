/**
 * Builds a scheduler input from a YAML configuration. The nodes come from `quorate.yaml` in the same directory, or else
 * from the configuration itself. All nodes are online, no resource is running, and the cluster has quorum.
 */

import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { MembershipConfig } from "../../../core/cib/membership-config.js";
import { idleStatus } from "../../../core/cib/status.js";
import type { NodeName } from "../../../core/model/names.js";
import { leaseInput, type ScheduleInput } from "../../../core/scheduler/input.js";
import { parseClusterYaml } from "../../../formats/cluster-yaml/parser.js";
import { createProblemList, type Problem } from "../../../formats/common/problem.js";
import { readMapping, readYaml } from "../../../formats/common/yaml-item.js";
import { parseQuorateYaml } from "../../../formats/node-config/quorate-yaml.js";

export type YamlCluster =
  | { readonly kind: "ok"; readonly input: ScheduleInput }
  | { readonly kind: "problems"; readonly problems: readonly Problem[] };

/** `now` is the simulated time in milliseconds since the epoch. */
export function readYamlCluster(text: string, file: string, now: number): YamlCluster {
  const nodes = readNodes(text, file);
  if (nodes.kind === "problems") return nodes;
  const result = parseClusterYaml(text, file, { nodeIds: nodes.nodeIds, simulationOnly: true });
  if (result.kind === "problems") return result;
  const status = idleStatus(Object.keys(nodes.nodeIds));
  const input: ScheduleInput = {
    configuration: result.configuration,
    status,
    nodeIds: nodes.nodeIds,
    quorate: true,
    ...(nodes.membership ? leaseInput(status, nodes.membership) : { leases: "none" }),
    now,
  };
  return { kind: "ok", input };
}

type NodeIdsResult =
  | {
      readonly kind: "ok";
      readonly nodeIds: Readonly<Record<NodeName, number>>;
      readonly membership?: MembershipConfig;
    }
  | { readonly kind: "problems"; readonly problems: readonly Problem[] };

function readNodes(text: string, file: string): NodeIdsResult {
  const nodeConfigFile = join(dirname(file), "quorate.yaml");
  if (!existsSync(nodeConfigFile)) return { kind: "ok", nodeIds: assignNodeIds(readConfiguredNodeNames(text, file)) };
  const result = parseQuorateYaml(readFileSync(nodeConfigFile, "utf8"), nodeConfigFile);
  if (result.kind === "problems") return result;
  return {
    kind: "ok",
    membership: result.config.membership,
    nodeIds: Object.fromEntries(Object.entries(result.config.membership.nodes).map(([name, { id }]) => [name, id])),
  };
}

function readConfiguredNodeNames(text: string, file: string): readonly NodeName[] {
  const { report } = createProblemList(file);
  const root = readYaml(text, report);
  const nodes = root && readMapping(root, file, report).find(({ key }) => key === "nodes");
  return nodes ? readMapping(nodes.value, "nodes", report).map(({ key }) => key) : [];
}

function assignNodeIds(nodeList: readonly NodeName[]): Readonly<Record<NodeName, number>> {
  return Object.fromEntries(nodeList.map((name, index) => [name, index + 1]));
}
