import type { ClusterState } from "../../core/protocol/client-api.js";

/** Returns the DC's version. During an upgrade, it may differ from that of the node which reports the state. */
export function dcVersion({ dc, peers, version }: ClusterState): string {
  return peers.find(({ node }) => node === dc)?.version ?? version;
}
