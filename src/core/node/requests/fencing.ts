/** Requests that fence a node, confirm that it is down, or clean up the fencing history. */

import type { OneShotRequest } from "../../cib/status.js";
import { shownFencing } from "../../fencing/facts.js";
import { memberNames } from "../../membership/view.js";
import type { NodeName } from "../../model/names.js";
import type { Refusal } from "../../model/refusal.js";
import { cause } from "../../model/trace.js";
import type { Client, QueuedRequest, Request } from "../../protocol/client-api.js";
import { answer } from "../context/reply.js";
import type { StepContext } from "../context/step-context.js";
import { abortTransition } from "../controller/abort.js";
import { clearFencingBackoff, driveFencer, markFenced } from "../fencer/dispatch.js";
import { changeStatus } from "../replication/broadcast.js";
import { clientOf, isNode, noNode } from "./common.js";
import { addWish } from "./one-shot.js";

/** A shot is a wish, so that the scheduler orders everything else around it; giving back disturbs nothing. */
export function fenceNode(
  turn: StepContext,
  queued: QueuedRequest,
  { node, action }: Extract<Request, { kind: "fence" }>,
): Refusal | undefined {
  if (!isNode(turn, node)) return noNode(node);
  clearFencingBackoff(turn, node);
  if (action === "on") return unfence(turn, queued, node);
  const wish: OneShotRequest = { kind: "fence", node, ...(action && { action }) };
  addWish(turn, clientOf(queued), wish, `${node} will be ${action === "off" ? "turned off" : "fenced"}`);
  return undefined;
}

function unfence(turn: StepContext, queued: QueuedRequest, target: NodeName): Refusal | undefined {
  const incarnation = turn.state.table.nodes[target]?.incarnation ?? 0;
  const asked = { target, incarnation, action: "on", reason: `${queued.author} asked for it` } as const;
  driveFencer(turn, { kind: "request", request: { ...asked, origin: `${queued.author}@${queued.from}` } });
  answer(turn, clientOf(queued), { kind: "done", message: `${target} will be turned on` });
  return undefined;
}

/** The records stay: that a node was fenced may be what a recovery, or the trust in a device, rests on. */
export function tidyFencing(turn: StepContext, client: Client, node: NodeName | undefined): Refusal | undefined {
  if (node !== undefined && !isNode(turn, node)) return noNode(node);
  const ended = shownFencing(turn.state.table).filter(
    ({ state, target }) => state !== "pending" && (node === undefined || target === node),
  );
  const changes = ended.map((record) => ({ kind: "fencing" as const, record: { ...record, seen: true } }));
  const message = `cleaned up ${ended.length} fencing event${ended.length === 1 ? "" : "s"}`;
  changeStatus(turn, changes, { kind: "answer", to: client, message });
  return undefined;
}

export function confirmOff(turn: StepContext, client: Client, node: NodeName, author: string): Refusal | undefined {
  const status = turn.state.table.nodes[node];
  if (!status || !isNode(turn, node)) return noNode(node);
  if (memberNames(turn.dc.view).includes(node)) {
    return { code: "unsafe", message: `${node} is a member of the cluster right now: it is not off` };
  }
  markFenced(turn, node, status.incarnation);
  const record = {
    id: `manual.${turn.now.wall}.${node}`,
    target: node,
    action: "off" as const,
    origin: author,
    delegate: turn.self,
    device: "",
    state: "succeeded" as const,
    reason: `confirmed by ${author}`,
    progress: "",
    time: turn.now.wall,
  };
  changeStatus(turn, [{ kind: "fencing", record }], {
    kind: "answer",
    to: client,
    message: `${node} is taken to be off`,
  });
  abortTransition(turn, cause("confirmed-off", [node, author], `${author} confirms that ${node} is off`));
  return undefined;
}
