/** Compares the keys `etcd` and `tickets` of quorate.yaml with the membership configuration. */
import type { DeclaredArbitration } from "../../cib/applied-file/declarations.js";
import type { MembershipConfig } from "../../cib/membership/membership-config.js";
import { deepEqual } from "../../model/deep-equal.js";
import { getOwn, pick } from "../../model/records.js";
import type { MembershipEdit } from "./membership-edits.js";

/**
 * Returns the edits that give the cluster what a file declares. They remove nothing, because the loss of a ticket stops
 * its services. `newClusterId` applies if the cluster does not use etcd yet.
 */
export function arbitrationEdits(
  membership: MembershipConfig,
  { etcd, tickets }: DeclaredArbitration,
  newClusterId: string,
): MembershipEdit[] {
  const identity = membership.etcd ? pick(membership.etcd, "clusterId", "replacesOwner") : { clusterId: newClusterId };
  const connection = { ...etcd, ...identity };
  const edits: MembershipEdit[] = deepEqual(connection, membership.etcd) ? [] : [{ kind: "etcd", options: connection }];
  for (const [ticket, options] of Object.entries(tickets))
    if (!deepEqual(options, getOwn(membership.tickets ?? {}, ticket))) edits.push({ kind: "ticket", ticket, options });
  return edits;
}
