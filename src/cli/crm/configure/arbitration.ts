/** Applies the keys `etcd` and `tickets` of quorate.yaml, which are part of the membership configuration. */
import { randomUUID } from "node:crypto";
import type { DeclaredFile } from "../../../core/cib/applied-file/declarations.js";
import { arbitrationEdits } from "../../../core/cluster/quorum/arbitration-edits.js";
import { applyMembershipEdits, type MembershipEdit } from "../../../core/cluster/quorum/membership-edits.js";
import { formatDuration } from "../../../core/model/duration.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { invalidConfiguration } from "../../common/command-error.js";
import { changeMembership } from "../cluster/membership-requests.js";
import type { Invocation } from "../command.js";
import { warnOfTicket } from "../site/automatic.js";

/** Returns the edits that the file needs. Throws CommandError if the cluster would refuse them. */
export function planArbitration({ membership }: ClusterState, { arbitration }: DeclaredFile): MembershipEdit[] {
  const edits = arbitration ? arbitrationEdits(membership, arbitration, randomUUID()) : [];
  const result = edits.length > 0 ? applyMembershipEdits(membership, edits) : undefined;
  if (result?.kind === "refused") throw invalidConfiguration(result.message);
  return edits;
}

/** Returns the lines of a plan. */
export function describeArbitration(edits: readonly MembershipEdit[]): string[] {
  return edits.flatMap((edit) => {
    if (edit.kind === "etcd" && edit.options) return `Set the connection to etcd: ${edit.options.endpoints.join(" ")}`;
    if (edit.kind !== "ticket" || !edit.options) return [];
    const { leaseMs, preferredSite } = edit.options;
    const preference = preferredSite === undefined ? "" : `, preferably to ${preferredSite}`;
    return `Grant the ticket ${edit.ticket} automatically, with a lease of ${formatDuration(leaseMs)}${preference}`;
  });
}

/** Call it after the resources have changed, because the waiting time of a ticket depends on their timeouts. */
export async function applyArbitration(call: Invocation, edits: readonly MembershipEdit[]): Promise<void> {
  if (edits.length === 0) return;
  const { session } = call;
  if (!session.isLive || call.isStaged)
    return session.warn("etcd and tickets are not applied, because they cannot wait for a commit");
  await session.pendingChanges.commit();
  session.print(describeArbitration(edits));
  await changeMembership(call, edits);
  for (const edit of edits) if (edit.kind === "ticket") await warnOfTicket(session, edit.ticket);
}
