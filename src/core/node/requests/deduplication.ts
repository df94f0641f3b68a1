/**
 * Recognises retries of a write that has already taken effect, and checks that a client's read was not stale.
 *
 * A request ID is stored in the same record as its change (the revision, or the status), so that a view change keeps
 * both or neither.
 */
import { ancestryOf, findRevision, NO_REVISION, revisionChain } from "../../cib/revisions/history.js";
import {
  compareVersions,
  formatVersion,
  includesVersion,
  isSameVersion,
  type Revision,
} from "../../cib/revisions/revision.js";
import type { StatusChange } from "../../cib/status-changes.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Refusal } from "../../model/refusal.js";
import { REQUEST_CLASSES, type Request, type RequestOf } from "../../protocol/client-api.js";
import { nodesToRemove } from "../context/queries.js";
import type { StepContext } from "./state.js";

/**
 * Checks whether an earlier attempt of a retried request took effect. Returns `none`, `applied`, or an error if it was
 * reverted or its outcome is unknown.
 */
export function findEarlierAttempt(context: StepContext, request: Request): "none" | "applied" | Refusal {
  if (!request.attempt?.retrySince) return "none";
  const { id, retrySince } = request.attempt;
  if (REQUEST_CLASSES[request.kind] !== "revision") {
    const { status: clusterStatus } = context.state;
    const status = request.kind === "set-status-attributes" ? clusterStatus.nodes[request.node] : clusterStatus;
    return status?.requestIds?.includes(id) ? "applied" : "none";
  }
  const { revisions } = context.state;
  const { revision: current } = context.dc.replication;
  const ancestry = ancestryOf(revisions, current);
  const ancestors = [current, ...revisions].filter(({ version }) => includesVersion(ancestry, version));
  const found = ancestors.findLast(({ requestId }) => requestId === id);
  if (found) {
    const chain = revisionChain(revisions, current);
    // The other side of a merge has no membership change in progress, but may have a rollback.
    const later = chain.includes(found)
      ? chain.slice(0, chain.indexOf(found))
      : ancestors.filter(({ parent }) => parent && isSameVersion(parent, found.version));
    return revisionOutcome(found, later.toReversed());
  }
  const newestMissing = ancestry.find((version) => !findRevision(ancestors, version)) ?? NO_REVISION.version;
  if (compareVersions(newestMissing, retrySince) <= 0) return "none";
  return {
    code: "outcome-unknown",
    message: "the DC's revision history is too short to tell whether an earlier attempt was applied",
  };
}

/**
 * Returns the outcome of the request that wrote `revision`. `later` holds its descendants, oldest first. A membership
 * change writes a joint revision J and then a final one F. "undo" is a revision that reverts its parent.
 *
 *     R, undo             reverted: a member could not write R
 *     R, ...              applied
 *     J                   in progress
 *     J, F, undo          in progress: F will be written again
 *     J, F, undo, F       applied
 *     J, F                applied, unless F keeps a node that J removes: that removal was cancelled
 */
function revisionOutcome(revision: Revision, later: readonly Revision[]): "applied" | Refusal {
  const reverted: Refusal = { code: "failed", message: `revision ${formatVersion(revision.version)} was reverted` };
  if (later[0]?.revertsParent) return reverted;
  if (!revision.previousMembership) return "applied";
  const final = later.find(({ previousMembership }, index) => !previousMembership && !later[index + 1]?.revertsParent);
  if (!final) return { code: "outcome-unknown", message: "the membership change is still in progress" };
  return nodesToRemove(revision).some(([node]) => final.membership?.nodes[node]) ? reverted : "applied";
}

/** Returns the status change that records the ID of a request of the class `status`. */
export function recordRequest(request: Request): readonly StatusChange[] {
  if (!request.attempt) return [];
  const owner = request.kind === "set-status-attributes" ? { node: request.node } : {};
  return [{ kind: "request-applied", id: request.attempt.id, ...owner }];
}

/**
 * Returns true if a client read a configuration that took effect and was not stale. Newer revisions from the reader's
 * own view do not make it stale: they cannot have been acknowledged before the reader's node had them.
 */
export function isValidRead(context: StepContext, { version, epoch }: RequestOf<"confirm-configuration">): boolean {
  const { revision: current } = context.dc.replication;
  const read = findRevision([NO_REVISION, ...context.state.revisions], version);
  if (read && deepEqual(read.configuration, current.configuration)) return true;
  const chain = revisionChain(context.state.revisions, current);
  const child = chain.find(({ parent }) => parent && isSameVersion(parent, version));
  return child?.version.epoch === epoch && !child.revertsParent;
}
