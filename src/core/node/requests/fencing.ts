/** Requests that fence a node, confirm that it is down, or clean up the fencing history. */

import type { OneShotRequest } from "../../cib/status.js";
import { memberNames } from "../../cluster/membership/view.js";
import type { NodeName } from "../../model/names.js";
import { publicText } from "../../model/public-text.js";
import type { Refusal } from "../../model/refusal.js";
import { cause } from "../../model/trace.js";
import type { QueuedRequest, RequestOf, RequestOrigin } from "../../protocol/client-api.js";
import { visibleFencingHistory } from "../../resources/fencing/summary.js";
import { findFencingObstacle } from "../../resources/scheduler/request-obstacles.js";
import type { Continuation } from "../context/continuation.js";
import { replyToClient } from "../context/reply.js";
import { abortTransition } from "../controller/abort.js";
import { currentSchedulerInput } from "../controller/scheduler-input.js";
import { clearFencingBackoff, driveFencer, markFenced } from "../fencer/dispatch.js";
import { changeStatus } from "../replication/broadcast.js";
import { isNode, nodeNotFound, requestClient } from "./common.js";
import { addOneShotRequest } from "./one-shot.js";
import type { StepContext } from "./state.js";

/**
 * Accepts a request to fence or unfence a node, or returns why it is refused. Fencing becomes a one-shot request, so
 * that the scheduler orders the recovery around it. Unfencing disturbs no resource and starts at once.
 */
export function fenceNode(
  context: StepContext,
  queued: QueuedRequest,
  { node, action }: RequestOf<"fence">,
): Refusal | undefined {
  if (!isNode(context, node)) return nodeNotFound(node);
  clearFencingBackoff(context, node);
  if (action === "on") return unfence(context, queued, node);
  const obstacle = findFencingObstacle(currentSchedulerInput(context), node, memberNames(context.dc.view));
  if (obstacle) return { ...obstacle, message: `cannot fence ${node}: ${obstacle.message}` };
  const oneShot: OneShotRequest = { kind: "fence", node, ...(action && { action }) };
  addOneShotRequest(
    context,
    requestClient(queued),
    oneShot,
    `${node} will be ${action === "off" ? "turned off" : "fenced"}`,
  );
  return undefined;
}

function unfence(context: StepContext, queued: QueuedRequest, target: NodeName): Refusal | undefined {
  const incarnation = context.state.status.nodes[target]?.incarnation ?? 0;
  const request = { target, incarnation, action: "on", reason: publicText`an administrator asked for it` } as const;
  driveFencer(context, { kind: "request", request: { ...request, origin: `${queued.author}@${queued.from}` } });
  replyToClient(context, requestClient(queued), { kind: "done", message: `${target} will be turned on` });
  return undefined;
}

/** Hides finished records but keeps them: recovery, or the check that a device works, may depend on them. */
export function clearFencingHistory(
  context: StepContext,
  client: RequestOrigin,
  node: NodeName | undefined,
): Refusal | undefined {
  if (node !== undefined && !isNode(context, node)) return nodeNotFound(node);
  const ended = visibleFencingHistory(context.state.status).filter(
    ({ state, target }) => state !== "pending" && (node === undefined || target === node),
  );
  const changes = ended.map((record) => ({ kind: "fencing" as const, record: { ...record, seen: true } }));
  const message = `cleaned up ${ended.length} fencing event${ended.length === 1 ? "" : "s"}`;
  changeStatus(context, changes, { kind: "reply", to: client, message });
  return undefined;
}

/** Marks a node as fenced because an administrator confirms that it is down. */
export function confirmFenced(
  context: StepContext,
  client: RequestOrigin,
  node: NodeName,
  author: string,
): Refusal | undefined {
  const status = context.state.status.nodes[node];
  if (!status || !isNode(context, node)) return nodeNotFound(node);
  if (memberNames(context.dc.view).includes(node))
    return { code: "unsafe", message: `cannot confirm that ${node} is down: it is a member of the cluster right now` };
  recordConfirmedOff(context, node, author, { kind: "reply", to: client, message: `${node} is now marked as fenced` });
  return undefined;
}

/** Marks an absent node as fenced by `author`. `then` follows when every member has the record. */
export function recordConfirmedOff(context: StepContext, node: NodeName, author: string, then: Continuation): void {
  markFenced(context, node, context.state.status.nodes[node]?.incarnation ?? 0);
  const record = {
    id: `manual.${context.now.wall}.${node}`,
    target: node,
    action: "off" as const,
    origin: author,
    delegate: context.self,
    device: "",
    state: "succeeded" as const,
    reason: `confirmed by ${author}`,
    progress: "",
    time: context.now.wall,
  };
  changeStatus(context, [{ kind: "fencing", record }], then);
  abortTransition(context, cause("confirmed-off", [node, author], `${author} confirmed that ${node} is down`));
}
