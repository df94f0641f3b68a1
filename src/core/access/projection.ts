/**
 * State, history and journal for readers who may not see everything.
 *
 * Each record is rebuilt from an allow-list of fields, and has the type `Public<T>` (model/public-text.ts). An optional
 * field that is added later is hidden until it is listed here. A required field, a new kind of event, or a string
 * anywhere inside a listed field does not compile until it is filtered. Secret values and parameter digests, which
 * would let a reader test guesses offline, are in no projection.
 */

import type { Configuration, Values } from "../cib/configuration.js";
import type { NodeConditions } from "../cib/health/conditions.js";
import { isFailing } from "../cib/health/provider-reports.js";
import type { ReadinessProblem } from "../cib/health/readiness.js";
import { isServerName } from "../cib/health/server-states.js";
import type { MembershipConfig } from "../cib/membership/membership-config.js";
import type { Revision } from "../cib/revisions/revision.js";
import { OBSCURED } from "../cib/secrets/passwords.js";
import type { ClusterStatus, FencingRecord, NodeStatus, OperationRecord } from "../cib/status.js";
import type { TicketStatus } from "../cib/tickets.js";
import type { FaultReport } from "../cluster/membership/faults.js";
import type { JournalEntry } from "../journal/entry.js";
import type { CommandSummary, JournalEvent } from "../journal/event.js";
import type { Name } from "../model/names.js";
import { assumePublic, HIDDEN_OUTPUT, type Public, type PublicText, publicText } from "../model/public-text.js";
import { mapValues, pick } from "../model/records.js";
import type { RefusalCode } from "../model/refusal.js";
import type { ClusterState, Response } from "../protocol/client-api.js";
import type { Traffic } from "../protocol/traffic.js";
import type { SummaryLine } from "../resources/scheduler/graph.js";
import { projectFileReport, projectFiles } from "./file-projection.js";
import { publicAttributes, publicConfiguration } from "./public-configuration.js";

/** Filters for the fields that can contain parameter values. Each class of readers has its own projection. */
export interface Projection {
  readonly configuration: (configuration: Configuration) => Public<Configuration>;
  /** Transient node attributes. */
  readonly attributes: (attributes: Values, configuration: Configuration) => Public<Values>;
  /** Other values that an administrator has entered: ticket attributes, etcd credentials, names in refused requests. */
  readonly value: (text: string) => PublicText;
  /** Text that can quote a command line: comments and refusals. */
  readonly comment: (text: string) => PublicText;
  /**
   * Text that can quote an agent or another program: exit reasons, explanations, errors. A reader who may not see it
   * gets `publicVersion`, if there is one.
   */
  readonly output: (text: string, publicVersion?: PublicText) => PublicText;
}

const EMPTY = publicText``;

/** The projection for clients of the read-only socket. */
export const PUBLIC_PROJECTION: Projection = {
  configuration: publicConfiguration,
  attributes: (attributes, configuration) => publicAttributes(configuration)(attributes),
  value: () => publicText`${OBSCURED}`,
  comment: () => EMPTY,
  output: (text, publicVersion) => publicVersion ?? (text ? HIDDEN_OUTPUT : EMPTY),
};

/** Refusals with these codes can quote an agent, an explanation or the error of another program. */
const QUOTING_REFUSALS: readonly RefusalCode[] = ["failed", "unsafe"];

export function projectResponse(response: Response, projection: Projection): Response {
  switch (response.kind) {
    case "state":
      return { kind: "state", state: projectState(response.state, projection) };
    case "activity":
      return { kind: "activity", text: projection.output(response.text) };
    case "history":
      return { kind: "history", revisions: response.revisions.map((each) => projectRevision(each, projection)) };
    case "journal":
      return { kind: "journal", entries: projectJournal(response.entries, projection) };
    case "traffic":
      return { kind: "traffic", traffic: projectTraffic(response.traffic) };
    case "join-tokens":
      return { kind: "join-tokens", tokens: [] };
    case "contents":
    case "node-file":
      return { kind: "refused", code: "not-permitted", message: "you may not read managed files" };
    case "operation":
      return {
        ...pick(response, "kind", "timedOut", "rc"),
        reason: projection.output(response.reason),
        ...(response.leftover !== undefined && { leftover: projection.output(response.leftover) }),
      };
    case "refused": {
      if (!QUOTING_REFUSALS.includes(response.code)) return response;
      const outcome = response.code === "failed" ? "failed" : "was refused as unsafe";
      const publicVersion = publicText`the request ${outcome}; only users who may read the whole CIB see the details`;
      return { ...response, message: projection.output(response.message, publicVersion) };
    }
    case "done":
      return response;
  }
}

/**
 * Returns the traffic figures, without the servers whose names are not of the form `BACKEND/SERVER`. Names of that form
 * are already public in the server states.
 */
function projectTraffic({ current, history, servers }: Traffic): Public<Traffic> {
  return { current, history, servers: servers.filter(({ name }) => isServerName(name)) };
}

export function projectJournal(
  entries: readonly JournalEntry[],
  projection: Projection,
): readonly Public<JournalEntry>[] {
  return entries.map((entry) => ({
    ...pick(entry, "id", "cause", "time", "clockShiftMs", "node"),
    event: projectEvent(entry.event, projection),
  }));
}

export function projectState(state: ClusterState, projection: Projection): Public<ClusterState> {
  const { faults, witness, etcd } = state;
  const projectFaults = (reports: readonly FaultReport[]) =>
    reports.map((report) => ({ node: report.node, ...projectMessage(report, projection) }));
  return {
    ...pick(state, "cluster", "self", "version", "view", "dc", "quorate", "quorumNote", "fileTokenMs"),
    ...pick(state, "links", "stalls", "peers", "mismatches", "isJoining", "keyRotation", "deletions"),
    ...(faults && { faults: projectFaults(faults) }),
    ...(etcd && { etcd: { ...pick(etcd, "checked", "otherOwner"), problems: projectFaults(etcd.problems) } }),
    ...(witness && { witness: { ...witness, reason: projection.output(witness.reason) } }),
    activity: projection.output(state.activity),
    membership: projectMembership(state.membership, projection),
    revision: projectRevision(state.revision, projection),
    status: projectStatus(state, projection),
  };
}

/**
 * Returns the message of a fault as the reader may see it. Keeps the public version too, because quorate-web projects
 * again what the daemon has projected.
 */
function projectMessage(fault: Omit<FaultReport, "node">, { output }: Projection): Public<Omit<FaultReport, "node">> {
  return { ...pick(fault, "publicMessage"), message: output(fault.message, fault.publicMessage) };
}

function projectMembership(membership: MembershipConfig, { value }: Projection): Public<MembershipConfig> {
  const nodes = mapValues(membership.nodes, (node) => pick(node, "id", "addresses", "votes"));
  const etcd = membership.etcd && {
    ...pick(membership.etcd, "endpoints", "prefix", "clusterId", "replacesOwner"),
    ...mapValues(pick(membership.etcd, "caFile", "certFile", "keyFile", "user", "passwordFile"), value),
  };
  return { ...pick(membership, "quorum", "adjustments", "tickets"), ...(etcd && { etcd }), nodes };
}

function projectRevision(revision: Revision, projection: Projection): Public<Revision> {
  const configuration = projection.configuration(revision.configuration);
  return {
    ...pick(
      revision,
      "version",
      "parent",
      "forkedFrom",
      "merged",
      "restores",
      "revertsParent",
      "author",
      "time",
      "featureLevel",
      "timing",
    ),
    comment: projection.comment(revision.comment),
    configuration,
    ...(revision.files && { files: projectFiles(revision.files, configuration, projection.output) }),
    ...(revision.membership && { membership: projectMembership(revision.membership, projection) }),
    ...(revision.previousMembership && {
      previousMembership: projectMembership(revision.previousMembership, projection),
    }),
  };
}

function projectStatus({ status, revision }: ClusterState, projection: Projection): Public<ClusterStatus> {
  return {
    ...pick(status, "oneShotRequests", "quorum", "leases", "addressHolders", "startupWaitUntil"),
    ...(status.tickets && { tickets: mapValues(status.tickets, (ticket) => projectTicket(ticket, projection)) }),
    ...(status.schedulerError !== undefined && { schedulerError: projection.output(status.schedulerError) }),
    nodes: mapValues(status.nodes, (node) => projectNode(node, revision.configuration, projection)),
    fencing: status.fencing.map((record) => projectFencing(record, projection)),
  };
}

function projectTicket(ticket: TicketStatus, { value, output }: Projection): Public<TicketStatus> {
  const arbitration = ticket.arbitration && {
    ...pick(ticket.arbitration, "holder", "phase", "target", "waitMs", "until", "sites"),
    ...(ticket.arbitration.problem !== undefined && { problem: output(ticket.arbitration.problem) }),
  };
  return {
    ...pick(ticket, "granted", "standby", "lastGranted", "grantId"),
    ...(arbitration && { arbitration }),
    attributes: mapValues(ticket.attributes, value),
  };
}

function projectNode(node: NodeStatus, configuration: Configuration, projection: Projection): Public<NodeStatus> {
  const attributes = Object.entries(node.attributes).filter(([name]) => !name.startsWith("#digests-"));
  return {
    ...pick(node, "state", "incarnation", "epoch", "wasQuorate", "awaited", "restartTimeoutMs", "watchdogMs"),
    attributes: projection.attributes(Object.fromEntries(attributes), configuration),
    ...(node.conditions && { conditions: projectConditions(node.conditions, projection) }),
    operations: mapValues(node.operations, (record) => projectOperation(record, projection)),
  };
}

/**
 * Returns a node's conditions as the reader may see them. Conditions affect placement and health, so every reader needs
 * them. Only their reasons are an agent's output.
 */
function projectConditions(conditions: NodeConditions, projection: Projection): Public<NodeConditions> {
  const { output } = projection;
  const projectProblem = (problem: ReadinessProblem) => ({
    ...pick(problem, "state", "since", "awaits", "leavesProcesses"),
    reason: output(problem.reason),
  });
  return {
    ...pick(conditions, "addresses", "installing", "backends", "comparisons", "certificates", "slowness"),
    ...pick(conditions, "probes", "probeDoubts", "isExecutorHung", "lateVoters"),
    checks: mapValues(conditions.checks, (result) => {
      const shown = output(result.output ?? "", EMPTY);
      return {
        ...pick(result, "state", "since", "reason", "attribute", "hasStranger"),
        ...(result.evidence && { evidence: assumePublic(result.evidence) }),
        ...(shown && { output: shown }),
      };
    }),
    readiness: mapValues(conditions.readiness, projectProblem),
    outdated: mapValues(conditions.outdated, projectProblem),
    ...(conditions.retried && { retried: mapValues(conditions.retried, (each) => projectOperation(each, projection)) }),
    ...(conditions.alerts && {
      alerts: conditions.alerts.map((each) => ({
        ...pick(each, "isRetrying", "hasSkipped"),
        alert: output(each.alert, EMPTY),
        reason: output(each.reason),
      })),
    }),
    ...(conditions.restarts && {
      restarts: mapValues(conditions.restarts, (result) => ({
        ...pick(result, "test", "state", "skippedTests", "isReload"),
        ...(result.loss !== undefined && { loss: output(result.loss) }),
      })),
    }),
    ...(conditions.providers && {
      providers: mapValues(conditions.providers, ({ access, ...report }) => ({
        ...report,
        ...(access && { access: isFailing(access) ? { kind: access.kind, reason: output(access.reason) } : access }),
      })),
    }),
    // The paths of sbd's disks are public, as in the configuration.
    ...(conditions.machine && { machine: assumePublic(conditions.machine) }),
    ...(conditions.files && { files: projectFileReport(conditions.files, output) }),
  };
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

const PUBLIC_CONFLICT = publicText`the address is in use by another host`;

function projectOperation(record: OperationRecord, { output }: Projection): Public<OperationRecord> {
  return {
    ...pick(record, ...RESULT_FIELDS, "agent", "callId", "lastRcChange", "migrateSource", "migrateTarget", "notReady"),
    ...pick(record, "isAddressConflict", "expiredStartPeriodMs", "owesStop", "blocksOnFailure"),
    ...pick(record, "neverStarted", "isExcused"),
    exitReason: output(record.exitReason, record.isAddressConflict ? PUBLIC_CONFLICT : undefined),
    digest: EMPTY,
  };
}

function projectFencing(record: FencingRecord, { output }: Projection): Public<FencingRecord> {
  return {
    ...pick(record, "id", "target", "action", "origin", "delegate", "device"),
    ...pick(record, "state", "cause", "time", "until", "tookMs", "seen", "interrupted", "failedDevices"),
    ...pick(record, "leavesRunning", "followsMetadata", "timesOutAt"),
    reason: output(record.reason),
    progress: output(record.progress),
  };
}

function projectSummaryLine(line: SummaryLine, { output }: Projection): Public<SummaryLine> {
  return {
    ...pick(line, "change", "subject", "from", "to", "fault", "publicBecause"),
    because: line.because.map((reason, index) => output(reason, line.publicBecause?.[index])),
  };
}

/**
 * Returns the summary of a command as the reader may see it. The names in a refused request have not been validated, so
 * they can be anything that the client sent.
 */
function projectCommand(command: CommandSummary, isRefused: boolean, projection: Projection): Public<CommandSummary> {
  const filter = (name: Name): Name => (isRefused ? projection.value(name) : name);
  return {
    ...mapValues(pick(command, "resource", "node", "to", "from"), filter),
    request: command.request,
    names: command.names.map(filter),
    comment: projection.comment(command.comment) || nameConfigurationCommand(command),
  };
}

const CONFIGURATION_COMMANDS = ["setup", "configure", "fence", "cluster", "node", "cib"] as const;

/** Returns the first two words of the command that has replaced the configuration. The request itself says nothing. */
function nameConfigurationCommand({ request, comment }: CommandSummary): PublicText {
  const name = CONFIGURATION_COMMANDS.find((each) => `${comment} `.startsWith(`crm ${each} `));
  return name && request === "replace-configuration" ? publicText`crm ${name}` : EMPTY;
}

function projectEvent(event: JournalEvent, projection: Projection): Public<JournalEvent> {
  const { comment, output } = projection;
  switch (event.kind) {
    case "view":
      return pick(event, "kind", "members", "joined", "lost", "left", "silentMs");
    case "quorum":
      return pick(event, "kind", "quorate", "note");
    case "decided":
      return {
        ...pick(event, "kind", "transition", "more", "leasesExpiredAt"),
        why: output(event.why),
        summary: event.summary.map((line) => projectSummaryLine(line, projection)),
      };
    case "ordered":
      return pick(event, "kind", "actions");
    case "operation":
      return { ...pick(event, "kind", "node", ...RESULT_FIELDS), exitReason: output(event.exitReason) };
    case "transition-ended":
      return { ...pick(event, "kind", "transition", "how", "uneventfulMonitors"), why: output(event.why) };
    case "revision":
      return {
        ...pick(event, "kind", "version", "author", "time", "orphaned", "deleted"),
        comment: comment(event.comment),
      };
    case "fencing":
      return { kind: "fencing", record: projectFencing(event.record, projection) };
    case "command": {
      const { command, refused } = event;
      return {
        ...pick(event, "kind", "author"),
        command: projectCommand(command, refused !== undefined, projection),
        ...(refused && {
          refused: { code: refused.code, message: comment(refused.message) || publicText`${refused.code}` },
        }),
      };
    }
    case "stall":
      return pick(event, "kind", "lateMs", "tokenMs", "suggestedTokenMs");
    case "disk":
      return { ...pick(event, "kind", "what", "condition"), detail: output(event.detail) };
    case "link":
      return pick(event, "kind", "peer", "link", "up");
    case "repair":
      return {
        ...pick(event, "kind", "resource", "how", "tookMs"),
        what: output(event.what, publicText`an address was removed`),
        why: output(event.why),
      };
    case "check":
      return {
        ...pick(event, "kind", "check", "node", "isPassing", "since", "reason", "passesOnOne", "hasStopped"),
        ...(event.output !== undefined && { output: output(event.output, EMPTY) }),
      };
    case "address-probe":
      return pick(event, "kind", "service", "node", "failures", "isProbed");
    case "probed-ports":
      return { ...pick(event, "kind", "service", "ports"), digest: EMPTY };
    case "address-owner":
      return pick(event, "kind", "resource", "addresses", "owner");
    case "provider-servers":
      return { ...pick(event, "kind", "resource"), provider: EMPTY, servers: {} };
    case "holders":
      return pick(event, "kind", "records");
    case "verdict": {
      const { level, headline } = event.message;
      // The rest quotes problems in full, and names alerts.
      const message = { level, headline: output(headline), text: EMPTY, problems: [], failovers: [] };
      return { kind: "verdict", message, recipients: [] };
    }
    case "verdict-delivered":
      return { ...pick(event, "kind", "isSkipped"), message: EMPTY, recipient: output(event.recipient, EMPTY) };
    case "retry":
      return pick(event, "kind", "resource", "node", "attempt", "delayMs");
    case "rollout":
      return { ...pick(event, "kind", "id", "step", "paths", "summary", "node"), reason: output(event.reason) };
    case "awaited":
      return pick(event, "kind", "peer", "forMs", "announced");
    case "scheduler":
      return { kind: "scheduler", ...(event.error !== undefined && { error: output(event.error) }) };
    case "fault":
      return { ...pick(event, "kind", "peer", "isCrash"), ...projectMessage(event, projection) };
    case "stopping":
      return pick(event, "kind");
    case "serving":
      return pick(event, "kind", "periods", "doubts");
  }
}
