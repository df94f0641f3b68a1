/**
 * The last holder of each address, to which the address returns if it is lost during maintenance. Operation records
 * cannot tell, because an expired lease and a new daemon erase them. See docs/internals/maintenance.md.
 */
import type { NodeName, ResourceId } from "../../model/names.js";

export interface AddressHolder {
  /** The id in the node's operation history. A clone has an entry for each of its nodes. */
  readonly resource: ResourceId;
  readonly node: NodeName;
  /** The administrator has stopped the address there, or has given it to another host. It is not restored. */
  readonly isTakenDown: boolean;
}

/**
 * Returns the holders after the nodes have reported on themselves. A node that says it was the holder may have missed a
 * takeover, so that counts only if the cluster has lost its status, and `known` is undefined.
 */
export function mergeHolders(
  known: readonly AddressHolder[] | undefined,
  reported: readonly AddressHolder[],
): readonly AddressHolder[] {
  const takenDown = reported.filter(({ isTakenDown }) => isTakenDown);
  return (known ?? reported).map(
    (holder) => takenDown.find(({ resource, node }) => resource === holder.resource && node === holder.node) ?? holder,
  );
}
