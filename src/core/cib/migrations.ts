/**
 * What a node was sending away when it forgot everything: it was shot, or its daemon has started anew.
 *
 * In: its last known operations.   Out: what the targets of its migrations are to look at again: the resource may have arrived there,
 * although nobody ever asked that node to take it in.
 * Nothing is looked at again where the target has had to do with the resource since.
 */
import { type NodeName, type ResourceId, sortedNames } from "../model/names.js";
import { OcfRc } from "../model/ocf.js";
import { type NodeStatus, type OperationRecord, operationKey } from "./status.js";
import { forgettingChanges, type StatusChange } from "./status-changes.js";

/** A resource that this daemon was sending to the node, which has had nothing to do with it since. */
export interface SentHere {
  readonly node: NodeName;
  readonly incarnation: number;
  /** Keys of the operations of the node itself that are about it, from before. */
  readonly operations: readonly string[];
}

export interface UnconfirmedMigration {
  readonly node: NodeName;
  /** Keys of its operations that say nothing any more. */
  readonly operations: readonly string[];
}

type Nodes = Readonly<Record<NodeName, NodeStatus>>;

function arrivalsInDoubt(nodes: Nodes, forgotten: NodeStatus): readonly UnconfirmedMigration[] {
  return Object.values(forgotten.operations).flatMap((sent) => {
    const target = sent.operation === "migrate_to" ? sent.migrateTarget : undefined;
    const known = target === undefined ? undefined : nodes[target];
    if (target === undefined || !known) return [];
    const operations = keysOf(known, sent.resource);
    const hasActed = (key: string) => isSince(sent, known.operations[key] as OperationRecord);
    return operations.length === 0 || operations.some(hasActed) ? [] : [{ node: target, operations }];
  });
}

/** The same of a sender that nobody will hear any more of it: what was found at the target meanwhile may have been before it arrived. */
export function arrivalsFrom(nodes: Nodes, sender: NodeStatus): readonly UnconfirmedMigration[] {
  return [
    ...arrivalsInDoubt(nodes, sender),
    ...Object.values(sender.operations).flatMap((sent) => arrivedLate(nodes, sent)),
  ];
}

/** That node has been told to stop the resource, which may have arrived while it did. */
export function arrivedDuringStop(
  nodes: Nodes,
  target: NodeName,
  resource: ResourceId,
): readonly UnconfirmedMigration[] {
  const key = operationKey(resource, "migrate_to", 0);
  const sent = Object.values(nodes).flatMap(({ operations }) => operations[key] ?? []);
  return sent
    .filter(({ migrateTarget, outcome }) => migrateTarget === target && outcome !== "pending")
    .flatMap((each) => arrivedLate(nodes, each));
}

/**
 * What was sent away and had arrived, or was lost, before this view. Who sent it may have had to do with it since: it stopped what it still had, while nobody
 * could ask where the rest went; the scheduler goes by its last word, which says nothing of that. And that nothing was found at the target may have been before it
 * arrived: who was told to look again there may not have heard that.
 */
export function arrivalsBefore(nodes: Nodes): readonly UnconfirmedMigration[] {
  return Object.values(nodes).flatMap((sender) => {
    const all = Object.entries(sender.operations);
    // Of tens of thousands of records few are of migrations, and a new view waits for this.
    const sent = all.filter(([, each]) => each.operation === "migrate_to");
    const isOvertaken = ([, { resource, callId }]: (typeof sent)[number]) =>
      all.some(([, other]) => other.resource === resource && other.callId > callId);
    const overtaken = Object.fromEntries(sent.filter(isOvertaken));
    // What others are still sending will be heard of only when they are back.
    const isOutOfSight = sender.state !== "member";
    const over = sent.filter(
      ([key, { outcome }]) => isOutOfSight || outcome !== "pending" || Object.hasOwn(overtaken, key),
    );
    const inDoubt = arrivalsInDoubt(nodes, { ...sender, operations: overtaken });
    return [...inDoubt, ...over.flatMap(([, each]) => arrivedLate(nodes, each))];
  });
}

/** What may run on a node that is about to leave, although nobody has found it there. */
export function arrivalsAt(nodes: Nodes, target: NodeName): readonly UnconfirmedMigration[] {
  return Object.values(nodes).flatMap((sender) => arrivalsInDoubt(nodes, sender).filter(({ node }) => node === target));
}

/**
 * What other nodes were sending to this one, as far as it knows; that nothing was found here since may have been before it arrived. `nodes`: with its own
 * operations at first hand.
 */
export function sentTo(self: NodeName, nodes: Nodes): readonly SentHere[] {
  return Object.entries(nodes).flatMap(([node, sender]) =>
    arrivalsFrom(nodes, sender)
      .filter((arrival) => arrival.node === self)
      .map(({ operations }) => ({ node, incarnation: sender.incarnation, operations })),
  );
}

/**
 * Of a node that was shot, or took leave, nobody keeps what it did; and one that was about to leave when the network tore has forgotten it, too. If that
 * happened out of sight of whom something was sent to, only he still knows that it was.
 */
export function untoldArrivals(
  nodes: Nodes,
  target: NodeName,
  sent: readonly SentHere[],
): readonly UnconfirmedMigration[] {
  const isForgotten = ({ node, incarnation, operations }: SentHere) => {
    const sender = nodes[node];
    if (sender?.incarnation !== incarnation || sender.state === "fenced" || sender.state === "left") return true;
    const resources = operations.map((key) => nodes[target]?.operations[key]?.resource);
    return !Object.values(sender.operations).some(({ operation, resource, migrateTarget }) => {
      return operation === "migrate_to" && migrateTarget === target && resources.includes(resource);
    });
  };
  return sent.filter(isForgotten).map(({ operations }) => ({ node: target, operations }));
}

/**
 * A migration has ended that an earlier view ordered, or out of sight. Its target may have been looked at meanwhile, and have said that nothing runs there, or have been told to
 * stop it without having looked: that was before it arrived.
 */
function arrivedLate(nodes: Nodes, sent: OperationRecord): readonly UnconfirmedMigration[] {
  return arrivedAfter(nodes, sent, ({ operation, outcome, rc }) => {
    return operation === "stop" || (operation === "monitor" && (outcome === "pending" || rc === OcfRc.notRunning));
  });
}

/** It has ended just now: what was stopped there meanwhile had not arrived either. */
export function arrivesNow(nodes: Nodes, sent: OperationRecord): readonly UnconfirmedMigration[] {
  return arrivedAfter(nodes, sent, ({ operation }) => operation === "monitor" || operation === "stop");
}

/** `isIdle`: an operation that says nothing of what came later. */
function arrivedAfter(
  nodes: Nodes,
  { operation, migrateTarget: target, resource, callId }: OperationRecord,
  isIdle: (operation: OperationRecord) => boolean,
): readonly UnconfirmedMigration[] {
  const known = operation === "migrate_to" && target !== undefined ? nodes[target] : undefined;
  if (target === undefined || !known) return [];
  const operations = keysOf(known, resource);
  const newer = operations.flatMap((key) => known.operations[key] ?? []).filter((each) => each.callId > callId);
  return newer.length > 0 && newer.every(isIdle) ? [{ node: target, operations }] : [];
}

/** What is being sent there and was not found there yet, as far as is known here; also by nodes that are out of sight, and not fenced yet. */
export function underWayTo(nodes: Nodes, target: NodeName): readonly ResourceId[] {
  const own = Object.values(nodes[target]?.operations ?? {});
  const wasFound = ({ resource, callId }: OperationRecord) =>
    own.some((each) => {
      return each.resource === resource && each.callId > callId && each.operation === "monitor" && each.rc === OcfRc.ok;
    });
  return Object.values(nodes).flatMap(({ operations }) =>
    Object.values(operations)
      .filter((each) => each.operation === "migrate_to" && each.migrateTarget === target && each.outcome === "pending")
      .filter((sent) => !wasFound(sent))
      .map(({ resource }) => resource),
  );
}

/** Something was sent to the node, which has not had to do with it since: it may run there, although nobody asked the node to take it in. */
export function mayHaveArrived(nodes: Nodes, target: NodeName): boolean {
  const own = Object.values(nodes[target]?.operations ?? {});
  const sent = Object.values(nodes).flatMap(({ operations }) =>
    Object.values(operations).filter(
      ({ operation, migrateTarget }) => operation === "migrate_to" && migrateTarget === target,
    ),
  );
  return sent.some((each) => !own.some((other) => other.resource === each.resource && isSince(each, other)));
}

/** What was only ordered may never have been heard. */
function isSince(sent: OperationRecord, { callId, outcome }: OperationRecord): boolean {
  return callId > sent.callId && outcome !== "pending";
}

/** Of its operations of that resource, without what it is to do or does just now. */
function keysOf({ operations }: NodeStatus, resource: ResourceId): readonly string[] {
  const isPastOf = (each: OperationRecord | undefined) =>
    each?.resource === resource && (each.outcome !== "pending" || each.operation === "monitor");
  return sortedNames(Object.keys(operations).filter((key) => isPastOf(operations[key])));
}

export function lookAgain({ node, operations }: UnconfirmedMigration): readonly StatusChange[] {
  return forgettingChanges(node, { attributes: [], operations });
}
