/**
 * Brings a configuration that an earlier release has stored into today's form, in an ordinary revision.
 *
 * Never: a node changes a stored revision by itself. Its peers would have other content under the same version.
 * Never: the configuration is migrated while a node may run another release, which could still use what is dropped.
 */

import { listRemovedParameters, withoutRemovedParameters } from "../../cib/migrations/removed-parameters.js";
import { CLUSTER_AUTHOR } from "../../cib/revisions/revision.js";
import { sortedKeys } from "../../model/names.js";
import { cause, traceCause } from "../../model/trace.js";
import { findWriteObstacle, proposeRevision } from "./commit.js";
import type { NodeState, StepContext } from "./state.js";

/** Runs on the DC once the view is ready. */
export function migrateConfiguration(context: StepContext): void {
  const { state, dc } = context;
  const current = dc.replication.revision;
  const names = listRemovedParameters(current.configuration).map(({ name }) => name);
  if (names.length === 0 || dc.config.writing || current.previousMembership) return;
  if (!isUpgradeComplete(state) || findWriteObstacle(context)) return;
  const text = `drop ${names.join(" and ")}, which this version no longer has`;
  const draft = {
    author: CLUSTER_AUTHOR,
    comment: traceCause(context, cause("migration", names, text)),
    configuration: withoutRemovedParameters(current.configuration),
  };
  // No rollback if a member cannot write it: the DC would only try again, and both revisions mean the same.
  proposeRevision(context, draft, (revision) => ({ kind: "change-completed", revision, message: "" }));
}

/** Returns whether all nodes run this version. An offline one counts with the version that it last announced to this daemon. */
export function isUpgradeComplete({ nodeIds, peers, settings }: NodeState): boolean {
  return sortedKeys(nodeIds).every(
    (node) => node === settings.self || peers.peerInfo[node]?.version === settings.version,
  );
}
