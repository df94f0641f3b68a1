import { EMPTY_CONFIGURATION } from "../../../src/core/cib/configuration.js";
import { DEFAULT_QUORUM } from "../../../src/core/cib/membership/membership-config.js";
import { optionsOf } from "../../../src/core/cib/options/attribute-sets.js";
import { publicText } from "../../../src/core/model/public-text.js";
import type { ClusterState } from "../../../src/core/protocol/client-api.js";

/** A cluster state with a fence device that has a password. Tests use `activity` to tell states apart. */
export function stateWithActivity(activity: string): ClusterState {
  const device = {
    kind: "primitive" as const,
    id: "fence-all",
    agent: { class: "stonith" as const, type: "fence_ipmilan" },
    params: optionsOf({ username: "admin", password: "secret" }),
    meta: [],
    operations: [],
  };
  const configuration = { ...EMPTY_CONFIGURATION, resources: [device] };
  const revision = { version: { epoch: 1, number: 1 }, author: "root", time: 0, comment: "", configuration };
  const status = { nodes: {}, fencing: [], oneShotRequests: [] };
  const common = {
    cluster: "web",
    self: "lb1",
    version: "1",
    membership: { nodes: {}, quorum: DEFAULT_QUORUM },
    quorate: true,
    quorumNote: publicText``,
    links: [],
    stalls: [],
    peers: [],
  };
  return { ...common, revision, status, activity };
}
