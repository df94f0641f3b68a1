/** The layout of Quorate's keys in etcd, relative to the configured prefix. */

/** Returns the key that holds the `EtcdOptions.clusterId` of the cluster that has registered this name. */
export function ownerKey(cluster: string): string {
  return `clusters/${cluster}/owner`;
}

/** Returns the common prefix of the quorum device's keys. A new cluster with the name of an old one gets its own. */
export function quorumDirectory(cluster: string, clusterId: string): string {
  return `clusters/${cluster}/quorum/${clusterId}/`;
}
