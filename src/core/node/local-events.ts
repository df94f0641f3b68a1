/**
 * Journal events found by comparing the state before and after a step: disk failures, link changes, orphaned revisions.
 */

import { findOrphans } from "../cib/revisions/history.js";
import { versionKey } from "../cib/revisions/revision.js";
import { journalLinkChanges } from "./journal/link-events.js";
import { journalRevision, recordLocalEvent } from "./journal/replication.js";
import type { NodeState, StepContext } from "./subsystems.js";

export function journalLocalChanges(context: StepContext, before: NodeState): void {
  const { state } = context;
  if (before.membership.eligible !== state.membership.eligible) journalEpochWrites(context, state.membership.eligible);
  if (before.replication.refusedVersions !== state.replication.refusedVersions) journalRevisionWrites(context, before);
  if (before.peers.links.statuses !== state.peers.links.statuses)
    journalLinkChanges(context, before.peers.links.statuses, state.peers.links.statuses);
  if (before.revisions !== state.revisions && state.dc) journalOrphans(context, before);
}

function journalEpochWrites(context: StepContext, isWritable: boolean): void {
  recordLocalEvent(context, { kind: "disk", what: "epoch", condition: isWritable ? "works" : "refuses", detail: "" });
}

function journalRevisionWrites(context: StepContext, before: NodeState): void {
  const isWritable = context.state.replication.refusedVersions.length === 0;
  if (isWritable === (before.replication.refusedVersions.length === 0)) return;
  recordLocalEvent(context, {
    kind: "disk",
    what: "configuration",
    condition: isWritable ? "works" : "refuses",
    detail: "",
  });
}

function journalOrphans(context: StepContext, before: NodeState): void {
  const knownOrphans = findOrphans(before.revisions).map(({ revision }) => versionKey(revision.version));
  for (const { revision } of findOrphans(context.state.revisions))
    if (!knownOrphans.includes(versionKey(revision.version))) journalRevision(context, revision, true);
}
