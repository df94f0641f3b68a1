/**
 * The DC's part in storing contents. It holds a request back until all members have its contents, and tells them when
 * they may erase contents.
 *
 * Never: the DC proposes a revision that brings in a content before every member of the view has that on disk.
 */
import { requestedData } from "../../cib/files/file-changes.js";
import { allVersions, type ContentRef, NO_FILES } from "../../cib/files/managed-files.js";
import { memberNames } from "../../cluster/membership/view.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { NodeName } from "../../model/names.js";
import type { QueuedRequest, Request } from "../../protocol/client-api.js";
import type { MessageOf } from "../../protocol/peer-messages.js";
import { findChangeObstacle, isWriting } from "../config/commit.js";
import { replyToClient } from "../context/reply.js";
import { hasOnDisk } from "../replication/history-sync.js";
import type { StepContext } from "./state.js";
import { setFilesDcState } from "./writer.js";

export function needsDistribution(context: StepContext, { request, distributed = [] }: QueuedRequest): boolean {
  return contentsOf(context, request).some(({ hash }) => !distributed.includes(hash));
}

/**
 * Asks every member to obtain the contents of a request, which waits until they have. If the view ends first, the
 * request is dropped with the DC's state, and the client repeats it.
 */
export function distributeContents(context: StepContext, queued: QueuedRequest): void {
  const { view } = context.dc;
  const contents = contentsOf(context, queued.request).map(({ hash, size }) => ({ hash, size }));
  const id = context.allocateCorrelationId();
  const distribution = {
    id,
    queued: { ...queued, distributed: contents.map(({ hash }) => hash) },
    waitingFor: memberNames(view),
  };
  setFilesDcState(context, { distributions: [...context.dc.files.distributions, distribution] });
  context.send(distribution.waitingFor, { kind: "obtain-contents", view: view.id, id, contents });
}

/** Returns the request once all members have its contents. Refuses it if one of them has failed. */
export function recordObtained(
  context: StepContext,
  from: NodeName,
  { id, error }: MessageOf<"contents-obtained">,
): QueuedRequest | undefined {
  const { distributions } = context.dc.files;
  const distribution = distributions.find((each) => each.id === id);
  if (!distribution) return undefined;
  const { queued } = distribution;
  const others = distributions.filter((each) => each !== distribution);
  const waitingFor = distribution.waitingFor.filter((node) => node !== from);
  const isOver = error !== "" || waitingFor.length === 0;
  setFilesDcState(context, { distributions: isOver ? others : [...others, { ...distribution, waitingFor }] });
  if (error === "") return isOver ? queued : undefined;
  const message = `nothing was changed, because ${from} cannot store the contents of the files: ${error}`;
  replyToClient(context, { node: queued.from, id: queued.id }, { kind: "refused", code: "failed", message });
  return undefined;
}

function contentsOf(context: StepContext, request: Request): readonly ContentRef[] {
  if (request.kind === "restore-backup") return allVersions(request.files ?? NO_FILES);
  if (request.kind !== "roll-out-files") return [];
  const { files = NO_FILES } = context.dc.replication.revision;
  return request.files.flatMap((update) => requestedData(files, update) ?? []);
}

/**
 * Tells the members once a change of the managed files is committed. A member cannot tell by itself whether its newest
 * revision will be reverted, and bring an older content back.
 */
export function announceCommittedFiles(context: StepContext): void {
  const { revision } = context.dc.replication;
  const { announced } = context.dc.files;
  if (announced === revision) return;
  const isOwed = announced
    ? !deepEqual(announced.files, revision.files)
    : context.state.revisions.some(({ files }) => files);
  if (isOwed) {
    const { view } = context.dc;
    const members = memberNames(view);
    if (isWriting(context) || findChangeObstacle(context)) return;
    if (!members.every((node) => hasOnDisk(context, node, revision.version))) return;
    context.send(members, { kind: "files-committed", view: view.id, version: revision.version });
  }
  setFilesDcState(context, { announced: revision });
}
