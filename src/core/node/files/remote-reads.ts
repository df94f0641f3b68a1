/**
 * Reads a file from the disk of one member (`read-node-file`), so that a command can show what a rollout would
 * overwrite. The DC relays the request and its response, and stores nothing.
 */
import { memberNames } from "../../membership/view.js";
import type { Refusal } from "../../model/refusal.js";
import type { Request, RequestOrigin, Response } from "../../protocol/client-api.js";
import type { FileTaskResult } from "../../protocol/file-tasks.js";
import type { PeerMessage } from "../../protocol/peer-messages.js";
import type { StepContext } from "./context.js";
import { setFilesState } from "./writer.js";

const MAX_RUNNING = 8;

export function relayFileRead(
  context: StepContext,
  client: RequestOrigin,
  { node, path }: Extract<Request, { kind: "read-node-file" }>,
): Refusal | undefined {
  const { view } = context.dc;
  if (!memberNames(view).includes(node)) return { code: "invalid", message: `${node} is not online` };
  context.send([node], { kind: "read-file", view: view.id, ...client, path });
  return undefined;
}

export function startFileRead(
  context: StepContext,
  { view, node, id, path }: Extract<PeerMessage, { kind: "read-file" }>,
): void {
  const { reads } = context.state.files;
  if (reads.length >= MAX_RUNNING) {
    const response = {
      kind: "refused",
      code: "try-again",
      message: `${context.self} is reading too many files`,
    } as const;
    context.send([view.node], { kind: "relayed-response", view, node, id, response });
    return;
  }
  const correlationId = context.allocateCorrelationId();
  setFilesState(context, { reads: [...reads, { correlationId, view, client: { node, id } }] });
  context.emit({ kind: "run-file-task", correlationId, task: { kind: "read", path } });
}

/** Ignores the results of other tasks. */
export function finishFileRead(context: StepContext, correlationId: number, { error, content }: FileTaskResult): void {
  const { reads } = context.state.files;
  const read = reads.find((each) => each.correlationId === correlationId);
  if (!read) return;
  setFilesState(context, { reads: reads.filter((each) => each !== read) });
  const response: Response =
    error === undefined
      ? { kind: "node-file", ...(content !== undefined && { content }) }
      : { kind: "refused", code: "failed", message: error };
  context.send([read.view.node], { kind: "relayed-response", view: read.view, ...read.client, response });
}
