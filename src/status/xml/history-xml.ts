/** The XML elements for operation history, failed actions and fencing history. */

import { type FencingRecord, type OperationRecord, operationKey } from "../../core/cib/status.js";
import { describeExitCode } from "../../core/model/ocf.js";
import { element, type XmlElement } from "../../formats/xml/element.js";
import type { DisplayOptions } from "../display-options.js";
import { filterNodes } from "../filter.js";
import type { StatusModel } from "../model.js";
import {
  type FailedAction,
  failedActions,
  nodeHistory,
  OUTCOME_LABELS,
  operationName,
  type ResourceHistory,
} from "../resources/history.js";
import { formatDate, formatUtcTimestamp } from "../text/date.js";
import { fencingHistory } from "../text/fencing-lines.js";

export function historyXml(model: StatusModel, options: DisplayOptions): XmlElement {
  const nodes = filterNodes(model, options).filter(({ online }) => online);
  const histories = nodes.flatMap(({ name }) => {
    const resources = nodeHistory(name, model, options).filter(({ records }) => records.length > 0);
    return resources.length > 0 ? [element("node", { name }, resources.map(resourceHistoryXml))] : [];
  });
  return element("node_history", {}, histories);
}

function resourceHistoryXml({ instance, failures, records }: ResourceHistory): XmlElement {
  const { count, lastFailure } = failures;
  return element(
    "resource_history",
    {
      id: instance.historyId,
      orphan: instance.kind === "orphan",
      "migration-threshold": instance.resource.migrationThreshold,
      "fail-count": count > 0 ? count : undefined,
      "last-failure": lastFailure > 0 ? formatDate(lastFailure * 1000) : undefined,
    },
    records.map(operationXml),
  );
}

function operationXml(record: OperationRecord): XmlElement {
  return element("operation_history", {
    call: record.callId,
    task: operationName(record),
    rc: record.rc,
    rc_text: describeExitCode(record.rc),
    interval: record.interval > 0 ? `${record.interval}ms` : undefined,
    "last-rc-change": formatDate(record.lastRcChange),
    "exec-time": `${record.execMs}ms`,
    "queue-time": `${record.queueMs}ms`,
  });
}

export function failuresXml(model: StatusModel, options: DisplayOptions): XmlElement {
  return element("failures", {}, failedActions(model, options).map(failureXml));
}

function failureXml({ node, record }: FailedAction): XmlElement {
  return element("failure", {
    op_key: operationKey(record.resource, record.operation, record.interval),
    node,
    exitstatus: describeExitCode(record.rc),
    exitreason: record.exitReason,
    exitcode: record.rc,
    call: record.callId,
    status: OUTCOME_LABELS[record.outcome],
    "last-rc-change": formatUtcTimestamp(record.lastRcChange),
    queued: record.queueMs,
    exec: record.execMs,
    interval: record.interval,
    task: record.operation,
  });
}

/** Lists fencing actions, newest first. */
export function fencingXml(model: StatusModel, options: DisplayOptions): XmlElement {
  return element("fence_history", { status: 0 }, fencingHistory(model, options).map(fenceEventXml));
}

function fenceEventXml({ state, delegate, action, target, origin, time, reason }: FencingRecord): XmlElement {
  const atSignIndex = origin.lastIndexOf("@");
  return element("fence_event", {
    status: state === "succeeded" ? "success" : state,
    "extended-status": state === "pending" ? state : undefined,
    "exit-reason": reason || undefined,
    delegate: delegate || undefined,
    action,
    target,
    client: atSignIndex < 0 ? origin : origin.slice(0, atSignIndex),
    origin: origin.slice(atSignIndex + 1),
    completed: state === "pending" ? undefined : formatUtcTimestamp(time),
  });
}
