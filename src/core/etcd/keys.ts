/** The layout of Quorate's keys in etcd, relative to the configured prefix. */

/** Holds the `EtcdOptions.clusterId` of the cluster that has registered this name. */
export function ownerKey(cluster: string): string {
  return `clusters/${cluster}/owner`;
}
