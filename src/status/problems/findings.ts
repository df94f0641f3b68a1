/** Lists the problems of primitives, in the words of their programs. Each finding is stated once, with all its nodes. */

import { findCheck } from "../../core/cib/health/checks.js";
import { WHOLE_NODE } from "../../core/cib/health/readiness.js";
import { isDegraded } from "../../core/cib/operations/operation-result.js";
import { whyCommand } from "../../core/cib/setups/resource-names.js";
import type { OperationRecord } from "../../core/cib/status.js";
import { at } from "../../core/model/collections.js";
import { type NodeName, primitiveId, type ResourceId } from "../../core/model/names.js";
import { describeExitCode } from "../../core/model/ocf.js";
import { memoize } from "../../core/model/records.js";
import { instanceViews } from "../../core/scheduler/current.js";
import { backendCommand } from "../../core/services/backend-command.js";
import { FAULT_TEXTS, subjectOf, textOf } from "../../core/services/fault-texts.js";
import type { ClusterFault } from "../../core/services/faults.js";
import { DEFAULT_DISPLAY } from "../display-options.js";
import { backendServers, serverName } from "../health/backends.js";
import { describeResult } from "../health/checks.js";
import { clusterFaults } from "../health/faults.js";
import type { StatusModel } from "../model.js";
import { failedActions } from "../resources/history.js";
import { describeWithheldRetry } from "./withheld-retries.js";

export interface Finding {
  readonly kind: "failure" | "warning" | "check" | "address-probe" | "provider" | "server" | "not-ready" | "pending";
  readonly resource: ResourceId;
  readonly nodes: readonly NodeName[];
  /** For example `db failed to start on lb1, lb2: no such file`. */
  readonly text: string;
  /** When it last happened or began, in milliseconds since 1970, if that is known. */
  readonly time: number | undefined;
  /** The fault of its first node. Undefined for an operation, or a server that was disabled. */
  readonly fault?: ClusterFault;
}

interface Report extends Pick<Finding, "kind" | "resource" | "fault"> {
  readonly node: NodeName;
  /** The parts of the text before and after the nodes. */
  readonly statement: string;
  readonly reason: string;
  readonly time?: number;
}

/** The differences of standbys are listed with their comparisons instead. */
type ReportedFault = Exclude<ClusterFault, { readonly kind: "difference" }>;

const FINDING_KINDS: Readonly<Record<ReportedFault["kind"], Finding["kind"]>> = {
  check: "check",
  "several-primaries": "check",
  "address-probe": "address-probe",
  "empty-backend": "server",
  "backup-only": "server",
  "server-down": "server",
  readiness: "not-ready",
  "slow-holder": "not-ready",
  undelivered: "provider",
  "no-provider": "provider",
  contested: "provider",
};

/**
 * Returns the failures, faults and other findings that concern `ids`, optionally on one node only. `ids` are
 * primitives, including checks. The problems of a node as a whole concern all of them.
 */
export function listFindings(model: StatusModel, ids: readonly ResourceId[], onlyOn?: NodeName): Finding[] {
  const operations = operationReports(model);
  const isNew = ({ node, reason }: Report) => !operations.some((each) => each.node === node && each.reason === reason);
  const faults = clusterFaults(model.view).flatMap((fault) =>
    fault.kind === "difference" ? [] : faultReport(model, fault),
  );
  const reports = [
    ...operations,
    ...faults.filter(({ kind }) => kind !== "not-ready"),
    ...disabledServerReports(model),
    ...faults.filter((report) => report.kind === "not-ready" && isNew(report)),
    ...pendingReports(model),
  ].filter(({ node }) => !onlyOn || node === onlyOn);
  return merge(reports.filter(({ resource }) => resource === WHOLE_NODE || ids.includes(resource)));
}

/**
 * Returns the newest failure of these instances with the program's own error, and the next step. Undefined if none has
 * failed.
 */
export function failureAdvice(model: StatusModel, instances: readonly ResourceId[]): string | undefined {
  const ids = instances.map(primitiveId);
  const failure = listFailures(model).find(({ resource }) => ids.includes(resource));
  if (!failure) return undefined;
  const nextStep =
    describeWithheldRetry(model, failure.resource) ??
    `run \`${whyCommand(model.view.input.configuration, failure.resource)}\``;
  return `${failure.text}; ${nextStep}`;
}

const listFailures = memoize((model: StatusModel) =>
  merge(operationReports(model).filter(({ kind }) => kind === "failure")),
);

/** Reduces a program's message to what is the same on all nodes, by removing its times and pids. */
export function withoutTimesAndPids(text: string): string {
  return text.replace(/\d\d:\d\d:\d\d[.,\d]*|[[(]\d+[\])]|pid \d+|\d+#\d+/g, "");
}

function merge(reports: readonly Report[]): Finding[] {
  const groups = Map.groupBy(
    reports,
    ({ resource, statement, reason }) => `${resource} ${statement} ${withoutTimesAndPids(reason)}`,
  );
  return [...groups.values()].map((group) => {
    const { kind, resource, statement, reason, time, fault } = at(group, 0);
    const nodes = [...new Set(group.map(({ node }) => node))].sort();
    return {
      kind,
      resource,
      nodes,
      time,
      fault,
      // That statement names the nodes itself.
      text: fault?.kind === "undelivered" ? statement : `${statement} on ${nodes.join(", ")}${reason && `: ${reason}`}`,
    };
  });
}

function operationReports(model: StatusModel): Report[] {
  return failedActions(model, DEFAULT_DISPLAY)
    .sort((a, b) => b.record.lastRcChange - a.record.lastRcChange)
    .map(({ node, record }) => ({
      kind: isDegraded(record) ? "warning" : "failure",
      resource: primitiveId(record.resource),
      node,
      statement: `${record.resource} ${describeOutcome(record)}`,
      reason: record.exitReason || (record.outcome === "timed-out" ? "timed out" : describeExitCode(record.rc)),
      time: record.lastRcChange,
    }));
}

function describeOutcome(record: OperationRecord): string {
  if (isDegraded(record)) return "is degraded";
  return record.operation === "monitor" ? "failed" : `failed to ${record.operation.replace(/[_-].*/, "")}`;
}

function faultReport({ view }: StatusModel, fault: ReportedFault): Report {
  const { configuration } = view.input;
  const { resource, node } = fault;
  const kind = FINDING_KINDS[fault.kind];
  const subject =
    kind === "check" ? `${resource} (${findCheck(configuration, resource)?.description})` : subjectOf(fault);
  const time = kind === "not-ready" ? undefined : fault.since;
  const report = { kind, resource, node, time, fault, statement: textOf(fault).statement(subject, "", fault) };
  if (fault.kind === "slow-holder") return { ...report, reason: FAULT_TEXTS[fault.kind].cure("") };
  return { ...report, reason: "reason" in fault && !("backend" in fault) ? describeResult(fault) : "" };
}

function disabledServerReports(model: StatusModel): Report[] {
  return backendServers(model).flatMap((server) =>
    server.reports.flatMap(({ node, state }): Report | [] => {
      if (state === "ready") return [];
      const name = serverName(server);
      const statement = `server ${name} is ${state === "drain" ? "drained" : "disabled"}`;
      const reason = server.override.state
        ? `to end that, run \`${backendCommand("enable", [name])}\``
        : "that was set in the proxy itself";
      return { kind: "server", resource: server.resource, node, statement, reason };
    }),
  );
}

function pendingReports({ view }: StatusModel): Report[] {
  return view.resources.flatMap(instanceViews).flatMap(({ historyId, on }) =>
    on
      .filter(({ pending }) => pending === "Starting" || pending === "Stopping")
      .map(({ node, pending, failed }) => {
        const isRecovery = failed && pending === "Stopping";
        const progress = isRecovery ? "being stopped after its failure" : `still ${pending?.toLowerCase()}`;
        const statement = `${historyId} is ${progress}`;
        return { kind: "pending", resource: primitiveId(historyId), node, statement, reason: "" } as const;
      }),
  );
}
