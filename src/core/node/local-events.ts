/**
 * Journal events found by comparing the state before and after a step: disk failures, link changes, orphaned revisions.
 */

import { findOrphans } from "../cib/history.js";
import { formatVersion } from "../cib/revision.js";
import type { LinkStatus } from "../links/links.js";
import { journalRevision, recordLocalEvent } from "./journal/replication.js";
import { setJournalState } from "./journal/writer.js";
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
  const knownOrphans = findOrphans(before.revisions).map(({ revision }) => formatVersion(revision.version));
  for (const { revision } of findOrphans(context.state.revisions)) {
    if (!knownOrphans.includes(formatVersion(revision.version))) journalRevision(context, revision, true);
  }
}

/**
 * Records a link that fails while its peer is reachable on another link, and the recovery of that link. The loss of all
 * links to a peer is recorded as a view change instead.
 */
function journalLinkChanges(context: StepContext, before: readonly LinkStatus[], links: readonly LinkStatus[]): void {
  const knownDownLinks = context.state.journal.downLinks;
  const isReachable = (peer: string) => links.some((other) => other.peer === peer && other.up);
  const wasUp = (link: LinkStatus) => before.some((old) => linkKey(old) === linkKey(link) && old.up);
  const failed = links.filter(
    (link) => !link.up && wasUp(link) && isReachable(link.peer) && !knownDownLinks.includes(linkKey(link)),
  );
  const recovered = links.filter((link) => link.up && knownDownLinks.includes(linkKey(link)));
  if (failed.length + recovered.length === 0) return;
  const downLinks = [...knownDownLinks, ...failed.map(linkKey)].filter(
    (name) => !recovered.some((link) => linkKey(link) === name),
  );
  setJournalState(context, { downLinks });
  for (const { peer, link, up } of [...failed, ...recovered])
    recordLocalEvent(context, { kind: "link", peer, link, up });
}

function linkKey({ peer, link }: LinkStatus): string {
  return `${link} ${peer}`;
}
