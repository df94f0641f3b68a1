/**
 * Renders the status as JSON, as described by schema.ts. Times are ISO 8601 in UTC. The commands and the HTTP API
 * all publish this one document.
 *
 * `format` must change with every incompatible change. Adding a field is compatible.
 */

import { formatAgent } from "../../core/cib/configuration.js";
import { quorumValues } from "../../core/cib/options/quorum-options.js";
import { formatVersion } from "../../core/cib/revisions/revision.js";
import { isLastFailureKey, type OperationRecord, pendingRequests } from "../../core/cib/status.js";
import { countedMembership } from "../../core/client/missing-votes.js";
import { memberNames } from "../../core/cluster/membership/view.js";
import { votersOf } from "../../core/cluster/quorum/quorum.js";
import type { NodeLoss } from "../../core/health/forecast/node-loss.js";
import { listReasons, listSubjects } from "../../core/health/forecast/standbys.js";
import { sortedKeys, sortedNames } from "../../core/model/names.js";
import { describeExitCode } from "../../core/model/ocf.js";
import { formatViewId } from "../../core/model/view-id.js";
import type { ClusterState, WitnessStatus } from "../../core/protocol/client-api.js";
import { visibleFencingHistory } from "../../core/resources/fencing/summary.js";
import type { GroupView, InstanceView, NodeView, ResourceView } from "../../core/resources/scheduler/current.js";
import { rootId } from "../../core/resources/scheduler/resolve/settings.js";
import { clusterName } from "../cluster/cluster-name.js";
import { voteCounts } from "../cluster/membership.js";
import { nodeAttributes } from "../cluster/nodes.js";
import { type TicketView, ticketViews } from "../cluster/tickets.js";
import { DEFAULT_DISPLAY } from "../display-options.js";
import { type Assessment, assessmentOf, assessmentWithoutScheduler } from "../health/assessment.js";
import { checkRows } from "../health/checks.js";
import { listFaults } from "../health/faults.js";
import type { StatusModel } from "../model.js";
import { backendRows, serverRows } from "../overview/backend-rows.js";
import { addressesHeldBy } from "../overview/node-rows.js";
import { resourceRows } from "../overview/resource-rows.js";
import { buildVerdict, stopExplainer } from "../overview/verdict.js";
import { findProblems } from "../problems/group.js";
import type { Explainer } from "../problems/problem.js";
import { checkHealth } from "../problems/summary.js";
import { activeCliConstraints, negativeConstraints } from "../resources/constraints.js";
import { describeRolloutStep, fileProblems, fileRows } from "../resources/files.js";
import { type FailureBan, failedActions, failureBans } from "../resources/history.js";
import type { GroupJson, InstanceJson, StatusJson } from "./schema.js";

/** Runs the scheduler, to simulate the losses of nodes and to explain stopped resources. */
export function statusJson(model: StatusModel): StatusJson {
  return buildStatus(model, assessmentOf(model), stopExplainer(model));
}

/**
 * Returns the JSON status without running the scheduler. The losses that need a simulation are `unknown`, and the
 * advice is general.
 */
export function statusJsonWithoutScheduler(model: StatusModel): StatusJson {
  return buildStatus(model, assessmentWithoutScheduler(model), undefined);
}

function lossJson(loss: NodeLoss): StatusJson["services"][number]["losses"][number] {
  if (loss.outcome !== "impaired") return loss;
  const { lacking, ...rest } = loss;
  return { ...rest, lacks: listSubjects(lacking), reason: listReasons(lacking) };
}

function buildStatus(model: StatusModel, services: Assessment, explain: Explainer | undefined): StatusJson {
  const { state, view } = model;
  const rows = resourceRows(model, services);
  const tickets = ticketViews(state);
  return {
    format: "quorate-status/1",
    time: isoTime(model.now),
    health: checkHealth(model, services),
    verdict: buildVerdict(model, rows, services, findProblems(model, services, explain)),
    summary: summaryJson(model),
    quorum: quorumJson(state),
    nodes: view.nodes.map((node) => nodeJson(node, addressesHeldBy(node.name, rows), model)),
    witness: state.witness ? witnessJson(state.witness) : null,
    ...(state.etcd
      ? { etcd: { endpoints: state.membership.etcd?.endpoints ?? [], problems: state.etcd.problems } }
      : {}),
    ...(state.faults ? { faults: state.faults.map(({ node, message }) => ({ node, message })) } : {}),
    ...(state.mismatches ? { mismatches: state.mismatches } : {}),
    stalls: state.stalls.map((stall) => ({ ...stall, time: isoTime(stall.time) })),
    links: state.links.map((link) => ({ ...link, since: isoTime(link.since) })),
    resources: view.resources.map(resourceJson),
    requests: pendingRequests(state.status),
    cliConstraints: activeCliConstraints(model),
    bans: negativeConstraints(model),
    failureBans: failureBans(model).map(failureBanJson),
    services: services.map(({ faults: _, parts, ...service }) => ({
      ...service,
      losses: service.losses.map(lossJson),
      resources: parts.map(({ id }) => id),
    })),
    checks: checkRows(model).map((check) => ({ ...check, since: isoTime(check.since) })),
    backends: backendRows(model),
    servers: serverRows(model),
    readiness: readinessJson(model),
    ...(state.revision.files ? { files: filesJson(model) } : {}),
    ...(tickets.length > 0 ? { tickets: tickets.map(ticketJson) } : {}),
    failures: failedActions(model, DEFAULT_DISPLAY).map(({ node, record }) => ({ node, ...recordJson(record) })),
    fencing: visibleFencingHistory(state.status).map((record) => ({ ...record, time: isoTime(record.time) })),
  };
}

function summaryJson({ state, view }: StatusModel) {
  const { revision } = state;
  return {
    stack: "quorate",
    cluster: clusterName(state),
    version: state.version,
    reportedBy: state.self,
    dc: state.dc ?? null,
    quorate: state.quorate,
    quorum: state.quorumNote,
    view: state.view ? { id: formatViewId(state.view.id), members: memberNames(state.view) } : null,
    revision: {
      version: formatVersion(revision.version),
      time: revision.time > 0 ? isoTime(revision.time) : null,
      author: revision.author,
      comment: revision.comment,
    },
    fencing: view.settings.options["stonith-enabled"],
    maintenance: view.settings.options["maintenance-mode"],
    activity: state.activity,
  };
}

/** Returns the quorum part of the JSON status. `reconfiguring` is true during a change of nodes or votes. */
function quorumJson(state: ClusterState) {
  const { membership, revision, quorate, quorumNote: note } = state;
  const options = quorumValues(membership.quorum);
  const voters = sortedNames(votersOf(countedMembership(state)));
  const { votes, expected, requiredVotes: needed } = voteCounts(state);
  return {
    quorate,
    note,
    votes,
    expected,
    needed,
    options,
    voters,
    reconfiguring: revision.previousMembership !== undefined,
  };
}

function readinessJson({ view }: StatusModel) {
  return listFaults(view, "readiness").map(({ state, since = 0, reason, node, resource }) => {
    const service = rootId(view.settings, resource);
    return { state, since: isoTime(since), reason, node, resource, service };
  });
}

function filesJson({ state, now }: StatusModel) {
  const rollout = state.revision.files?.rollout;
  return {
    managed: fileRows(state).map(({ mode, time, expires, ...row }) => ({
      ...row,
      mode: mode.toString(8).padStart(3, "0"),
      time: isoTime(time),
      expires: expires === undefined ? null : isoTime(expires),
    })),
    problems: fileProblems(state, now),
    rollout: rollout
      ? { paths: rollout.files.map(({ path }) => path), step: describeRolloutStep(state, rollout.id) }
      : null,
  };
}

function ticketJson({ name, granted, standby, lastGranted, attributes, arbitration }: TicketView) {
  return {
    name,
    granted,
    standby,
    lastGranted: lastGranted === undefined ? null : isoTime(lastGranted * 1000),
    attributes,
    arbitration: arbitration
      ? { ...arbitration, until: arbitration.until === undefined ? null : isoTime(arbitration.until) }
      : null,
  };
}

function witnessJson({ grantedVotes: votes, maxVotes, reason, ...witness }: WitnessStatus) {
  return { ...witness, votes, maxVotes, reason };
}

function failureBanJson({ resource, node, reason, until, retryAt }: FailureBan) {
  return {
    resource,
    node,
    reason,
    until: until > 0 ? isoTime(until) : null,
    ...(retryAt > 0 && { retryAt: isoTime(retryAt) }),
  };
}

function nodeJson(node: NodeView, holds: readonly string[], model: StatusModel) {
  const { state } = model;
  const attributes = nodeAttributes(node.name, model);
  const operations = state.status.nodes[node.name]?.operations ?? {};
  return {
    name: node.name,
    id: state.membership.nodes[node.name]?.id ?? null,
    votes: state.membership.nodes[node.name]?.votes ?? 0,
    statusText: node.statusText,
    state: node.state,
    online: node.online,
    pending: node.pending,
    unclean: node.unclean ?? null,
    restartGrace: node.awaited ? { since: isoTime(node.awaited.since), until: isoTime(node.awaited.until) } : null,
    watchdogMs: state.status.nodes[node.name]?.watchdogMs ?? null,
    standby: node.standby,
    maintenance: node.maintenance,
    shutdown: node.shutdown,
    holds,
    attributes,
    operations: sortedKeys(operations).flatMap((key) => {
      const record = operations[key];
      return record && !isLastFailureKey(key) ? [recordJson(record)] : [];
    }),
  };
}

function recordJson(record: OperationRecord) {
  const { resource, operation, interval, callId, outcome, rc, exitReason, lastRcChange, execMs, queueMs } = record;
  return {
    resource,
    operation,
    interval,
    callId,
    outcome,
    rc,
    rcText: describeExitCode(rc),
    exitReason,
    lastRcChange: lastRcChange > 0 ? isoTime(lastRcChange) : null,
    execMs,
    queueMs,
  };
}

function resourceJson(resource: ResourceView): StatusJson["resources"][number] {
  if (resource.kind !== "clone") return replicaJson(resource);
  const { replicas, managed, disabled, ...clone } = resource;
  return { ...clone, instances: replicas.map(replicaJson), managed, disabled };
}

function replicaJson(replica: InstanceView | GroupView): InstanceJson | GroupJson {
  return replica.kind === "group" ? { ...replica, members: replica.members.map(instanceJson) } : instanceJson(replica);
}

function instanceJson({ historyId: _, agent, on: activeOn, ...instance }: InstanceView): InstanceJson {
  return { ...instance, agent: formatAgent(agent), activeOn };
}

function isoTime(epochMs: number): string {
  return new Date(epochMs).toISOString();
}
