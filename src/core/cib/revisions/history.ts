/**
 * The configuration history: the revisions that a node has, oldest first.
 *
 * The newest revision is the current one, and its ancestors by `parent` form the chain. A revision written on the
 * losing side of a partition is an orphan: its version lies between a revision of the chain and that revision's parent.
 * Orphans are kept and shown. They are computed on demand, and only above the first missing ancestor. A revision that
 * was merged (revision-merge.ts) is no orphan.
 *
 * The newest HISTORY_LIMIT revisions are kept, including orphans. The current one is therefore never dropped, and two
 * nodes that have seen the same revisions keep the same ones.
 */

import { EMPTY_CONFIGURATION } from "../configuration.js";
import {
  CLUSTER_AUTHOR,
  compareVersions,
  includesVersion,
  isSameVersion,
  type Revision,
  type RevisionVersion,
} from "./revision.js";

/**
 * Enough for months of manual changes. A configuration of 1,000 resources takes about 300 KB, so a full history takes
 * about 30 MB of memory, and a node with an empty disk catches up in seconds.
 */
export const HISTORY_LIMIT = 100;

/**
 * The placeholder revision of a node without a configuration. It is never stored, and any real revision replaces it.
 */
export const NO_REVISION: Revision = {
  version: { epoch: 0, number: 0 },
  author: CLUSTER_AUTHOR,
  time: 0,
  comment: "empty",
  configuration: EMPTY_CONFIGURATION,
};

export interface Orphan {
  readonly revision: Revision;
  /** The revision of the chain that superseded the orphan. */
  readonly supersededBy: Revision;
}

export function findRevision(history: readonly Revision[], version: RevisionVersion): Revision | undefined {
  return history.find((revision) => isSameVersion(revision.version, version));
}

/** Builds a history from revisions in any order: sorted, bounded and never empty. The later of two duplicates wins. */
export function buildHistory(revisions: readonly Revision[]): readonly Revision[] {
  return revisions.reduce<readonly Revision[]>(withRevision, [NO_REVISION]);
}

export function withRevision(history: readonly Revision[], revision: Revision): readonly Revision[] {
  const others = history.filter(({ version }) => !isEmptyVersion(version) && !isSameVersion(version, revision.version));
  const older = others.filter(({ version }) => compareVersions(version, revision.version) < 0);
  return truncateHistory([...older, revision, ...others.slice(older.length)]);
}

/** Truncates a list that is sorted by version, oldest first, to the entries that a history keeps. */
export function truncateHistory<T>(sorted: readonly T[]): readonly T[] {
  return sorted.slice(-HISTORY_LIMIT);
}

export function isEmptyVersion(version: RevisionVersion): boolean {
  return isSameVersion(version, NO_REVISION.version);
}

/** Returns `head` and its ancestors, newest first, up to the first ancestor that this history lacks. */
export function revisionChain(history: readonly Revision[], head: Revision): readonly Revision[] {
  const chain = [head];
  for (const revision of [...history].reverse()) {
    const parent = chain.at(-1)?.parent;
    if (parent && isSameVersion(revision.version, parent)) chain.push(revision);
  }
  return chain;
}

/**
 * Returns the versions of `head` and of the revisions that it includes, newest first, on both sides of each merge. The
 * last ones may be versions that this history only refers to.
 */
export function ancestryOf(history: readonly Revision[], head: Revision): readonly RevisionVersion[] {
  const versions = [head.version];
  for (const { version, parent, merged, forkedFrom } of [head, ...history.toReversed()]) {
    if (!includesVersion(versions, version)) continue;
    for (const each of [parent, merged, forkedFrom]) if (each && !includesVersion(versions, each)) versions.push(each);
  }
  return versions.sort((a, b) => compareVersions(b, a));
}

/** Returns the orphaned revisions, newest first. */
export function findOrphans(history: readonly Revision[]): readonly Orphan[] {
  const orphans: Orphan[] = [];
  let child = history.at(-1);
  for (const revision of history.slice(0, -1).reverse()) {
    if (!child) break;
    const order = child.parent ? compareVersions(revision.version, child.parent) : 1;
    if (order < 0) break;
    if (order === 0) child = revision;
    else orphans.push({ revision, supersededBy: child });
  }
  const head = history.at(-1);
  const ancestry = head && orphans.length > 0 ? ancestryOf(history, head) : [];
  return orphans.filter(({ revision }) => !includesVersion(ancestry, revision.version));
}
