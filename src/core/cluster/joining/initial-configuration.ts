/**
 * The initial configuration of a new cluster. These defaults are written out so that administrators can see them.
 *
 * A resource moves after three failures within ten minutes, and otherwise stays where it is unless another node scores
 * higher. A resource that has failed on every node is retried.
 * Fencing stays enabled, so a resource that needs it waits until a fence device is configured.
 */
import { type Configuration, EMPTY_CONFIGURATION } from "../../cib/configuration.js";
import { INITIAL_FAILURE_TIMEOUT } from "../../cib/operations/failure-attributes.js";
import { optionsOf } from "../../cib/options/attribute-sets.js";

const FAILURE_WINDOW = { "migration-threshold": "3", "failure-timeout": INITIAL_FAILURE_TIMEOUT };

/** The properties in which a new cluster differs from Pacemaker's defaults. */
export const NEW_CLUSTER_PROPERTIES = { "failure-retry-max-delay": "20s" } as const;

/**
 * Returns the configuration of a new cluster. `adminAddress` is an optional floating IP address at which the cluster
 * can be reached.
 */
export function initialConfiguration(adminAddress: string | undefined): Configuration {
  const rscDefaults = { "resource-stickiness": "1", ...FAILURE_WINDOW };
  return {
    ...EMPTY_CONFIGURATION,
    properties: optionsOf(NEW_CLUSTER_PROPERTIES),
    rscDefaults: optionsOf(rscDefaults),
    resources: adminAddress === undefined ? [] : [adminIp(adminAddress)],
  };
}

function adminIp(ip: string): Configuration["resources"][number] {
  const agent = { class: "ocf", provider: "quorate", type: "vip" } as const;
  return { kind: "primitive", id: "admin-ip", agent, params: optionsOf({ ip }), meta: [], operations: [] };
}
