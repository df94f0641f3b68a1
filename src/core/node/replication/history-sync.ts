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
export function exchange(turn: StepContext): void {
  const { phase, fetching } = turn.dc;
  if (phase !== "ready" || fetching || isExchanging(turn)) return;
  for (const version of wantedVersions(turn)) {
    const lacking = membersLacking(turn, version);
    if (lacking.length > 0 && provide(turn, version, lacking)) return;
  }
}

function isExchanging(turn: StepContext): boolean {
  return Object.values(turn.dc.waiting).some(({ then }) => then.kind === "exchanged");
}

/** All that anybody's disk has, as far as it is to be kept; newest first. What is just being written is on its way. */
function wantedVersions(turn: StepContext): readonly RevisionVersion[] {
  const all = [versionsOnDisk(turn.state), ...memberNames(turn.dc.view).map((node) => diskOf(turn, node))].flat();
  if (!isEmptyVersion(turn.dc.revision.version)) all.push(turn.dc.revision.version);
  const distinct = [...new Map(all.map((version) => [formatVersion(version), version])).values()];
  const underWay = Object.values(turn.dc.waiting).flatMap(({ revision }) => revision ?? []);
  return truncateHistory(distinct.sort(compareVersions))
    .filter((version) => !includesVersion(underWay, version))
    .reverse();
}

/** A member gets the current revision before any other: an older one alone could be a change that was reverted. */
function membersLacking(turn: StepContext, version: RevisionVersion): readonly NodeName[] {
  const { version: current } = turn.dc.revision;
  const order = compareVersions(version, current);
  const mayStore = (node: NodeName) => order === 0 || (order < 0 && hasOnDisk(turn, node, current));
  return memberNames(turn.dc.view).filter(
    (node) => !hasOnDisk(turn, node, version) && !isResting(turn, node) && mayStore(node),
  );
}

/** What that member said to have on its disk; of this node what it truly has. */
export function diskOf(turn: StepContext, node: NodeName): readonly RevisionVersion[] {
  return node === turn.self ? versionsOnDisk(turn.state) : (turn.dc.memberStores[node]?.versions ?? []);
}

export function hasOnDisk(turn: StepContext, node: NodeName, version: RevisionVersion): boolean {
  return node === turn.self ? isOnDisk(turn.state, version) : includesVersion(diskOf(turn, node), version);
}

/** False when nobody has it whom it could be taken from now. */
function provide(turn: StepContext, version: RevisionVersion, lacking: readonly NodeName[]): boolean {
  const revision = findRevision(turn.state.revisions, version);
  if (revision) {
    replicate(turn, lacking, { kind: "write-revision", revision }, { kind: "exchanged", to: lacking, version });
    return true;
  }
  const holder = memberNames(turn.dc.view).find((node) => node !== turn.self && hasOnDisk(turn, node, version));
  if (holder === undefined) return false;
  setReplicationDcState(turn, { fetching: { version, from: holder, until: turn.now.mono + REST_MS } });
  turn.send([holder], { kind: "fetch-revision", view: turn.dc.view.id, version });
  return true;
}

/** What was fetched is here. */
export function fetched(turn: StepContext, version: RevisionVersion): void {
  const { fetching } = turn.dc;
  if (fetching && compareVersions(fetching.version, version) === 0)
    setReplicationDcState(turn, { fetching: undefined });
  exchange(turn);
}

/** Those to whom it was sent have it now, or rest. */
export function exchanged(turn: StepContext, to: readonly NodeName[], version: RevisionVersion): void {
  for (const node of to) if (!hasOnDisk(turn, node, version)) rest(turn, node);
  exchange(turn);
}

export function isResting(turn: StepContext, node: NodeName): boolean {
  return (turn.dc.resting[node] ?? Number.NEGATIVE_INFINITY) > turn.now.mono;
}

/** Its disk has failed: it is left alone for a while. */
export function rest(turn: StepContext, node: NodeName): void {
  setReplicationDcState(turn, { resting: { ...turn.dc.resting, [node]: turn.now.mono + REST_MS } });
}

/** Monotonic time at which the exchange goes on by itself. */
export function exchangeDeadline({ fetching, resting }: StepContext["dc"], steppedAt: number): number {
  let deadline = fetching?.until ?? Number.POSITIVE_INFINITY;
  for (const node in resting) {
    const until = resting[node];
    if (until !== undefined && until > steppedAt) deadline = Math.min(deadline, until);
  }
  return deadline;
}

export function exchangeTime(turn: StepContext): void {
  if (exchangeDeadline(turn.dc, turn.state.steppedAt) > turn.now.mono) return;
  const { fetching } = turn.dc;
  if (fetching && fetching.until <= turn.now.mono) {
    setReplicationDcState(turn, { fetching: undefined });
    removeStoredVersion(turn, fetching.from, fetching.version);
  }
  exchange(turn);
}
