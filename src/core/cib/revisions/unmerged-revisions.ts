/**
 * The property `unmerged-revisions`, which names the revisions with acknowledged changes that the configuration lacks.
 * The status warns until an administrator deletes it.
 */

import { deepEqual } from "../../model/deep-equal.js";
import { memoize } from "../../model/records.js";
import type { Configuration } from "../configuration.js";
import { changeUnconditionalSets } from "../options/changes.js";
import { clusterProperty } from "../options/registry.js";
import { findOrphans, findRevision, revisionChain } from "./history.js";
import { compareVersions, generationOf, type Revision, type RevisionVersion, versionKey } from "./revision.js";

/** Returns the versions in the property, in the form of `versionKey`. */
export function unmergedVersions(configuration: Configuration): readonly string[] {
  return (clusterProperty(configuration, "unmerged-revisions") ?? "").split(" ").filter(Boolean);
}

/** Returns the configuration with these versions added to the property. */
export function withUnmergedVersions(configuration: Configuration, versions: readonly string[]): Configuration {
  if (versions.length === 0) return configuration;
  const set = { "unmerged-revisions": [...new Set([...unmergedVersions(configuration), ...versions])].join(" ") };
  return { ...configuration, properties: changeUnconditionalSets(configuration.properties, { set, remove: [] }) };
}

/**
 * Returns the last version of each orphaned branch that has lost an acknowledged change, and has not been reported yet.
 *
 * Within one generation, most orphans are writes that a crash interrupted, so only those count for which `wasCommitted`
 * is true. Every change that forced quorum has displaced counts, because the record of its commit may be lost.
 */
export function findDisplacedVersions(
  history: readonly Revision[],
  wasCommitted: (version: RevisionVersion) => boolean,
): readonly string[] {
  return unreportedBranches(history)
    .filter(({ changes, isForcedOut }) => changes.some(({ version }) => isForcedOut || wasCommitted(version)))
    .map(({ head }) => versionKey(head.version));
}

interface OrphanedBranch {
  readonly head: Revision;
  /** The revisions of the branch that differ from their parents in what an administrator has set. */
  readonly changes: readonly Revision[];
  readonly isForcedOut: boolean;
}

const unreportedBranches = memoize((history: readonly Revision[]): readonly OrphanedBranch[] => {
  const orphans = findOrphans(history);
  const current = history.at(-1);
  if (!current || orphans.length === 0) return [];
  const orphaned = orphans.map(({ revision }) => revision);
  const parentOf = ({ parent }: Revision) => parent && findRevision(history, parent);
  // A dismissed report stays in the history for longer than the revision that it names.
  const chain = revisionChain(history, current);
  const reported = chain.flatMap(({ configuration }) => unmergedVersions(configuration));
  return orphans.flatMap(({ revision: head, supersededBy }) => {
    if (orphaned.some((each) => parentOf(each) === head) || reported.includes(versionKey(head.version))) return [];
    if (chain.some((each) => compareVersions(each.version, head.version) > 0 && haveSameContent(head, each))) return [];
    const branch = revisionChain(history, head).filter((each) => orphaned.includes(each));
    const changes = branch.filter((each) => !haveSameContent(each, parentOf(each)));
    return [{ head, changes, isForcedOut: generationOf(head.version) < generationOf(supersededBy.version) }];
  });
});

/**
 * Returns whether two revisions have the same content. Ignores what the cluster changes by itself: keys, the timing in
 * effect, and the adjustments of votes.
 */
function haveSameContent(a: Revision, b: Revision | undefined): boolean {
  const contentOf = ({ configuration, secrets, files }: Revision) => [configuration, secrets, files];
  if (!b || !deepEqual(contentOf(a), contentOf(b))) return false;
  if (!a.membership || !b.membership) return true;
  return deepEqual({ ...a.membership, adjustments: undefined }, { ...b.membership, adjustments: undefined });
}
