/**
 * Renders the status as JSON, as described by status.schema.json. Times are ISO 8601 in UTC.
 *
 * `format` must change with every incompatible change. Adding a field is compatible.
 */

import { formatAgent } from "../core/cib/configuration.js";
import { quorumValues } from "../core/cib/options/quorum-options.js";
import { formatVersion } from "../core/cib/revision.js";
import type { OperationRecord } from "../core/cib/status.js";
import { visibleFencingHistory } from "../core/fencing/summary.js";
import { memberNames } from "../core/membership/view.js";
import { sortedKeys, sortedNames } from "../core/model/names.js";
import { describeExitCode } from "../core/model/ocf.js";
import { formatViewId } from "../core/model/view-id.js";
import type { ClusterState } from "../core/protocol/client-api.js";
import { votersOf } from "../core/quorum/quorum.js";
import type { GroupView, InstanceView, NodeView, ResourceView } from "../core/scheduler/current.js";
import { nodeAttributes } from "./attributes.js";
import { clusterName } from "./cluster-name.js";
import { activeCliConstraints, negativeConstraints } from "./constraints.js";
import { DEFAULT_DISPLAY } from "./display-options.js";
import { checkHealth } from "./health.js";
import { failedActions, failureBans } from "./history.js";
import { voteCounts } from "./membership.js";
import type { StatusModel } from "./model.js";

export function statusJson(model: StatusModel) {
  const { state, view } = model;
  return {
    format: "quorate-status/1",
    time: isoTime(model.now),
    health: checkHealth(model),
    summary: summaryJson(model),
    quorum: quorumJson(state),
    nodes: view.nodes.map((node) => nodeJson(node, model)),
    witness: state.witness ?? null,
    ...(state.faults ? { faults: state.faults } : {}),
    stalls: state.stalls.map((stall) => ({ ...stall, time: isoTime(stall.time) })),
    links: state.links.map((link) => ({ ...link, since: isoTime(link.since) })),
    resources: view.resources.map(resourceJson),
    requests: state.status.oneShotRequests,
    pins: activeCliConstraints(model),
    bans: negativeConstraints(model),
    failureBans: failureBans(model).map((ban) => ({ ...ban, until: ban.until > 0 ? isoTime(ban.until) : null })),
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
    seenBy: state.self,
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

/** `counted` lists the current voters. `changing` is true during a change of nodes or votes. */
function quorumJson(state: ClusterState) {
  const { layout, revision, quorate, quorumNote: note } = state;
  const options = quorumValues(layout.quorum);
  const counted = sortedNames(votersOf(layout));
  return { quorate, note, ...voteCounts(state), options, counted, changing: revision.layoutBefore !== undefined };
}

function nodeJson(node: NodeView, model: StatusModel) {
  const { state } = model;
  const attributes = nodeAttributes(node.name, model);
  const operations = state.status.nodes[node.name]?.operations ?? {};
  return {
    name: node.name,
    id: state.layout.nodes[node.name]?.id ?? null,
    votes: state.layout.nodes[node.name]?.votes ?? 0,
    words: node.statusText,
    state: node.state,
    online: node.online,
    pending: node.pending,
    unclean: node.unclean ?? null,
    awaited: node.awaited ? { since: isoTime(node.awaited.since), until: isoTime(node.awaited.until) } : null,
    watchdogMs: state.status.nodes[node.name]?.watchdogMs ?? null,
    standby: node.standby,
    maintenance: node.maintenance,
    shutdown: node.shutdown,
    attributes,
    operations: sortedKeys(operations).flatMap((key) => {
      const record = operations[key];
      return record && !key.endsWith("_last_failure_0") ? [recordJson(record)] : [];
    }),
  };
}

function recordJson(record: OperationRecord) {
  const { resource, operation, interval, callId, outcome, rc, exitReason, lastRcChange, execMs, queueMs } = record;
  const when = { lastRcChange: lastRcChange > 0 ? isoTime(lastRcChange) : null };
  return {
    resource,
    operation,
    interval,
    callId,
    outcome,
    rc,
    rcText: describeExitCode(rc),
    exitReason,
    ...when,
    execMs,
    queueMs,
  };
}

function resourceJson(resource: ResourceView): object {
  switch (resource.kind) {
    case "primitive":
      return instanceJson(resource);
    case "group":
      return groupJson(resource);
    case "clone": {
      const { replicas, managed, disabled, ...clone } = resource;
      return { ...clone, copies: replicas.map(resourceJson), managed, disabled };
    }
  }
}

function groupJson(group: GroupView): object {
  return { ...group, members: group.members.map(instanceJson) };
}

function instanceJson({ historyId: _, agent, ...instance }: InstanceView): object {
  return { ...instance, agent: formatAgent(agent) };
}

function isoTime(epochMs: number): string {
  return new Date(epochMs).toISOString();
}
