/** The layout of Quorate's keys in etcd, relative to the configured prefix. */

/** Holds the `EtcdOptions.clusterId` of the cluster that has registered this name. */
export function ownerKey(cluster: string): string {
  return `clusters/${cluster}/owner`;
}

/** The common prefix of the quorum device's keys. A new cluster with the name of an old one gets its own. */
export function quorumDirectory(cluster: string, clusterId: string): string {
  return `clusters/${cluster}/quorum/${clusterId}/`;
}
