/**
 * State, history and journal for readers who may not see everything.
 *
 * Each record is rebuilt from an allow-list of fields. An optional field that is added later is hidden until it is
 * listed here; a required field or a new kind of event does not compile until it is. Secret values and parameter
 * digests, which would let a reader test guesses offline, are in no projection.
 */

import type { Configuration, Values } from "../cib/configuration.js";
import type { MembershipConfig } from "../cib/membership-config.js";
import { formatReadiness, readinessAttributeResource, readinessProblem } from "../cib/readiness.js";
import type { Revision } from "../cib/revision.js";
import type { ClusterStatus, FencingRecord, NodeStatus, OperationRecord } from "../cib/status.js";
import type { JournalEntry } from "../journal/entry.js";
import type { JournalEvent } from "../journal/event.js";
import { mapValues, pick } from "../model/records.js";
import type { ClusterState, Response } from "../protocol/client-api.js";
import { projectFileAttributes, projectFiles } from "./file-projection.js";
import { publicAttributes, publicConfiguration } from "./public-configuration.js";

/** Filters for the fields that can contain parameter values. Each class of readers has its own projection. */
export interface Projection {
  readonly configuration: (configuration: Configuration) => Configuration;
  /** Transient node attributes. */
  readonly attributes: (attributes: Values, configuration: Configuration) => Values;
  /** Text that can quote a command line: comments and refusals. */
  readonly comment: (text: string) => string;
  /** Text that can quote an agent's output: exit reasons, fencing failures, triggers of transitions. */
  readonly output: (text: string) => string;
}

/** The projection for clients of the read-only socket. */
export const PUBLIC_PROJECTION: Projection = {
  configuration: publicConfiguration,
  attributes: (attributes, configuration) => publicAttributes(configuration)(attributes),
  comment: () => "",
  output: (text) => text && "details hidden",
};

/** Responses that report the outcome of the reader's own request are returned unchanged. */
export function projectResponse(response: Response, projection: Projection): Response {
  switch (response.kind) {
    case "state":
      return { kind: "state", state: projectState(response.state, projection) };
    case "history":
      return { kind: "history", revisions: response.revisions.map((each) => projectRevision(each, projection)) };
    case "journal":
      return { kind: "journal", entries: projectJournal(response.entries, projection) };
    case "join-tokens":
      return { kind: "join-tokens", tokens: [] };
    case "file":
      return { kind: "refused", code: "not-permitted", message: "you may not read managed files" };
    case "done":
    case "operation":
    case "refused":
      return response;
  }
}

export function projectJournal(entries: readonly JournalEntry[], projection: Projection): readonly JournalEntry[] {
  return entries.map((entry) => ({
    ...pick(entry, "id", "cause", "time", "node"),
    event: projectEvent(entry.event, projection),
  }));
}

export function projectState(state: ClusterState, projection: Projection): ClusterState {
  return {
    ...pick(state, "cluster", "self", "version", "view", "dc", "quorate", "quorumNote", "fileTokenMs"),
    ...pick(state, "links", "witness", "etcd", "stalls", "peers", "faults", "mismatches", "keyRotation"),
    activity: projection.output(state.activity),
    membership: projectMembership(state.membership),
    revision: projectRevision(state.revision, projection),
    status: projectStatus(state, projection),
  };
}

function projectMembership(membership: MembershipConfig): MembershipConfig {
  const nodes = mapValues(membership.nodes, (node) => pick(node, "id", "addresses", "votes"));
  return { ...pick(membership, "quorum", "adjustments", "etcd", "tickets"), nodes };
}

function projectRevision(revision: Revision, projection: Projection): Revision {
  const configuration = projection.configuration(revision.configuration);
  return {
    ...pick(revision, "version", "parent", "author", "time", "featureLevel", "timing"),
    comment: projection.comment(revision.comment),
    configuration,
    ...(revision.files && { files: projectFiles(revision.files, configuration, projection.output) }),
    ...(revision.membership && { membership: projectMembership(revision.membership) }),
    ...(revision.previousMembership && { previousMembership: projectMembership(revision.previousMembership) }),
  };
}

function projectStatus({ status, revision }: ClusterState, projection: Projection): ClusterStatus {
  return {
    ...pick(status, "oneShotRequests", "quorum", "leases", "tickets"),
    ...(status.schedulerError !== undefined && { schedulerError: projection.output(status.schedulerError) }),
    nodes: mapValues(status.nodes, (node) => projectNode(node, revision.configuration, projection)),
    fencing: status.fencing.map((record) => projectFencing(record, projection)),
  };
}

function projectNode(node: NodeStatus, configuration: Configuration, projection: Projection): NodeStatus {
  const attributes = Object.entries(node.attributes).filter(([name]) => !name.startsWith("#digests-"));
  return {
    ...pick(node, "state", "incarnation", "epoch", "wasQuorate", "awaited", "restartTimeoutMs", "watchdogMs"),
    attributes: {
      ...projection.attributes(Object.fromEntries(attributes), configuration),
      ...projectFileAttributes(node.attributes, projection.output),
      ...projectReadiness(node.attributes, projection),
    },
    operations: mapValues(node.operations, (record) => projectOperation(record, projection)),
  };
}

/** Readiness affects placement and health, so every reader needs it. Only the reason is an agent's output. */
function projectReadiness(attributes: Values, { output }: Projection): Values {
  const entries = Object.keys(attributes).flatMap((name) => {
    const resource = readinessAttributeResource(name);
    const problem = resource === undefined ? undefined : readinessProblem(attributes, resource);
    return problem ? [[name, formatReadiness({ ...problem, reason: output(problem.reason) })]] : [];
  });
  return Object.fromEntries(entries);
}

const RESULT_FIELDS = [
  "resource",
  "operation",
  "interval",
  "outcome",
  "rc",
  "expectedRc",
  "execMs",
  "queueMs",
] as const;

function projectOperation(record: OperationRecord, { output }: Projection): OperationRecord {
  return {
    ...pick(record, ...RESULT_FIELDS, "agent", "callId", "lastRcChange", "migrateSource", "migrateTarget", "notReady"),
    exitReason: output(record.exitReason),
    digest: "",
  };
}

function projectFencing(record: FencingRecord, { output }: Projection): FencingRecord {
  return {
    ...pick(record, "id", "target", "action", "origin", "delegate", "device"),
    ...pick(record, "state", "time", "until", "tookMs", "seen"),
    reason: output(record.reason),
    progress: output(record.progress),
  };
}

function projectEvent(event: JournalEvent, projection: Projection): JournalEvent {
  const { comment, output } = projection;
  switch (event.kind) {
    case "view":
      return pick(event, "kind", "members", "joined", "lost", "left", "silentMs");
    case "quorum":
      return pick(event, "kind", "quorate", "note");
    case "decided":
      return { ...pick(event, "kind", "transition", "summary", "more", "leasesExpiredAt"), why: output(event.why) };
    case "ordered":
      return pick(event, "kind", "actions");
    case "operation":
      return { ...pick(event, "kind", "node", ...RESULT_FIELDS), exitReason: output(event.exitReason) };
    case "transition-ended":
      return { ...pick(event, "kind", "transition", "how", "uneventfulMonitors"), why: output(event.why) };
    case "revision":
      return { ...pick(event, "kind", "version", "author", "time", "orphaned"), comment: comment(event.comment) };
    case "fencing":
      return { kind: "fencing", record: projectFencing(event.record, projection) };
    case "command": {
      const { command, refused } = event;
      const subject = pick(command, "request", "resource", "node", "to", "from", "names");
      return {
        ...pick(event, "kind", "author"),
        command: { ...subject, comment: comment(command.comment) },
        ...(refused && { refused: { code: refused.code, message: comment(refused.message) || refused.code } }),
      };
    }
    case "stall":
      return pick(event, "kind", "lateMs", "tokenMs", "suggestedTokenMs");
    case "disk":
      return { ...pick(event, "kind", "what", "condition"), detail: output(event.detail) };
    case "link":
      return pick(event, "kind", "peer", "link", "up");
    case "repair":
      return { ...pick(event, "kind", "resource", "what", "how", "tookMs"), why: output(event.why) };
    case "retry":
      return pick(event, "kind", "resource", "node", "attempt", "delayMs");
    case "rollout":
      return { ...pick(event, "kind", "id", "step", "paths", "node"), reason: output(event.reason) };
    case "awaited":
      return pick(event, "kind", "peer", "forMs", "announced");
    case "scheduler":
      return { kind: "scheduler", ...(event.error !== undefined && { error: output(event.error) }) };
    case "fault":
      return pick(event, "kind", "peer", "message");
    case "stopping":
      return pick(event, "kind");
  }
}
