/**
 * The part of the join that merges the revisions of a pair whose nodes have written without each other
 * (cib/revisions/revision-merge.ts). The DC stores the result as the newest revision, and the join then distributes it.
 *
 * Never: the DC stores a revision of the other side before the merge, which would hide its own from the next join.
 */

import { formatPath } from "../../cib/path.js";
import { findRevision, isEmptyVersion } from "../../cib/revisions/history.js";
import {
  CLUSTER_AUTHOR,
  compareVersions,
  formatVersion,
  generationOf,
  includesVersion,
  isSameVersion,
  type Revision,
  type RevisionVersion,
  versionKey,
} from "../../cib/revisions/revision.js";
import { type MergedRevision, mergeRevisions } from "../../cib/revisions/revision-merge.js";
import { unmergedVersions, withUnmergedVersions } from "../../cib/revisions/unmerged-revisions.js";
import { deepEqual } from "../../model/deep-equal.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { pick } from "../../model/records.js";
import { cause, traceCause } from "../../model/trace.js";
import type { MemberReport } from "../../protocol/peer-messages.js";
import type { SchedulerResult } from "../../resources/planner/scheduler-job.js";
import { journalRevision } from "../journal/replication.js";
import { findServingSide, inputAlone } from "./serving-side.js";
import type { Head, MergePlan, RunningMerge, StepContext } from "./state.js";
import { setJoinDcState } from "./writer.js";

const MAX_LISTED_PATHS = 20;

/** Starts a merge, and requests the revisions that it needs. Returns false if the newest revision needs none. */
export function beginMerge(context: StepContext): boolean {
  const { reports, view } = context.dc;
  const plan = planMerge(reports);
  if (!plan) return false;
  const fetchFrom = (version: RevisionVersion, node: NodeName) => {
    if (!findRevision(context.state.revisions, version))
      context.send([node], { kind: "fetch-revision", view: view.id, version });
  };
  for (const { version, node } of [plan.newer, plan.older, ...plan.fork]) fetchFrom(version, node);
  setJoinDcState(context, { merge: { kind: "fetching", plan, fetched: [] } });
  return true;
}

function planMerge(reports: Readonly<Record<NodeName, MemberReport>>): MergePlan | undefined {
  const [newer, ...others] = sortedKeys(reports)
    .flatMap((node) => (reports[node] ? { node, ...reports[node] } : []))
    .filter(({ revision }) => !isEmptyVersion(revision))
    .sort((a, b) => compareVersions(b.revision, a.revision));
  if (!newer) return undefined;
  const isMissed = ({ revision, origin }: MemberReport) =>
    origin !== "cluster" && !includesVersion(newer.ancestry, revision);
  // Changes that one node made alone are checked even if the other made none, because the other may be serving.
  const older =
    others.find(isMissed) ??
    others.find(({ revision }) => newer.origin === "alone" && !isSameVersion(revision, newer.revision));
  // Forced quorum discards the changes of the other side.
  if (!older || generationOf(older.revision) < generationOf(newer.revision)) return undefined;
  const common = newer.ancestry.find((version) => includesVersion(older.ancestry, version));
  const locate = (version: RevisionVersion | undefined): Head[] => {
    const holder = [older, newer].find(
      (each) => version && includesVersion([each.revision, ...each.versions], version),
    );
    return version && holder ? [{ node: holder.node, version }] : [];
  };
  const base = locate(common);
  const successors = [older, newer].flatMap(
    ({ ancestry }) => ancestry.findLast((version) => common && compareVersions(version, common) > 0) ?? [],
  );
  return {
    newer: { node: newer.node, version: newer.revision },
    older: { node: older.node, version: older.revision },
    fork: base.length > 0 && successors.length === 2 ? [...base, ...successors.flatMap(locate)] : base,
  };
}

/** Returns true if a fetched revision must not be stored, because the merge is not written yet. Keeps it in memory. */
export function collectForMerge(context: StepContext, revision: Revision): boolean {
  const { merge } = context.dc.join;
  // A revision can have two roles in the plan. Its second copy then arrives after the job has started.
  if (merge?.kind === "merging") return true;
  if (merge?.kind !== "fetching") return false;
  setJoinDcState(context, { merge: { ...merge, fetched: [...merge.fetched, revision] } });
  return true;
}

/** Starts the scheduler job that merges, once its inputs have arrived. Returns true while the join must wait. */
export function advanceMerge(context: StepContext): boolean {
  const { merge } = context.dc.join;
  if (!merge) return false;
  if (merge.kind === "merging") return true;
  if (merge.kind === "writing") return !findRevision(context.state.revisions, merge.version);
  const { plan, fetched } = merge;
  const find = ({ version }: Head) => findRevision([...context.state.revisions, ...fetched], version);
  const [newer, older, ...fork] = [plan.newer, plan.older, ...plan.fork].map(find);
  if (!newer || !older || fork.includes(undefined)) return true;
  const base = chooseBase(fork);
  const serving = findServingSide(context, { [plan.newer.node]: newer, [plan.older.node]: older });
  const [preferred, other] = serving === plan.older.node ? [older, newer] : [newer, older];
  const sides = { base, preferred, other };
  const input = inputAlone(context, serving ?? plan.newer.node, preferred);
  const correlationId = context.allocateCorrelationId();
  setJoinDcState(context, { merge: { kind: "merging", plan, sides, correlationId } });
  context.emit({ kind: "run-scheduler", correlationId, job: { kind: "merge", input, sides, isServing: !!serving } });
  return true;
}

/**
 * Returns the base of the merge: the common ancestor, or its rollback. If only one side has rolled back the common
 * ancestor, the other may have confirmed that change to a client. With the rollback as the base, it counts as a change
 * of that other side, and is kept.
 */
function chooseBase([common, ...successors]: readonly (Revision | undefined)[]): Revision | undefined {
  const rollback = successors.find((each) => each?.revertsParent && deepEqual(each.parent, common?.version));
  return rollback && !rollback.previousMembership && !common?.previousMembership ? rollback : common;
}

/** Writes the result of the job. If the job has failed, the preferred side keeps its configuration. */
export function finishMerge(context: StepContext, correlationId: number, result: SchedulerResult): void {
  const merge = context.state.dc?.join.merge;
  if (merge?.kind !== "merging" || merge.correlationId !== correlationId) return;
  const unchecked = { ...merge.sides, isAcceptable: () => false, maxTrials: 0 };
  const revision = buildMerge(context, merge, result.kind === "merged" ? result.merged : mergeRevisions(unchecked));
  setJoinDcState(context, { merge: { kind: "writing", version: revision.version } });
  context.persist({ kind: "revision", revision }, { kind: "fetched", view: context.dc.view.id, revision });
  journalRevision(context, revision);
}

function buildMerge(
  context: StepContext,
  { plan, sides }: RunningMerge,
  { content, omitted }: MergedRevision,
): Revision {
  const { base, other } = sides;
  const otherNode = isSameVersion(other.version, plan.older.version) ? plan.older.node : plan.newer.node;
  // Both sides may have unread reports, and each may have dismissed the report that they shared.
  const paths = [...new Set(omitted.map(formatPath))].filter((path) => path !== "properties.unmerged-revisions");
  const shared = base ? unmergedVersions(base.configuration) : [];
  const unread = [
    ...unmergedVersions(other.configuration).filter((version) => !shared.includes(version)),
    ...(paths.length > 0 ? [versionKey(other.version)] : []),
  ];

  const parent = plan.newer.version;
  const merged = plan.older.version;
  const versions = [formatVersion(parent), formatVersion(merged)];
  const rest = paths.length > MAX_LISTED_PATHS ? ` and ${paths.length - MAX_LISTED_PATHS} more` : "";
  const omissions = `, without these changes of ${formatVersion(other.version)} (${otherNode}): ${paths.slice(0, MAX_LISTED_PATHS).join(", ")}${rest}`;
  const text = `merge ${versions.join(" and ")}${paths.length > 0 ? omissions : ""}`;
  const comment = traceCause(context, cause("merge", [...versions, paths], text));
  if (paths.length > 0) context.trace("warn", "config.unmerged", { node: otherNode, paths }, text);
  return {
    ...content,
    configuration: withUnmergedVersions(content.configuration, unread),
    version: {
      ...pick(parent, "generation"),
      epoch: context.dc.view.id.epoch,
      number: Math.max(parent.number, merged.number) + 1,
    },
    parent,
    merged,
    author: CLUSTER_AUTHOR,
    time: context.now.wall,
    comment,
  };
}
