/**
 * The revisions that this node has: what it knows, and what of that is on its disk.
 *
 * A disk that refuses a revision does not make its node forget it: it decides and shows what is in force like all the
 * others, but says to every DC what its disk lacks, and is given it again.
 */

import {
  findOrphans,
  findRevision,
  isEmptyVersion,
  type Orphan,
  truncateHistory,
  withRevision,
} from "../../cib/history.js";
import {
  formatVersion,
  includesVersion,
  isSameVersion,
  type Revision,
  type RevisionVersion,
} from "../../cib/revision.js";
import { storedText } from "../../model/trace.js";
import type { PeerMessage } from "../../protocol/peer-messages.js";
import type { NodeState, WritePurpose } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { acknowledge } from "./broadcast.js";
import { setReplicationDcState, setReplicationState } from "./writer.js";

type Known = Pick<NodeState, "revisions" | "unwritten">;

export function versionsOnDisk({ revisions, unwritten }: Known): readonly RevisionVersion[] {
  const versions = revisions.map(({ version }) => version);
  return versions.filter((version) => !isEmptyVersion(version) && !includesVersion(unwritten, version));
}

export function isOnDisk(state: Known, version: RevisionVersion): boolean {
  return findRevision(state.revisions, version) !== undefined && !includesVersion(state.unwritten, version);
}

/** This node's disk has it now, or has refused it. */
export function takeWritten(turn: StepContext, revision: Revision, error: string | undefined): void {
  const { revisions: before, unwritten } = turn.state;
  const refused = includesVersion(unwritten, revision.version);
  if (error !== undefined) {
    turn.trace(
      refused ? "debug" : "error",
      "config.write-failed",
      { error },
      `the configuration cannot be written here: ${error}`,
    );
  }
  const others = unwritten.filter((version) => !isSameVersion(version, revision.version));
  setReplicationState(turn, {
    revisions: withRevision(before, revision),
    unwritten: truncateHistory(error === undefined ? others : [...others, revision.version]),
  });
  if (!findRevision(before, revision.version)) announce(turn, revision);
}

/** What is still on its way to the disk may be there in a moment: whoever asks what this node has is told of it, or nobody would know why it comes up later. */
export function knowUnwritten(turn: StepContext): void {
  for (const write of Object.values(turn.state.writes)) {
    if (!("revision" in write) || findRevision(turn.state.revisions, write.revision.version)) continue;
    const { revisions, unwritten } = turn.state;
    setReplicationState(turn, {
      revisions: withRevision(revisions, write.revision),
      unwritten: truncateHistory([...unwritten, write.revision.version]),
    });
    announce(turn, write.revision);
  }
}

function announce(turn: StepContext, revision: Revision): void {
  const { revisions } = turn.state;
  // A command's arguments can be credentials, and the system log has more readers than the configuration.
  const [comment] = /^(crm \S+ \S+|crm_\w+|cibadmin|stonith_admin)/.exec(revision.comment) ?? [revision.comment];
  const text = `revision ${formatVersion(revision.version)} by ${revision.author}: ${comment}`;
  const fields = {
    version: formatVersion(revision.version),
    author: revision.author,
    joint: revision.layoutBefore && true,
    comment: storedText(revision.comment),
  };
  if (revisions.at(-1) === revision) turn.trace("info", "config.revision", fields, text);
  else turn.trace("debug", "config.older-revision", fields, `keeps ${text}`);
  for (const orphan of findOrphans(revisions)) {
    const news = orphan.revision === revision || orphan.supersededBy === revision;
    const versions = {
      version: formatVersion(orphan.revision.version),
      by: formatVersion(orphan.supersededBy.version),
    };
    if (news) turn.trace("warn", "config.orphaned", versions, describeOrphan(orphan));
  }
}

function describeOrphan({ revision, supersededBy: supersededBy }: Orphan): string {
  const [orphan, winner] = [formatVersion(revision.version), formatVersion(supersededBy.version)];
  return `revision ${orphan} by ${revision.author} is orphaned: ${winner} was written meanwhile`;
}

export function writeRevision(turn: StepContext, order: Extract<PeerMessage, { kind: "write-revision" }>): void {
  const { view, number, revision } = order;
  if (isOnDisk(turn.state, revision.version)) {
    acknowledge(turn, order, "");
    return;
  }
  const purpose: WritePurpose = { kind: "revision", view, number, revision };
  const [ticket] = writesOf(turn, revision);
  if (ticket === undefined) turn.persist({ kind: "revision", revision }, purpose);
  else turn.setWritePurpose(ticket, purpose);
}

/** A DC that lost patience with this disk asks again, and is told when the write that is under way has ended. */
function writesOf(turn: StepContext, revision: Revision): readonly number[] {
  return Object.entries(turn.state.writes)
    .filter(([, write]) => write.kind === "revision" && isSameVersion(write.revision.version, revision.version))
    .map(([ticket]) => Number(ticket));
}

export function revisionPersisted(
  turn: StepContext,
  purpose: Extract<WritePurpose, { kind: "revision" }>,
  error: string | undefined,
): void {
  takeWritten(turn, purpose.revision, error);
  acknowledge(turn, purpose, error ?? "");
}

/** Sets the revision that the DC schedules with and bases its next proposal on. */
export function setCommittedRevision(turn: StepContext, revision: Revision): void {
  setReplicationDcState(turn, { revision });
}
