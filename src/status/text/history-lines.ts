/** The sections for operation history, fail counts, failed actions and the bans that failures cause. */

import { isDegraded } from "../../core/cib/operations/operation-result.js";
import type { OperationRecord } from "../../core/cib/status.js";
import { formatDuration } from "../../core/model/duration.js";
import { describeExitCode } from "../../core/model/ocf.js";
import type { DisplayOptions } from "../display-options.js";
import { filterNodes, isShown } from "../filter.js";
import type { BaseStatusModel, StatusModel } from "../model.js";
import {
  type FailedAction,
  type FailureBan,
  failedActions,
  failureBans,
  nodeHistory,
  OUTCOME_LABELS,
  operationName,
  type ResourceHistory,
} from "../resources/history.js";
import { formatDate } from "./date.js";
import { heading, item, type Line, nodeItem, styled } from "./lines.js";

/** Renders "Operations" if that section is enabled, or else "Migration Summary", which has only fail counts. */
export function historyLines(model: BaseStatusModel, options: DisplayOptions): Line[] {
  const showsOperations = options.sections.has("operations");
  if (!showsOperations && !options.sections.has("failcounts")) return [];
  const linesOn = (node: string) =>
    nodeHistory(node, model, options).flatMap((history) => resourceHistoryLines(history, options));
  const nodeItems = filterNodes(model, options).flatMap(({ name, online }) =>
    online ? nodeItem(name, linesOn(name)) : [],
  );
  return [heading(showsOperations ? "Operations:" : "Migration Summary:"), ...nodeItems];
}

function resourceHistoryLines({ instance, failures, records }: ResourceHistory, options: DisplayOptions): Line[] {
  const showsOperations = options.sections.has("operations");
  if (showsOperations ? records.length + failures.count === 0 : failures.count === 0) return [];
  const failCount = failures.count > 0 ? failCountText(failures) : "";
  const threshold = `${instance.historyId}: migration-threshold=${instance.resource.migrationThreshold}`;
  if (!showsOperations) return [item(2, `${threshold}${failCount}`)];
  return [
    item(2, `${threshold}${failCount}:`),
    ...records.map((record) => item(3, operationText(record, options.timing))),
  ];
}

function failCountText({ count, lastFailure }: ResourceHistory["failures"]): string {
  return ` fail-count=${count}${lastFailure > 0 ? ` last-failure='${formatDate(lastFailure * 1000)}'` : ""}`;
}

function operationText(record: OperationRecord, showsTiming: boolean): string {
  const interval = record.interval > 0 ? ` interval="${record.interval}ms"` : "";
  const details = showsTiming ? timingText(record) : "";
  const colon = interval || details ? ":" : "";
  return `(${record.callId}) ${operationName(record)}${colon}${interval}${details}`;
}

function timingText(record: OperationRecord): string {
  const times = `exec-time="${record.execMs}ms" queue-time="${record.queueMs}ms"`;
  return ` last-rc-change="${formatDate(record.lastRcChange)}" ${times} rc=${record.rc} (${describeExitCode(record.rc)})`;
}

export function failureItems(model: StatusModel, options: DisplayOptions): Line[] {
  const format = options.detail ? failureDetail : failureSentence;
  return failedActions(model, options).map((action) =>
    item(1, styled(format(action), isDegraded(action.record) ? "warning" : "bad")),
  );
}

function failureSentence({ node, record }: FailedAction): string {
  const interval = record.interval > 0 ? `${formatDuration(record.interval)}-interval ` : "";
  const prefix = `${record.resource} ${interval}${operationName(record)} on ${node}`;
  const times = `at ${formatDate(record.lastRcChange)} after ${formatDuration(record.execMs)}`;
  return `${prefix} ${describeResult(record)} ${times}`;
}

function describeResult(record: OperationRecord): string {
  const reason = record.exitReason;
  switch (record.outcome) {
    case "timed-out":
      return `could not be executed (Timed Out${reason ? `: ${reason}` : ""})`;
    case "not-run":
      return `could not be executed (${reason || describeExitCode(record.rc)})`;
    default:
      return `returned '${describeExitCode(record.rc)}'${reason ? ` (${reason})` : ""}`;
  }
}

function failureDetail({ node, record }: FailedAction): string {
  const key = `${record.resource}_${record.operation}_${record.interval}`;
  const prefix = `${key} on ${node} '${describeExitCode(record.rc)}' (${record.rc})`;
  const durations = `queued=${record.queueMs}ms, exec=${record.execMs}ms`;
  const result = `status='${OUTCOME_LABELS[record.outcome]}', exitreason='${record.exitReason}'`;
  return `${prefix}: call=${record.callId}, ${result}, last-rc-change='${formatDate(record.lastRcChange)}', ${durations}`;
}

export function failureBanItems(model: StatusModel, options: DisplayOptions): Line[] {
  const bans = failureBans(model).filter((ban) => isShown(ban, model, options));
  return bans.map((ban) => item(1, styled(failureBanText(ban), "bad")));
}

function failureBanText({ resource, node, reason, until, retryAt }: FailureBan): string {
  if (retryAt > 0) return `${resource} is banned on ${node} until the next retry at ${formatDate(retryAt)} (${reason})`;
  const expiry = until > 0 ? `${formatDate(until)} or cleanup` : "cleanup";
  return `${resource} is banned on ${node} until ${expiry} (${reason})`;
}
