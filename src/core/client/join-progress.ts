/** Tells from the state of a joining node whether its join is complete. */

import { isEmptyVersion } from "../cib/revisions/history.js";
import { memberNames } from "../cluster/membership/view.js";
import { votersOf } from "../cluster/quorum/quorum.js";
import type { ClusterState } from "../protocol/client-api.js";

/**
 * Returns whether this node has become a voting member of a quorate cluster with other nodes. A node is also a member
 * of a view of its own, so only a revision of the cluster can confirm the join.
 */
export function hasJoined({ self, view, quorate, revision, membership, isJoining }: ClusterState): boolean {
  const isFinal = !isEmptyVersion(revision.version) && !revision.previousMembership && !isJoining;
  return isFinal && quorate && memberNames(view).length > 1 && votersOf(membership).includes(self);
}
