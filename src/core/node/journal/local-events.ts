/**
 * Journal events found by comparing the state before and after a step: disk failures, link changes, orphaned revisions.
 */
import { findOrphans } from "../../cib/history.js";
import { formatVersion } from "../../cib/revision.js";
import type { LinkStatus } from "../../links/links.js";
import type { NodeState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { journalRevision, note } from "./replication.js";
import { setJournalState } from "./writer.js";

export function noteChanges(context: StepContext, before: NodeState): void {
  const { state } = context;
  if (before.membership.eligible !== state.membership.eligible) noteEpochs(context, state.membership.eligible);
  if (before.unwrittenVersions !== state.unwrittenVersions) noteRevisionWrites(context, before);
  if (before.links.statuses !== state.links.statuses) noteLinks(context, before.links.statuses);
  if (before.revisions !== state.revisions && state.dc) journalOrphans(context, before);
}

function noteEpochs(context: StepContext, works: boolean): void {
  note(context, { kind: "disk", what: "epoch", condition: works ? "works" : "refuses", detail: "" });
}

function noteRevisionWrites(context: StepContext, before: NodeState): void {
  const works = context.state.unwrittenVersions.length === 0;
  if (works === (before.unwrittenVersions.length === 0)) return;
  note(context, { kind: "disk", what: "configuration", condition: works ? "works" : "refuses", detail: "" });
}

/**
 * Records a link that fails while its peer is reachable on another link, and the recovery of that link. The loss of all
 * links to a peer is recorded as a view change instead.
 */
function noteLinks(context: StepContext, before: readonly LinkStatus[]): void {
  const { statuses: shown } = context.state.links;
  const known = context.state.journal.downLinks;
  const heard = (peer: string) => shown.some((other) => other.peer === peer && other.up);
  const wasUp = (link: LinkStatus) => before.some((old) => nameOf(old) === nameOf(link) && old.up);
  const failed = shown.filter((link) => !link.up && wasUp(link) && heard(link.peer) && !known.includes(nameOf(link)));
  const mended = shown.filter((link) => link.up && known.includes(nameOf(link)));
  if (failed.length + mended.length === 0) return;
  const downLinks = [...known, ...failed.map(nameOf)].filter((name) => !mended.some((link) => nameOf(link) === name));
  setJournalState(context, { journal: { ...context.state.journal, downLinks } });
  for (const { peer, link, up } of [...failed, ...mended]) note(context, { kind: "link", peer, link, up });
}

function nameOf({ peer, link }: LinkStatus): string {
  return `${link} ${peer}`;
}

function journalOrphans(context: StepContext, before: NodeState): void {
  const known = findOrphans(before.revisions).map(({ revision }) => formatVersion(revision.version));
  for (const { revision } of findOrphans(context.state.revisions)) {
    if (!known.includes(formatVersion(revision.version))) journalRevision(context, revision, true);
  }
}
