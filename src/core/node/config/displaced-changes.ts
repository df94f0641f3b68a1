/** Reports the acknowledged changes that the configuration of a returning node has displaced. */

import { CLUSTER_AUTHOR, isSameVersion, type RevisionVersion } from "../../cib/revisions/revision.js";
import { findDisplacedVersions, withUnmergedVersions } from "../../cib/revisions/unmerged-revisions.js";
import { cause, traceCause } from "../../model/trace.js";
import { hasCompleteHistory } from "../replication/history-sync.js";
import { findWriteObstacle, proposeRevision } from "./commit.js";
import type { NodeState, StepContext } from "./state.js";

/** Adds the displaced revisions to the property `unmerged-revisions`. Runs on the DC once the view is ready. */
export function reportDisplacedChanges(context: StepContext): void {
  const { state, dc } = context;
  const current = dc.replication.revision;
  if (dc.config.writing || current.previousMembership) return;
  const versions = findDisplacedVersions(state.revisions, (version) => isJournaledAsCommitted(state, version));
  if (versions.length === 0 || findWriteObstacle(context) || !hasCompleteHistory(context)) return;
  const text = `report the displaced changes of ${versions.join(" and ")}`;
  const draft = {
    author: CLUSTER_AUTHOR,
    comment: traceCause(context, cause("displaced", [versions], text)),
    configuration: withUnmergedVersions(current.configuration, versions),
  };
  // No rollback if a member cannot write it: the report would then look as if it had been dismissed.
  proposeRevision(context, draft, (revision) => ({ kind: "change-completed", revision, message: "" }));
}

function isJournaledAsCommitted({ journal }: NodeState, version: RevisionVersion): boolean {
  return journal.entries.some(
    ({ event }) => event.kind === "revision" && !event.orphaned && isSameVersion(event.version, version),
  );
}
