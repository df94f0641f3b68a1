/**
 * Copies the revision history to every member of the view, in the background.
 *
 * The DC sends missing revisions newest first, after fetching them from a member if necessary. It sends one at a time
 * and waits for the acknowledgements, so that a node with an empty disk is not flooded. A member whose write fails or
 * times out is skipped for a while.
 *
 * Never: anything waits for history sync. The scheduler needs only the current revision, which the join distributes.
 */
import { findRevision, isEmptyVersion, truncateHistory } from "../../cib/revisions/history.js";
import { compareVersions, includesVersion, type RevisionVersion, versionKey } from "../../cib/revisions/revision.js";
import { memberNames } from "../../cluster/membership/view.js";
import type { NodeName } from "../../model/names.js";
import { replicate } from "./broadcast.js";
import { removeStoredVersion } from "./member-stores.js";
import { isOnDisk, versionsOnDisk } from "./revision-store.js";
import type { StepContext } from "./state.js";
import { setReplicationDcState } from "./writer.js";

const BACKOFF_MS = 10_000;

/** Starts the transfer of the next missing revision, unless one is in flight. */
export function syncHistory(context: StepContext): void {
  const { phase } = context.dc;
  const { pendingFetch } = context.dc.replication;
  if (phase !== "ready" || pendingFetch || isTransferInFlight(context)) return;
  for (const version of versionsToSync(context)) {
    const recipients = membersLacking(context, version);
    if (recipients.length > 0 && transferRevision(context, version, recipients)) return;
  }
}

/** Returns whether the DC knows every revision that a member has, up to the history limit. */
export function hasCompleteHistory(context: StepContext): boolean {
  return versionsToSync(context).every((version) => findRevision(context.state.revisions, version));
}

function isTransferInFlight(context: StepContext): boolean {
  return Object.values(context.dc.replication.pendingBroadcasts).some(({ then }) => then.kind === "history-sync");
}

/**
 * Returns the versions that any member has, that are within the history limit and not being written now, newest first.
 */
function versionsToSync(context: StepContext): readonly RevisionVersion[] {
  const versions = [
    versionsOnDisk(context.state),
    ...memberNames(context.dc.view).map((node) => availableVersionsOf(context, node)),
  ].flat();
  if (!isEmptyVersion(context.dc.replication.revision.version)) versions.push(context.dc.replication.revision.version);
  const distinct = [...new Map(versions.map((version) => [versionKey(version), version])).values()];
  const inFlight = Object.values(context.dc.replication.pendingBroadcasts).flatMap(({ revision }) => revision ?? []);
  return truncateHistory(distinct.sort(compareVersions))
    .filter((version) => !includesVersion(inFlight, version))
    .reverse();
}

/**
 * Returns the members that lack the version and may be sent it now. A member gets the current revision before any
 * other: an older one alone could be a change that was reverted.
 */
function membersLacking(context: StepContext, version: RevisionVersion): readonly NodeName[] {
  const { version: current } = context.dc.replication.revision;
  const comparison = compareVersions(version, current);
  const mayStore = (node: NodeName) => comparison === 0 || (comparison < 0 && hasOnDisk(context, node, current));
  return memberNames(context.dc.view).filter(
    (node) => !hasOnDisk(context, node, version) && !isInBackoff(context, node) && mayStore(node),
  );
}

/** Returns the versions on a member's disk, according to its report and acknowledgements. Exact for this node. */
export function storedVersionsOf(context: StepContext, node: NodeName): readonly RevisionVersion[] {
  return node === context.self
    ? versionsOnDisk(context.state)
    : (context.dc.replication.memberStores[node]?.versions ?? []);
}

/** Returns the versions that a member can send. It may still have been writing its newest revision when it reported. */
function availableVersionsOf(context: StepContext, node: NodeName): readonly RevisionVersion[] {
  const newest = context.dc.reports[node]?.revision;
  return [...storedVersionsOf(context, node), ...(newest && !isEmptyVersion(newest) ? [newest] : [])];
}

export function hasOnDisk(context: StepContext, node: NodeName, version: RevisionVersion): boolean {
  return node === context.self
    ? isOnDisk(context.state, version)
    : includesVersion(storedVersionsOf(context, node), version);
}

/** Sends a revision, or fetches it first. Returns false if no member has it. */
function transferRevision(context: StepContext, version: RevisionVersion, recipients: readonly NodeName[]): boolean {
  const revision = findRevision(context.state.revisions, version);
  if (revision) {
    replicate(
      context,
      recipients,
      { kind: "write-revision", revision },
      { kind: "history-sync", to: recipients, version },
    );
    return true;
  }
  const holder = memberNames(context.dc.view).find(
    (node) => node !== context.self && includesVersion(availableVersionsOf(context, node), version),
  );
  if (holder === undefined) return false;
  setReplicationDcState(context, { pendingFetch: { version, from: holder, until: context.now.mono + BACKOFF_MS } });
  context.send([holder], { kind: "fetch-revision", view: context.dc.view.id, version });
  return true;
}

/** Continues after a fetched revision has been stored. */
export function onRevisionFetched(context: StepContext, version: RevisionVersion): void {
  const { pendingFetch } = context.dc.replication;
  if (pendingFetch && compareVersions(pendingFetch.version, version) === 0)
    setReplicationDcState(context, { pendingFetch: undefined });
  syncHistory(context);
}

/** Continues after a transfer, and backs off from the recipients that failed to store the revision. */
export function onRevisionTransferred(context: StepContext, to: readonly NodeName[], version: RevisionVersion): void {
  for (const node of to) if (!hasOnDisk(context, node, version)) startBackoff(context, node);
  syncHistory(context);
}

export function isInBackoff(context: StepContext, node: NodeName): boolean {
  return (context.dc.replication.backoffUntil[node] ?? Number.NEGATIVE_INFINITY) > context.now.mono;
}

/** Skips a member for a while after a failed write. */
export function startBackoff(context: StepContext, node: NodeName): void {
  setReplicationDcState(context, {
    backoffUntil: { ...context.dc.replication.backoffUntil, [node]: context.now.mono + BACKOFF_MS },
  });
}

/** Returns the monotonic time at which a fetch times out or a backoff ends, or Infinity if neither is pending. */
export function historySyncDeadline(
  { replication: { pendingFetch, backoffUntil } }: StepContext["dc"],
  steppedAt: number,
): number {
  let deadline = pendingFetch?.until ?? Number.POSITIVE_INFINITY;
  for (const node in backoffUntil) {
    const until = backoffUntil[node];
    if (until !== undefined && until > steppedAt) deadline = Math.min(deadline, until);
  }
  return deadline;
}

export function handleHistorySyncTimer(context: StepContext): void {
  if (historySyncDeadline(context.dc, context.state.steppedAt) > context.now.mono) return;
  const { pendingFetch } = context.dc.replication;
  if (pendingFetch && pendingFetch.until <= context.now.mono) {
    setReplicationDcState(context, { pendingFetch: undefined });
    removeStoredVersion(context, pendingFetch.from, pendingFetch.version);
  }
  syncHistory(context);
}
