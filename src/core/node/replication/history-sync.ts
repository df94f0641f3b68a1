/**
 * The exchange: every member of a view gets the whole history, not only its newest revision.
 *
 * In: what each member's disk has (from its report, and from what it acknowledged since).   Out: one revision after
 * another, newest first, to the members that lack it; fetched before from one that has it, if the DC itself does not.
 * Never: anything waits for it. Decisions need only the revision in force, and that is everywhere before a view is ready.
 * One at a time, each acknowledged: a node that comes with an empty disk takes a hundred, and must not be flooded.
 * A member whose disk refuses one, or takes too long, rests for a while, and the others go on without it.
 */
import { findRevision, isEmptyVersion, truncateHistory } from "../../cib/history.js";
import { compareVersions, formatVersion, includesVersion, type RevisionVersion } from "../../cib/revision.js";
import { memberNames } from "../../membership/view.js";
import type { NodeName } from "../../model/names.js";
import type { StepContext } from "../context/step-context.js";
import { replicate } from "./broadcast.js";
import { removeStoredVersion } from "./member-stores.js";
import { isOnDisk, versionsOnDisk } from "./revision-store.js";
import { setReplicationDcState } from "./writer.js";

const REST_MS = 10_000;

/** Something may have become possible: goes on with the next revision that somebody lacks, if none is under way. */
export function exchange(context: StepContext): void {
  const { phase, pendingFetch } = context.dc;
  if (phase !== "ready" || pendingFetch || isExchanging(context)) return;
  for (const version of wantedVersions(context)) {
    const lacking = membersLacking(context, version);
    if (lacking.length > 0 && provide(context, version, lacking)) return;
  }
}

function isExchanging(context: StepContext): boolean {
  return Object.values(context.dc.pendingBroadcasts).some(({ then }) => then.kind === "exchanged");
}

/** All that anybody's disk has, as far as it is to be kept; newest first. What is just being written is on its way. */
function wantedVersions(context: StepContext): readonly RevisionVersion[] {
  const all = [
    versionsOnDisk(context.state),
    ...memberNames(context.dc.view).map((node) => diskOf(context, node)),
  ].flat();
  if (!isEmptyVersion(context.dc.revision.version)) all.push(context.dc.revision.version);
  const distinct = [...new Map(all.map((version) => [formatVersion(version), version])).values()];
  const underWay = Object.values(context.dc.pendingBroadcasts).flatMap(({ revision }) => revision ?? []);
  return truncateHistory(distinct.sort(compareVersions))
    .filter((version) => !includesVersion(underWay, version))
    .reverse();
}

/** A member gets the current revision before any other: an older one alone could be a change that was reverted. */
function membersLacking(context: StepContext, version: RevisionVersion): readonly NodeName[] {
  const { version: current } = context.dc.revision;
  const order = compareVersions(version, current);
  const mayStore = (node: NodeName) => order === 0 || (order < 0 && hasOnDisk(context, node, current));
  return memberNames(context.dc.view).filter(
    (node) => !hasOnDisk(context, node, version) && !isResting(context, node) && mayStore(node),
  );
}

/** What that member said to have on its disk; of this node what it truly has. */
export function diskOf(context: StepContext, node: NodeName): readonly RevisionVersion[] {
  return node === context.self ? versionsOnDisk(context.state) : (context.dc.memberStores[node]?.versions ?? []);
}

export function hasOnDisk(context: StepContext, node: NodeName, version: RevisionVersion): boolean {
  return node === context.self ? isOnDisk(context.state, version) : includesVersion(diskOf(context, node), version);
}

/** False when nobody has it whom it could be taken from now. */
function provide(context: StepContext, version: RevisionVersion, lacking: readonly NodeName[]): boolean {
  const revision = findRevision(context.state.revisions, version);
  if (revision) {
    replicate(context, lacking, { kind: "write-revision", revision }, { kind: "exchanged", to: lacking, version });
    return true;
  }
  const holder = memberNames(context.dc.view).find(
    (node) => node !== context.self && hasOnDisk(context, node, version),
  );
  if (holder === undefined) return false;
  setReplicationDcState(context, { pendingFetch: { version, from: holder, until: context.now.mono + REST_MS } });
  context.send([holder], { kind: "fetch-revision", view: context.dc.view.id, version });
  return true;
}

/** What was fetched is here. */
export function fetched(context: StepContext, version: RevisionVersion): void {
  const { pendingFetch } = context.dc;
  if (pendingFetch && compareVersions(pendingFetch.version, version) === 0)
    setReplicationDcState(context, { pendingFetch: undefined });
  exchange(context);
}

/** Those to whom it was sent have it now, or rest. */
export function exchanged(context: StepContext, to: readonly NodeName[], version: RevisionVersion): void {
  for (const node of to) if (!hasOnDisk(context, node, version)) rest(context, node);
  exchange(context);
}

export function isResting(context: StepContext, node: NodeName): boolean {
  return (context.dc.backoffUntil[node] ?? Number.NEGATIVE_INFINITY) > context.now.mono;
}

/** Its disk has failed: it is left alone for a while. */
export function rest(context: StepContext, node: NodeName): void {
  setReplicationDcState(context, { backoffUntil: { ...context.dc.backoffUntil, [node]: context.now.mono + REST_MS } });
}

/** Monotonic time at which the exchange goes on by itself. */
export function exchangeDeadline({ pendingFetch, backoffUntil }: StepContext["dc"], steppedAt: number): number {
  let deadline = pendingFetch?.until ?? Number.POSITIVE_INFINITY;
  for (const node in backoffUntil) {
    const until = backoffUntil[node];
    if (until !== undefined && until > steppedAt) deadline = Math.min(deadline, until);
  }
  return deadline;
}

export function exchangeTime(context: StepContext): void {
  if (exchangeDeadline(context.dc, context.state.steppedAt) > context.now.mono) return;
  const { pendingFetch } = context.dc;
  if (pendingFetch && pendingFetch.until <= context.now.mono) {
    setReplicationDcState(context, { pendingFetch: undefined });
    removeStoredVersion(context, pendingFetch.from, pendingFetch.version);
  }
  exchange(context);
}
