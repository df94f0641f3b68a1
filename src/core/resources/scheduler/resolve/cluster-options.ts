/** Pacemaker Explained, "Cluster Options". */
import type { Configuration } from "../../../cib/configuration.js";
import { CLUSTER_PROPERTIES } from "../../../cib/options/registry.js";
import { evaluateSets } from "./attribute-sets.js";
import type { ClusterOptions } from "./settings.js";
import { optionReader } from "./typed-values.js";

const readProperties = optionReader(CLUSTER_PROPERTIES);

/** Returns the cluster options in effect at `now` (milliseconds since the epoch). */
export function clusterOptions({ properties }: Configuration, now: number): ClusterOptions {
  return readProperties(evaluateSets(properties, { now }));
}
