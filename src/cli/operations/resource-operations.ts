/**
 * Lists the operation history: `crm resource operations`, `crm_resource -O` and `crm_resource -o`. By default only
 * active resources are listed, from their last start onwards.
 */

import { formatAgent } from "../../core/cib/configuration.js";
import { ExecutionStatus } from "../../core/cib/status.js";
import { inputWithSecrets } from "../../core/client/scheduler-input.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { belongsTo } from "../../core/resources/scheduler/compile/policy.js";
import { nodeReports, type OperationHistory } from "../../core/resources/scheduler/node-reports.js";
import type { ObservedInstance, ObservedNode } from "../../core/resources/scheduler/observe/observation.js";
import { element, type XmlElement } from "../../formats/xml/element.js";
import { buildStatusModel } from "../../status/model.js";
import { formatDate } from "../../status/text/date.js";
import type { CommandOutput } from "../common/output.js";
import { requireNode, requireResource } from "./object-names.js";

export interface OperationQuery {
  readonly resource?: string | undefined;
  readonly node?: string | undefined;
  /** Whether to list the whole history. */
  readonly all: boolean;
}

export function listOperations(state: ClusterState, { resource, node, all }: OperationQuery): CommandOutput {
  const { observation } = buildStatusModel(state, Date.now()).view;
  const reports = nodeReports(inputWithSecrets(state, Date.now()));
  const resourceId = resource === undefined ? undefined : requireResource(state, resource);
  const nodeName = node === undefined ? undefined : requireNode(state, node);
  const instances = observation.instances.filter(
    (instance) => resourceId === undefined || belongsTo(instance, resourceId),
  );
  const operations = observation.nodes
    .filter(({ name }) => nodeName === undefined || name === nodeName)
    .flatMap((observedNode) => {
      const histories = reports.get(observedNode.name)?.histories ?? [];
      const records = new Map(histories.map((history) => [history.resource, history.operations]));
      return instances
        .filter((instance) => (instance.node ?? observedNode.index) === observedNode.index)
        .filter((instance) => all || instance.active.some((activity) => activity.node === observedNode.index))
        .flatMap((instance) => {
          const selected = selectOperations(records.get(instance.historyId) ?? [], all);
          return selected.map((operation) => describeOperation(instance, observedNode, operation));
        });
    });
  const children = operations.map(({ xml }) => xml);
  return { lines: operations.map(({ line }) => line), xml: [element("operations", {}, children)] };
}

function selectOperations(records: readonly OperationHistory[], wholeHistory: boolean): OperationHistory[] {
  const sorted = [...records].sort((a, b) => a.callId - b.callId);
  const lastStartIndex = sorted.findLastIndex(({ operation }) => operation === "start" || operation === "migrate_from");
  return wholeHistory ? sorted : sorted.slice(Math.max(lastStartIndex, 0));
}

function describeOperation(
  instance: ObservedInstance,
  node: ObservedNode,
  operation: OperationHistory,
): { line: string; xml: XmlElement } {
  const { historyId: rsc, resource, active } = instance;
  const { callId: call, rc, lastRcChange, execMs } = operation;
  const op = operation.imported?.xml.id ?? operation.id;
  const status = statusName(operation);
  const agent = formatAgent(resource.agent);
  const changed = lastRcChange === 0 ? undefined : formatDate(lastRcChange);
  const details = `node=${node.name}, call=${call}, rc=${rc}${changed ? `, last-rc-change='${changed}'` : ""}`;
  const attributes = { op, node: node.name, call, rc, status, rsc, agent };
  return {
    line: `${rsc}\t(${agent}):\t ${active[0]?.role ?? "Stopped"}: ${op} (${details}, exec=${execMs}ms): ${status}`,
    xml: element("operation", { ...attributes, "last-rc-change": changed, "exec-time": execMs }),
  };
}

function statusName({ status }: OperationHistory): string {
  if (status === ExecutionStatus.pending) return "pending";
  if (status === ExecutionStatus.done) return "complete";
  return status === ExecutionStatus.timedOut ? "Timed Out" : "Error";
}
