/** A configuration with most kinds of object, for the tests of `crm configure`. */

import { optionsOf } from "../../../src/core/cib/options/attribute-sets.js";
import { CONFIGURATION, clusterState, primitive } from "../../unit/status/cluster-states.js";

export const BASE_CONFIGURATION = {
  ...CONFIGURATION,
  nodes: { lb1: { attributes: optionsOf({ rack: "r1", zone: "a" }) } },
  resources: [...CONFIGURATION.resources, primitive("d", "ocf:quorate:Dummy")],
  constraints: [
    { kind: "location" as const, id: "l-web", resource: "g-web", node: "lb1", score: 100 },
    {
      kind: "colocation" as const,
      id: "c-web",
      resource: "g-web",
      with: "cl-api",
      score: 1_000_000,
    },
  ],
  fencingTopology: [{ target: "lb1", index: 1, devices: ["fence-lb1"] }],
  tags: [{ id: "web", members: ["vip", "haproxy"] }],
};

export const BASE_STATE = clusterState({ configuration: BASE_CONFIGURATION });
