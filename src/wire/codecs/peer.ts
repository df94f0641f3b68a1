/** Codecs for the messages between daemons (proto/peer.proto). */

import * as enums from "#enums";
import type { IncomingMigration } from "../../core/cib/operations/migrations.js";
import type { RevisionVersion } from "../../core/cib/revisions/revision.js";
import type { StatusChange } from "../../core/cib/status-changes.js";
import type { EtcdTest } from "../../core/cluster/etcd/connection-test.js";
import type { LastSeen } from "../../core/cluster/lease/takeover.js";
import { ATTEMPT_OUTCOMES, type PortAttempt, type ServicePort } from "../../core/health/probe/tasks.js";
import type { ViewId } from "../../core/model/view-id.js";
import { HOST_CHANGES, HOST_QUERIES } from "../../core/protocol/host-tasks.js";
import type {
  MemberReport,
  PeerExitReport,
  PeerMessage,
  RemainingTicketLeases,
} from "../../core/protocol/peer-messages.js";
import type { Preflight, PreflightLink, PreflightPeer } from "../../core/protocol/preflight.js";
import type { PowerCommandOrigin } from "../../core/resources/fencing/agent-call.js";
import {
  type Codec,
  count,
  DecodeError,
  dictionary,
  enumeration,
  flag,
  list,
  name,
  number,
  optional,
  optionalItems,
  publicText,
  record,
  text,
  union,
} from "../codec.js";
import { request, response } from "./client-api.js";
import { member, nameList, revisionVersion, stringMap, viewId } from "./common.js";
import { journalEntry, journalNote, journalSpan } from "./journal.js";
import { chunk, chunkRef, contentRef } from "./managed-files.js";
import { etcdOptions, witnessOptions } from "./membership-config.js";
import { fenceAgentResult, fenceAgentSpec, operationSpec } from "./operations.js";
import { revision } from "./revision.js";
import {
  addressFindings,
  addressHolders,
  alertFailures,
  checkResults,
  clusterStatus,
  fencingRecord,
  fileReport,
  lateVoters,
  leaseStatus,
  machineFacts,
  nodeConditions,
  nodeStatus,
  oneShotRequest,
  operationRecord,
  probedPortFields,
  probeResults,
  providerReports,
  quorumStatus,
  readinessProblems,
  restartResults,
  slowness,
  ticketStatus,
} from "./status.js";
import { firewallResult, firewallTest, nodeSurvey, nodeSurveyRequest } from "./survey.js";

const ticketLeases = dictionary(record<RemainingTicketLeases[string]>({ nonce: text, remainingMs: number }));

const portAttempt = record<PortAttempt>({
  ...probedPortFields,
  service: text,
  outcome: enumeration(enums.AttemptOutcome, ATTEMPT_OUTCOMES),
  reason: publicText,
  isIsolated: flag,
});

const memberReport = record<MemberReport>({
  revision: revisionVersion,
  origin: enumeration(enums.RevisionOrigin, ["cluster", "alone", "merge"]),
  ancestry: list(revisionVersion),
  versions: list(revisionVersion),
  storageHealth: enumeration(enums.StorageHealth, ["intact", "empty", "damaged"]),
  damage: list(text),
  nodeStatus,
  highestCallId: number,
  addressHolders: optionalItems(addressHolders),
  peerExits: list(record<PeerExitReport>({ node: name, incarnation: count, agoMs: number })),
  lastSeen: list(record<LastSeen>({ node: name, claimLeftMs: number })),
  incomingMigrations: list(record<IncomingMigration>({ node: name, incarnation: count, operations: list(text) })),
  confirmedFencings: list(text),
  statusView: optional(viewId),
  revokedGrants: optional(nameList),
  ticketLeases: optionalItems(ticketLeases),
  statusNumber: count,
});

const statusChange = union<StatusChange>({
  operation: { node: text, key: text, record: operationRecord },
  "clear-operations": { node: text, keys: list(text), isRequested: optional(flag) },
  attributes: { node: text, set: stringMap, remove: list(text) },
  conditions: { node: text, conditions: nodeConditions },
  node: { node: text, status: nodeStatus },
  fencing: { record: fencingRecord },
  "request-applied": { id: text, node: optional(text) },
  "one-shot-requests": { oneShotRequests: list(oneShotRequest) },
  quorum: { status: quorumStatus },
  watchdog: { node: text, watchdogMs: number },
  scheduler: { error: optional(text) },
  leases: { status: optional(leaseStatus) },
  "address-holders": { holders: addressHolders },
  "startup-wait": { until: optional(number) },
  ticket: { name: text, status: optional(ticketStatus) },
});

const preflightPeer = record<PreflightPeer>({ node: name, address: text });

const preflight = record<Preflight>({
  id: text,
  links: list(record<PreflightLink>({ link: count, address: text, peers: list(preflightPeer) })),
  witness: optional(witnessOptions),
  etcd: optional(record<EtcdTest>({ options: etcdOptions, isRegistered: flag })),
});

const powerCommandOrigin = record<PowerCommandOrigin>({
  attempt: text,
  target: text,
  incarnation: count,
  continues: list(text),
});

/** The messages that peers send. The two excluded kinds are produced only by decoding (see `peerMessage`). */
export type SentMessage = Exclude<PeerMessage, { kind: "unreadable-revision" | "unreadable-request" }>;

const sentMessage = union<SentMessage>({
  propose: { view: viewId, members: list(member) },
  promise: { view: viewId, allSeen: flag },
  refuse: { view: viewId, promised: count, isImpaired: optional(flag) },
  install: { view: viewId, members: list(member), allSeen: flag },
  leave: {},
  "notify-revision": { revision },
  "notify-fenced": { incarnation: count },
  "request-probe": { view: viewId, resource: text, isTakenDown: flag, wantsStart: optional(flag) },
  "handover-data": { resource: name, text, offset: optional(count), hasMore: optional(flag) },
  conditions: {
    view: viewId,
    problems: readinessProblems,
    addresses: addressFindings,
    checks: checkResults,
    alerts: alertFailures,
    probes: probeResults,
    providers: providerReports,
    restarts: restartResults,
    slowness,
    lateVoters,
    round: count,
  },
  "try-ports": { view: viewId, round: count, ports: list(record<ServicePort>({ ...probedPortFields, service: text })) },
  "ports-tried": { view: viewId, round: count, attempts: list(portAttempt) },
  "survey-node": { view: viewId, round: count, request: nodeSurveyRequest },
  "node-surveyed": { view: viewId, round: count, survey: optional(nodeSurvey) },
  "test-firewalls": { view: viewId, round: count, tests: list(firewallTest) },
  "firewalls-tested": { view: viewId, round: count, results: list(firewallResult) },
  "check-readiness": { view: viewId, round: count },
  "check-resource": { view: viewId, node: name, id: count, operation: operationSpec },
  "read-file": { view: viewId, node: name, id: count, path: text },
  "run-host-task": {
    view: viewId,
    node: name,
    id: count,
    task: enumeration(enums.HostTask, [...HOST_QUERIES, ...HOST_CHANGES]),
    subject: text,
  },
  "read-traffic": { view: viewId, node: name, id: count, resource: text, since: number },
  "relayed-response": { view: viewId, node: name, id: count, response },
  "file-report": { view: viewId, report: optional(fileReport) },
  "fetch-chunks": { view: viewId, id: count, chunks: list(chunkRef) },
  chunks: { view: viewId, id: count, chunks: list(chunk) },
  "obtain-contents": { view: viewId, id: count, contents: list(contentRef) },
  "contents-obtained": { view: viewId, id: count, error: text },
  "files-committed": { view: viewId, version: revisionVersion },
  reload: { view: viewId, id: count, resource: name, isTested: optional(flag) },
  reloaded: { view: viewId, id: count, error: text },
  "machine-facts": { view: viewId, facts: machineFacts },
  "machine-facts-stored": { view: viewId, facts: machineFacts },
  "watchdog-armed": { view: viewId, watchdogMs: number },
  report: { view: viewId, report: memberReport },
  "fetch-revision": { view: viewId, version: revisionVersion },
  revision: { view: viewId, revision },
  "fetch-status": { view: viewId },
  status: { view: viewId, status: clusterStatus },
  snapshot: { view: viewId, number: count, status: clusterStatus },
  "change-status": { view: viewId, number: count, changes: list(statusChange) },
  "write-revision": { view: viewId, number: count, revision },
  recovered: { view: viewId, number: count },
  acknowledge: { view: viewId, number: count, error: text, isInDoubt: optional(flag) },
  execute: { view: viewId, callId: count, operation: operationSpec, expectedRc: number, digest: text },
  "run-preflight": { view: viewId, preflight },
  "preflight-result": { view: viewId, id: text, problem: text },
  cancel: { view: viewId, resource: text, operation: text, interval: number },
  executed: { view: viewId, record: operationRecord },
  "execute-fence": { view: viewId, correlationId: count, run: fenceAgentSpec, origin: optional(powerCommandOrigin) },
  "executed-fence": { view: viewId, correlationId: count, result: fenceAgentResult },
  journal: { view: viewId, entries: list(journalEntry) },
  "journal-spans": { view: viewId, spans: list(journalSpan) },
  "fetch-journal": { view: viewId, spans: list(journalSpan) },
  "fetched-journal": { view: viewId, entries: list(journalEntry) },
  "journal-notes": { view: viewId, notes: list(journalNote) },
  request: { view: viewId, id: count, author: text, request },
  response: { view: viewId, id: count, response },
  "fetch-ticket-leases": { view: viewId, sentAt: number },
  "ticket-leases": { view: viewId, sentAt: number, leases: ticketLeases },
  "request-shutdown": { view: viewId },
  "grant-shutdown": { view: viewId },
  "request-restart": { view: viewId, timeoutMs: number },
  "grant-restart": { view: viewId },
});

const revisionHeader = record<{ version: RevisionVersion }>({ version: revisionVersion });

/** Enough of a message to answer it when its revision or request cannot be decoded. */
type Envelope =
  | { kind: "write-revision"; view: ViewId; number: number; revision: { version: RevisionVersion } }
  | { kind: "revision"; view: ViewId; revision: { version: RevisionVersion } }
  | { kind: "notify-revision"; revision: { version: RevisionVersion } }
  | { kind: "request"; view: ViewId; id: number };

const envelope = union<Envelope>({
  "write-revision": { view: viewId, number: count, revision: revisionHeader },
  revision: { view: viewId, revision: revisionHeader },
  "notify-revision": { revision: revisionHeader },
  request: { view: viewId, id: count },
});

/** A revision or request from a newer version is decoded as `unreadable-...`, so that its sender gets an answer. */
export const peerMessage: Codec<PeerMessage> = {
  toWire: (message) => sentMessage.toWire(message as SentMessage),
  fromWire: (wire) => {
    try {
      return sentMessage.fromWire(wire);
    } catch (error) {
      if (error instanceof DecodeError) return decodeUnreadable(wire, error);
      throw error;
    }
  },
};

/** Rethrows the original error if the message has no readable envelope. */
function decodeUnreadable(wire: unknown, error: DecodeError): PeerMessage {
  try {
    const message = envelope.fromWire(wire);
    const reason = error.message;
    if (message.kind === "request") return { ...message, kind: "unreadable-request", reason };
    const { revision: header, ...rest } = message;
    return { ...rest, kind: "unreadable-revision", version: header.version, reason };
  } catch {
    throw error;
  }
}
