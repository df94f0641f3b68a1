/**
 * Replicates handover data: text that the agent of a running resource saves for the next node that runs the resource.
 * Every node keeps a copy, because the current node may fail without warning.
 *
 * Delivery is best effort. A copy may be stale or missing, and no action waits for it.
 *
 * The data can have megabytes, and shares one ordered stream with the messages of a failover. Unless the next holder is
 * about to need it, it is therefore sent in small parts, with pauses.
 */
import { memberNames } from "../../cluster/membership/view.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import type { PeerMessage } from "../../protocol/peer-messages.js";
import type { HandoverData, HandoverTransfer, StepContext } from "./state.js";
import { setExecutorState } from "./writer.js";

/** The characters that each peer gets between two pauses. */
const PART_LENGTH = 65_536;
/** A node thus sends at most 26 Mbit/s, whatever the size of the cluster. */
const PAUSE_PER_PEER_MS: Millis = 20;
/** A new view usually begins with a recovery, which goes first. */
const REPUBLISH_DELAY_MS: Millis = 1000;

/**
 * Publishes a resource's handover data to the other members. Urgent data is sent in this step, and so arrives before
 * the result of the operation that wrote it.
 */
export function publishHandoverData(context: StepContext, resource: ResourceId, text: string, isUrgent: boolean): void {
  const { own, outgoing } = context.state.executor.handoverData;
  update(context, { own: { ...own, [resource]: text } });
  if (isUrgent) {
    update(context, { outgoing: outgoing.filter((each) => each.resource !== resource) });
    context.send(peersOf(context), { kind: "handover-data", resource, text });
    return;
  }
  // A transfer that has begun is completed, and one that waits keeps its place. Data that changes often still arrives.
  const transfer = { resource, text, offset: 0 };
  const waiting = outgoing.findIndex((each) => each.resource === resource && each.offset === 0);
  update(context, { outgoing: waiting < 0 ? [...outgoing, transfer] : outgoing.with(waiting, transfer) });
}

/** Sends this node's data again after a view change, for the members that have just joined. */
export function republishHandoverData(context: StepContext): void {
  const { own } = context.state.executor.handoverData;
  const outgoing = Object.entries(own).map(([resource, text]) => ({ resource, text, offset: 0 }));
  if (outgoing.length > 0) update(context, { outgoing, nextPartAt: context.now.mono + REPUBLISH_DELAY_MS });
}

/** Returns the monotonic time at which `sendHandoverParts` has work, or Infinity. */
export function handoverDeadline({ outgoing, nextPartAt }: HandoverData): number {
  return outgoing.length > 0 ? nextPartAt : Number.POSITIVE_INFINITY;
}

export function sendHandoverParts(context: StepContext): void {
  const { handoverData } = context.state.executor;
  if (context.now.mono < handoverDeadline(handoverData)) return;
  const peers = peersOf(context);
  const outgoing: HandoverTransfer[] = [];
  let room = PART_LENGTH;
  for (const transfer of peers.length > 0 ? handoverData.outgoing : []) {
    if (hasLeft(context, transfer.resource)) continue;
    if (room <= 0) {
      outgoing.push(transfer);
      continue;
    }
    const { resource, text, offset } = transfer;
    const end = characterBoundary(text, offset + room);
    const hasMore = end < text.length;
    context.send(peers, { kind: "handover-data", resource, text: text.slice(offset, end), offset, hasMore });
    if (hasMore) outgoing.push({ ...transfer, offset: end });
    room -= end - offset;
  }
  update(context, { outgoing, nextPartAt: context.now.mono + PAUSE_PER_PEER_MS * peers.length });
}

/** Returns whether the resource no longer runs here. Its data could then replace the offer of its current holder. */
function hasLeft({ state: { executor } }: StepContext, resource: ResourceId): boolean {
  return Object.hasOwn(executor.definitions, resource) && !Object.hasOwn(executor.execution.active, resource);
}

/** Collects the parts of another node's data. The previous copy stays in use until all have arrived. */
export function receiveHandoverData(
  context: StepContext,
  from: NodeName,
  { resource, text: part, offset, hasMore }: Extract<PeerMessage, { kind: "handover-data" }>,
): void {
  if (offset === undefined) {
    storeHandoverData(context, resource, part);
    return;
  }
  const { incoming } = context.state.executor.handoverData;
  const partial = getOwn(incoming, from);
  const received = offset > 0 && partial?.resource === resource ? partial.text : "";
  if (received.length !== offset) return;
  const text = received + part;
  const { [from]: _replaced, ...others } = incoming;
  update(context, { incoming: hasMore ? { ...others, [from]: { resource, text } } : others });
  if (!hasMore) storeHandoverData(context, resource, text);
}

/**
 * Passes a peer's handover data to the host. The sender ran the resource last, so this node stops publishing its own
 * data.
 */
function storeHandoverData(context: StepContext, resource: ResourceId, text: string): void {
  const { own, outgoing } = context.state.executor.handoverData;
  const { [resource]: _superseded, ...remaining } = own;
  update(context, { own: remaining, outgoing: outgoing.filter((each) => each.resource !== resource) });
  context.emit({ kind: "handover-data", resource, text });
}

/** Returns the nearest place from `index` on where the text can be cut. Half a surrogate pair has no encoding in UTF-8. */
function characterBoundary(text: string, index: number): number {
  const splitsPair = (text.codePointAt(index - 1) ?? 0) > 0xffff;
  return Math.min(text.length, splitsPair ? index + 1 : index);
}

function peersOf(context: StepContext): NodeName[] {
  return memberNames(context.state.membership.view).filter((node) => node !== context.self);
}

function update(context: StepContext, change: Partial<HandoverData>): void {
  setExecutorState(context, { handoverData: { ...context.state.executor.handoverData, ...change } });
}
