/**
 * The tasks that a node runs for others: it stores and reads chunks for its clients, reads chunks for other members, and
 * reads a file from its disk (`read-node-file`), so that a command can show what a rollout would overwrite. It also
 * lists the files that a proxy reads.
 */

import { isContentHash } from "../../cib/files/file-changes.js";
import { FILE_LIMITS } from "../../cib/files/managed-files.js";
import { getOwn } from "../../model/records.js";
import type { RequestOf, Response } from "../../protocol/client-api.js";
import { batchChunks, type ChunkRef } from "../../protocol/content-chunks.js";
import type { FileTask, FileTaskResult } from "../../protocol/file-tasks.js";
import type { HostTask } from "../../protocol/host-tasks.js";
import { computePlan } from "../context/readiness-plan.js";
import { reserveContents, runTask } from "./contents.js";
import { activeInstances } from "./reload.js";
import type { Requester, StepContext } from "./state.js";
import { setFilesState } from "./writer.js";

/** For clients. A member asks for one batch at a time, and would take a refusal for a lack of the content. */
const MAX_RUNNING = 16;

export function serveContentRequest(
  context: StepContext,
  id: number,
  request: RequestOf<"store-contents" | "read-contents">,
): void {
  const isValid = ({ hash, size, offset }: ChunkRef) =>
    isContentHash(hash) && size <= FILE_LIMITS.fileBytes && offset <= size;
  if (!request.chunks.every(isValid) || batchChunks<ChunkRef>(request.chunks).length > 1) {
    context.reply(id, { kind: "refused", code: "invalid", message: "the chunks are invalid, or too large" });
  } else if (request.kind === "store-contents") {
    reserveContents(context, request.chunks);
    serve(context, { kind: "client", id }, { kind: "store-chunks", chunks: request.chunks });
  } else serve(context, { kind: "client", id }, { kind: "read-chunks", chunks: request.chunks });
}

/** Answers the host task `list-inputs`, for the running proxy or else for the one that would start here. */
export function serveInputs(context: StepContext, { view, node, id, subject }: HostTask): void {
  const requester = { kind: "relayed", view, client: { node, id } } as const;
  const operation =
    activeInstances(context.state, subject)[0] ?? getOwn(computePlan(context, "eventually").targets, subject)?.spec;
  if (operation) serve(context, requester, { kind: "list-inputs", operation });
  else respond(context, requester, { kind: "done", message: JSON.stringify(null) });
}

export function serve(context: StepContext, requester: Requester, task: FileTask): void {
  const { served } = context.state.files;
  if (requester.kind !== "member" && served.length >= MAX_RUNNING)
    respond(context, requester, {
      kind: "refused",
      code: "try-again",
      message: `${context.self} is reading too many files`,
    });
  else setFilesState(context, { served: [...served, { correlationId: runTask(context, task), requester }] });
}

/** Handles the result of a file task that this module has started, and ignores those of other tasks. */
export function finishServedTask(
  context: StepContext,
  correlationId: number,
  { error, file, chunks, inputs }: FileTaskResult,
): void {
  const { served } = context.state.files;
  const task = served.find((each) => each.correlationId === correlationId);
  if (!task) return;
  const { requester } = task;
  setFilesState(context, { served: served.filter((each) => each !== task) });
  if (requester.kind === "member") {
    const { node, view, id } = requester;
    context.send([node], { kind: "chunks", view, id, chunks: chunks ?? [] });
  } else if (error !== undefined) respond(context, requester, { kind: "refused", code: "failed", message: error });
  else if (inputs) respond(context, requester, { kind: "done", message: JSON.stringify(inputs) });
  else if (requester.kind === "relayed") respond(context, requester, { kind: "node-file", ...(file && { file }) });
  else respond(context, requester, chunks ? { kind: "contents", chunks } : { kind: "done", message: "" });
}

function respond(context: StepContext, requester: Exclude<Requester, { kind: "member" }>, response: Response): void {
  if (requester.kind === "client") {
    context.reply(requester.id, response);
    return;
  }
  const { view, client } = requester;
  context.send([view.node], { kind: "relayed-response", view, ...client, response });
}
