/**
 * Records simulated results in a copy of a scheduler input, as the DC records real results in the status. The original
 * input is not modified. Each edit takes time proportional to one resource's history on one node.
 */

import type { AgentName, Values } from "../../cib/configuration.js";
import { isFailedOperation, isProbe } from "../../cib/operations/operation-result.js";
import { lockAttribute, lockAttributes } from "../../cib/shutdown-locks.js";
import {
  isLastFailureKey,
  lastFailureKey,
  NEW_NODE_STATUS,
  type NodeState,
  type NodeStatus,
  type OperationRecord,
  operationKey,
} from "../../cib/status.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import type { ExitCode } from "../../model/ocf.js";
import { getOwn } from "../../model/records.js";
import type { ClearAction } from "../scheduler/graph.js";
import { type ScheduleInput, withStatus } from "../scheduler/input.js";
import { nodeReports } from "../scheduler/node-reports.js";
import { resourceFailureAttributes } from "../transition/clear-history.js";
import { countFailure } from "../transition/fail-counts.js";

/** A completed operation of a resource agent. */
export interface SimulatedOperation
  extends Partial<Pick<OperationRecord, "digest" | "migrateSource" | "migrateTarget">> {
  readonly node: NodeName;
  readonly resource: ResourceId;
  readonly agent: AgentName;
  readonly operation: string;
  readonly interval: Millis;
  readonly rc: ExitCode;
  readonly expectedRc: ExitCode;
}

/** A record with its key in `NodeStatus.operations`. */
type Entry = readonly [key: string, record: OperationRecord];

interface EditedNode {
  status: NodeStatus;
  /** Takes the place of `status.operations`. */
  readonly histories: Map<ResourceId, Entry[]>;
}

export class StatusEditor {
  private readonly edited = new Map<NodeName, EditedNode>();
  /** One sequence for all nodes, so that call ids also order operations across nodes. */
  private lastCallId = 0;

  constructor(private readonly input: ScheduleInput) {
    for (const { operations } of Object.values(input.status.nodes))
      for (const { callId } of Object.values(operations)) this.lastCallId = Math.max(this.lastCallId, callId);
  }

  /** Returns the input with all edits so far. */
  result(): ScheduleInput {
    const nodes = { ...this.input.status.nodes };
    for (const [name, { status, histories }] of this.edited)
      nodes[name] = { ...status, operations: Object.fromEntries([...histories.values()].flat()) };
    return withStatus(this.input, { nodes });
  }

  /**
   * Sets the membership state of a node. A node that goes down loses its history and its transient attributes. Its
   * shutdown locks remain, except that fencing removes them in a live cluster.
   */
  setState(name: NodeName, state: Exclude<NodeState, "unseen">): void {
    const node = this.node(name);
    const { awaited: _, imported, ...status } = node.status;
    // The membership that a CIB file recorded no longer applies.
    const details = imported && { imported: { utilization: imported.utilization } };
    node.status = { ...status, state, ...details, ...(state === "member" && { wasQuorate: true }) };
    if (state !== "left" && state !== "fenced") return;
    const keepsLocks = state === "left" || this.input.status.imported;
    const { conditions: _conditions, ...kept } = node.status;
    node.status = { ...kept, attributes: keepsLocks ? lockAttributes(status.attributes) : {} };
    node.histories.clear();
  }

  /** Locks a resource to a node that shuts down. `since` is in seconds since the epoch; undefined removes the lock. */
  setShutdownLock(name: NodeName, resource: ResourceId, since: number | undefined): void {
    if (since === undefined) this.removeAttributes(name, [lockAttribute(resource)]);
    else this.setAttributes(name, { [lockAttribute(resource)]: String(since) });
  }

  setAttributes(name: NodeName, values: Values): void {
    const node = this.node(name);
    node.status = { ...node.status, attributes: { ...node.status.attributes, ...values } };
  }

  /** Adds the result to the history. A failure is also counted, and kept as the resource's last failure. */
  record({ node: name, digest = "", ...result }: SimulatedOperation): void {
    const { configuration, now } = this.input;
    const { histories, status } = this.node(name);
    const record: OperationRecord = {
      ...result,
      digest,
      callId: ++this.lastCallId,
      outcome: "complete",
      exitReason: "",
      lastRcChange: now,
      execMs: 0,
      queueMs: 0,
    };
    let entries = withRecord(histories.get(record.resource) ?? [], record);
    if (isFailedOperation(record) && !isProbe(record)) {
      entries = [...entries.filter(([key]) => !isLastFailureKey(key)), [lastFailureKey(record.resource), record]];
      this.setAttributes(name, countFailure(configuration, status.attributes, record, 0, now));
    }
    histories.set(record.resource, entries);
  }

  /** Removes the record of a recurring operation. */
  cancel(name: NodeName, resource: ResourceId, interval: Millis): void {
    this.removeRecords(name, resource, ([key, record]) => record.interval === interval && !isLastFailureKey(key));
  }

  clearHistory({ node: name, resource, scope }: ClearAction): void {
    this.removeAttributes(name, resourceFailureAttributes(this.node(name).status.attributes, resource));
    this.removeRecords(name, resource, ([key]) => scope !== "failures" || isLastFailureKey(key));
    if (scope !== "failures") this.setShutdownLock(name, resource, undefined);
  }

  private removeAttributes(name: NodeName, names: readonly string[]): void {
    const node = this.node(name);
    if (!names.some((each) => Object.hasOwn(node.status.attributes, each))) return;
    const kept = Object.entries(node.status.attributes).filter(([key]) => !names.includes(key));
    node.status = { ...node.status, attributes: Object.fromEntries(kept) };
  }

  private removeRecords(name: NodeName, resource: ResourceId, matches: (entry: Entry) => boolean): void {
    const { histories } = this.node(name);
    histories.set(resource, histories.get(resource)?.filter((entry) => !matches(entry)) ?? []);
  }

  /**
   * Returns the editable status of a node. It begins with the records that the scheduler reads, so that an edit cannot
   * revive obsolete ones.
   */
  private node(name: NodeName): EditedNode {
    let node = this.edited.get(name);
    if (!node) {
      const status = getOwn(this.input.status.nodes, name) ?? NEW_NODE_STATUS;
      node = { status, histories: new Map() };
      for (const { resource, operations } of nodeReports(this.input).get(name)?.histories ?? [])
        node.histories.set(
          resource,
          operations.map(({ id }) => [id, status.operations[id] as OperationRecord]),
        );
      this.edited.set(name, node);
    }
    return node;
  }
}

function withRecord(entries: readonly Entry[], record: OperationRecord): Entry[] {
  const { resource, operation, interval, digest } = record;
  const kept = entries.filter(([key, old]) => isLastFailureKey(key) || !supersedes(record, old));
  // After a reload, the resource runs as if it had been started with the new parameters.
  const isReloaded = operation.startsWith("reload") && record.rc === record.expectedRc;
  const updated = kept.map(([key, old]): Entry => [key, isReloaded && old.interval === 0 ? { ...old, digest } : old]);
  return [...updated, [operationKey(resource, operation, interval), record]];
}

/** Returns whether the older record must leave the history when the newer one enters it. */
function supersedes(record: OperationRecord, old: OperationRecord): boolean {
  const { operation, interval } = record;
  if (old.operation === operation && old.interval === interval) return true;
  if (interval > 0) return false;
  // A node runs a resource's operations one at a time, so a pending one has ended by now.
  if (old.outcome === "pending") return true;
  // A change of role ends the recurring monitors.
  if (old.interval > 0) return operation === "promote" || operation === "demote";
  const endsMigration = ["stop", "start", "migrate_from"].includes(operation) && record.rc === record.expectedRc;
  return old.operation === "migrate_to" && endsMigration;
}
