/** Node attributes, capacities and health scores. */

import type { Values } from "../../../cib/configuration.js";
import { NO_CONDITIONS } from "../../../cib/health/conditions.js";
import { addScores, INFINITY, type Score } from "../../../model/score.js";
import { clusterNodes, type ScheduleInput } from "../input.js";
import { nodeReports } from "../node-reports.js";
import { evaluateSets } from "./attribute-sets.js";
import type { ClusterOptions, NodeSettings } from "./settings.js";
import { lenientScore, readUtilization } from "./typed-values.js";

/**
 * Returns the settings of each node, including its attributes. Quorate rule: a transient value overrides a permanent
 * one of the same name, because it is the more recent.
 */
export function resolveNodes(input: ScheduleInput, options: ClusterOptions): readonly NodeSettings[] {
  const { configuration, now, dc } = input;
  const states = nodeReports(input);
  return clusterNodes(input).map(({ name, id }, index) => {
    const config = configuration.nodes[name];
    const state = states.get(name);
    const permanent = evaluateSets(config?.attributes, { now });
    const capacity = evaluateSets(config?.utilization, { now });
    const attributes: Record<string, string> = Object.assign(Object.create(null), permanent, state?.attributes);
    Object.assign(
      attributes,
      builtInAttributes(name, id, name === dc, options["cluster-name"], attributes["site-name"]),
    );
    return {
      index,
      name,
      id,
      attributes,
      conditions: state?.conditions ?? NO_CONDITIONS,
      awaitsAddressProbes: name === dc && input.awaitsAddressProbes === true,
      capacity: readUtilization({ ...capacity, ...state?.imported?.utilization }),
      health: healthScore(attributes, options),
      attributeScore: (attribute) =>
        attributes[attribute] ? healthValueScore(attributes[attribute], options) : undefined,
    };
  });
}

/** Returns the attributes that the cluster defines for a node (Pacemaker Explained, "Node Attribute Expressions"). */
function builtInAttributes(name: string, id: string, isDc: boolean, cluster?: string, site = cluster): Values {
  return {
    "#uname": name,
    "#id": id,
    "#kind": "cluster",
    "#is_dc": String(isDc),
    ...(cluster ? { "#cluster-name": cluster } : {}),
    ...(site ? { "#site-name": site } : {}),
  };
}

/**
 * Returns a node's total health score (Pacemaker Explained, "Node Health Strategy"). Quorate rule: the scores also
 * count under `custom`. The manual says otherwise, but existing clusters behave this way, and ignoring them would move
 * resources onto unhealthy nodes.
 */
function healthScore(attributes: Values, options: ClusterOptions): Score {
  const strategy = options["node-health-strategy"];
  if (strategy === "none") return 0;
  return Object.entries(attributes)
    .filter(([name]) => name.startsWith("#health"))
    .map(([, value]) => healthValueScore(value, options))
    .reduce(addScores, strategy === "progressive" ? options["node-health-base"] : 0);
}

/** The other strategies take these scores from cluster options. */
const FIXED_COLOR_SCORES = new Map([
  ["none", { red: 0, yellow: 0, green: 0 }],
  ["migrate-on-red", { red: -INFINITY, yellow: 0, green: 0 }],
  ["only-green", { red: -INFINITY, yellow: -INFINITY, green: 0 }],
]);

function healthValueScore(value: string, options: ClusterOptions): Score {
  const color = value.toLowerCase();
  if (color !== "red" && color !== "yellow" && color !== "green") return lenientScore(value) ?? 0;
  return FIXED_COLOR_SCORES.get(options["node-health-strategy"])?.[color] ?? options[`node-health-${color}`];
}
