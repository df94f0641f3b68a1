/**
 * Records simulated results in a copy of a scheduler input, as the DC records real results in the status. The original
 * input is not modified. Each edit takes time proportional to one resource's history on one node.
 */
import type { AgentName, Values } from "../cib/configuration.js";
import { isFailedOperation, isProbe } from "../cib/operation-result.js";
import { lastFailureKey, operationKey } from "../cib/status.js";
import type { Millis } from "../model/duration.js";
import type { NodeName, ResourceId } from "../model/names.js";
import type { ExitCode } from "../model/ocf.js";
import type { ClearAction } from "../scheduler/graph.js";
import {
  ExecutionStatus,
  type NodeStateInput,
  type OperationHistory,
  type ResourceHistory,
  type ScheduleInput,
} from "../scheduler/input.js";
import { resourceFailureAttributes } from "../transition/clear-history.js";
import { countFailure } from "../transition/fail-counts.js";

/** A completed operation of a resource agent. */
export interface SimulatedOperation extends Pick<OperationHistory, "digest" | "migrateSource" | "migrateTarget"> {
  readonly node: NodeName;
  readonly resource: ResourceId;
  readonly agent: AgentName;
  readonly operation: string;
  readonly interval: Millis;
  readonly rc: ExitCode;
  readonly expectedRc: ExitCode;
}

/** `down` is a node that stopped cleanly or was fenced; `lost` is one that disappeared. */
const MEMBERSHIP_FIELDS = {
  up: { inCluster: true, peerOnline: true, join: "member", expected: "member" },
  down: { inCluster: false, peerOnline: false, join: "down", expected: "down" },
  lost: { inCluster: false, peerOnline: false, join: "down", expected: "member" },
} as const;

export type SimulatedMembership = keyof typeof MEMBERSHIP_FIELDS;

interface EditedNode {
  state: Omit<NodeStateInput, "histories">;
  readonly histories: Map<ResourceId, ResourceHistory>;
}

export class StatusEditor {
  private readonly nodes = new Map<NodeName, EditedNode>();
  /** One sequence for all nodes, so that call ids also order operations across nodes. */
  private lastCallId = 0;

  constructor(private readonly input: ScheduleInput) {
    for (const { histories, ...state } of input.states) {
      this.nodes.set(state.name, { state, histories: new Map(histories.map((each) => [each.resource, each])) });
      for (const { operations } of histories) {
        for (const { callId } of operations) this.lastCallId = Math.max(this.lastCallId, callId);
      }
    }
  }

  /** The input with all edits so far. */
  result(): ScheduleInput {
    const states = [...this.nodes.values()].map((node) => ({ ...node.state, histories: [...node.histories.values()] }));
    return { ...this.input, states };
  }

  /** A node that goes down loses its history and its transient attributes, but keeps its shutdown locks. */
  setMembership(name: NodeName, membership: SimulatedMembership): void {
    const node = this.node(name);
    node.state = { ...node.state, ...MEMBERSHIP_FIELDS[membership], awaited: false };
    if (membership !== "down") return;
    node.state = { ...node.state, attributes: {} };
    for (const [resource, history] of node.histories) {
      if (history.shutdownLock) node.histories.set(resource, { ...history, operations: [] });
      else node.histories.delete(resource);
    }
  }

  /** `since` is in seconds since the epoch; undefined removes the lock. Does nothing if there is no history. */
  setShutdownLock(name: NodeName, resource: ResourceId, since: number | undefined): void {
    const { histories } = this.node(name);
    const history = histories.get(resource);
    if (!history || history.shutdownLock === since) return;
    const { shutdownLock: _previous, ...unlocked } = history;
    histories.set(resource, since === undefined ? unlocked : { ...unlocked, shutdownLock: since });
  }

  setAttributes(name: NodeName, values: Values): void {
    const node = this.node(name);
    node.state = { ...node.state, attributes: { ...node.state.attributes, ...values } };
  }

  /** Adds the result to the history. A failure is also counted, and kept as the resource's last failure. */
  record({ node: name, resource, agent, ...result }: SimulatedOperation): void {
    const { configuration, now } = this.input;
    const { histories, state } = this.node(name);
    const key = operationKey(resource, result.operation, result.interval);
    const record: OperationHistory = {
      ...result,
      id: key,
      key,
      callId: ++this.lastCallId,
      status: ExecutionStatus.done,
      exitReason: "",
      lastRcChange: Math.floor(now / 1000),
    };
    const history = histories.get(resource);
    let operations = withRecord(history?.operations ?? [], record);
    if (isFailedOperation({ ...result, outcome: "complete" }) && !isProbe(record)) {
      operations = [...operations.filter((old) => !isLastFailure(old)), { ...record, id: lastFailureKey(resource) }];
      this.setAttributes(name, countFailure(configuration, state.attributes, { ...result, resource }, 0, now));
    }
    histories.set(resource, { ...history, resource, agent, operations });
  }

  /** Removes the record of a recurring operation. */
  cancel(name: NodeName, resource: ResourceId, interval: Millis): void {
    this.removeRecords(name, resource, (record) => record.interval === interval && !isLastFailure(record));
  }

  clearHistory({ node: name, resource, scope }: ClearAction): void {
    const node = this.node(name);
    const failureAttributeNames = resourceFailureAttributes(node.state.attributes, resource);
    const attributes = Object.entries(node.state.attributes).filter(([key]) => !failureAttributeNames.includes(key));
    node.state = { ...node.state, attributes: Object.fromEntries(attributes) };
    if (scope === "failures") this.removeRecords(name, resource, isLastFailure);
    else node.histories.delete(resource);
  }

  private removeRecords(name: NodeName, resource: ResourceId, matches: (record: OperationHistory) => boolean): void {
    const { histories } = this.node(name);
    const history = histories.get(resource);
    if (history) histories.set(resource, { ...history, operations: history.operations.filter((old) => !matches(old)) });
  }

  private node(name: NodeName): EditedNode {
    let node = this.nodes.get(name);
    if (!node) {
      const id = this.input.nodes.find((each) => each.name === name)?.id ?? name;
      node = { state: { name, id, attributes: {} }, histories: new Map() };
      this.nodes.set(name, node);
    }
    return node;
  }
}

function withRecord(operations: readonly OperationHistory[], record: OperationHistory): readonly OperationHistory[] {
  const kept = operations.filter((old) => isLastFailure(old) || !supersedes(record, old));
  if (!record.operation.startsWith("reload") || record.rc !== record.expectedRc) return [...kept, record];
  // After a reload, the resource runs as if it had been started with the new parameters.
  return [...kept.map((old) => (old.interval === 0 ? { ...old, digest: record.digest } : old)), record];
}

/** Whether the older record must leave the history when the newer one enters it. */
function supersedes(record: OperationHistory, old: OperationHistory): boolean {
  const { operation, interval } = record;
  if (old.operation === operation && old.interval === interval) return true;
  if (interval > 0) return false;
  // A node runs a resource's operations one at a time, so a pending one has ended by now.
  if (old.status === ExecutionStatus.pending) return true;
  // A change of role ends the recurring monitors.
  if (old.interval > 0) return operation === "promote" || operation === "demote";
  const endsMigration = ["stop", "start", "migrate_from"].includes(operation) && record.rc === record.expectedRc;
  return old.operation === "migrate_to" && endsMigration;
}

function isLastFailure({ id }: OperationHistory): boolean {
  return id.endsWith("_last_failure_0");
}
