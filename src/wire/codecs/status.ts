/** Codecs for the status section of the CIB (proto/status.proto). */

import * as enums from "#enums";
import type { AddressHolder } from "../../core/cib/addresses/address-holders.js";
import type { ShieldedFile } from "../../core/cib/files/access.js";
import { BACKEND_TRENDS } from "../../core/cib/health/backend-attributes.js";
import type { Listener } from "../../core/cib/health/check-listeners.js";
import type { CheckEvidence, CheckResult } from "../../core/cib/health/check-results.js";
import { ASPECTS, type Comparison, type UntestedAspect } from "../../core/cib/health/comparisons.js";
import {
  type AlertFailure,
  type DeviceResponse,
  type FileReport,
  type LateVoters,
  type MachineFacts,
  type NodeConditions,
  RESTART_STATES,
  type RestartResult,
  type RolloutVerdict,
  type SbdDaemon,
  SLOWNESSES,
} from "../../core/cib/health/conditions.js";
import type { FenceAgentProfile, FenceAgentReport } from "../../core/cib/health/fence-agents.js";
import {
  PROBE_CAUSES,
  PROBE_DOUBTS,
  PROBE_METHODS,
  type ProbedPort,
  type ProbeFailure,
  type ProbeResult,
} from "../../core/cib/health/probe-results.js";
import {
  DELIVERIES,
  type Owner,
  type ProviderAccess,
  type ProviderReport,
  type Sighting,
} from "../../core/cib/health/provider-reports.js";
import type { ReadinessProblem } from "../../core/cib/health/readiness.js";
import type { ServedCertificate, ServiceCertificates } from "../../core/cib/health/served-certificates.js";
import type { AddressFindings } from "../../core/cib/health/two-node.js";
import type {
  ClusterStatus,
  FencingRecord,
  LeaseStatus,
  NodeStatus,
  OneShotRequest,
  OperationRecord,
  QuorumStatus,
  RestartGrace,
  RestartRequest,
} from "../../core/cib/status.js";
import type { TicketArbitration, TicketStatus } from "../../core/cib/tickets.js";
import { PROTOCOLS } from "../../core/model/subject.js";
import {
  type Codec,
  count,
  dictionary,
  enumeration,
  flag,
  list,
  number,
  optional,
  optionalItems,
  publicText,
  record,
  shared,
  text,
  union,
} from "../codec.js";
import { canaryReport } from "./canary-report.js";
import { nameList, stringMap, viewId } from "./common.js";
import { difference } from "./difference.js";
import { skippedTest } from "./managed-files.js";
import { agentName } from "./resources.js";

/** A daemon has none of the details that only a CIB file holds. */
type Live<T> = Omit<T, "imported">;

export const operationOutcome = enumeration(enums.OperationOutcome, ["pending", "complete", "timed-out", "not-run"]);

export const operationRecord: Codec<OperationRecord> = shared(
  record<Live<OperationRecord>>({
    resource: text,
    agent: agentName,
    operation: text,
    interval: number,
    callId: count,
    outcome: operationOutcome,
    rc: number,
    expectedRc: number,
    exitReason: text,
    lastRcChange: number,
    execMs: number,
    queueMs: number,
    digest: text,
    restartDigest: optional(text),
    restartNames: optional(nameList),
    migrateSource: optional(text),
    migrateTarget: optional(text),
    notReady: optional(flag),
    isAddressConflict: optional(flag),
    expiredStartPeriodMs: optional(number),
    owesStop: optional(flag),
    isExcused: optional(flag),
    neverStarted: optional(flag),
    blocksOnFailure: optional(flag),
  }),
);

export const readinessProblems = dictionary(
  record<ReadinessProblem>({
    state: enumeration(enums.ReadinessState, ["warning", "unready", "blocked"]),
    since: number,
    reason: text,
    awaits: optionalItems(list(text)),
    leavesProcesses: optional(flag),
  }),
);

export const addressFindings = dictionary(
  record<AddressFindings>({
    use: optional(enumeration(enums.AddressUse, ["free", "in-use", "yielding"])),
    gateway: optional(enumeration(enums.GatewayState, ["reachable", "unreachable"])),
    isReconnected: optional(flag),
    isLinkDown: optional(flag),
  }),
);

export const checkResults = dictionary(
  shared(
    record<CheckResult>({
      state: enumeration(enums.CheckState, ["passing", "failing"]),
      since: number,
      reason: publicText,
      output: optional(text),
      attribute: optional(record<NonNullable<CheckResult["attribute"]>>({ name: text, value: number })),
      evidence: optional(record<CheckEvidence>({ series: number, after: list(text) })),
      listener: optional(record<Listener>({ port: number, uid: number, user: optional(text), origin: optional(text) })),
      hasStranger: optional(flag),
    }),
  ),
);

export const fileReport = record<FileReport>({
  installed: stringMap,
  drift: stringMap,
  shielded: optionalItems(list(record<ShieldedFile>({ path: text, mode: count }))),
  error: optional(text),
  rollout: optional(
    record<RolloutVerdict>({
      id: text,
      state: enumeration(enums.VerdictState, ["valid", "invalid", "failed", "testing", "harmful"]),
      reason: text,
      skippedTests: optionalItems(list(skippedTest)),
      report: optional(canaryReport),
    }),
  ),
});

const fenceAgentProfile = record<FenceAgentProfile>({
  parameters: list(text),
  replacements: stringMap,
  actions: list(text),
  onTarget: list(text),
  unfences: flag,
});

export const machineFacts = record<MachineFacts>({
  virtual: optional(flag),
  sbd: optional(
    record<SbdDaemon>({ disks: list(record<SbdDaemon["disks"][number]>({ paths: list(text) })), hasWatchdog: flag }),
  ),
  fenceAgents: optionalItems(
    list(record<FenceAgentReport>({ agent: text, profile: optional(fenceAgentProfile), problem: optional(text) })),
  ),
  deviceResponses: optionalItems(list(record<DeviceResponse>({ device: text, hasFailed: flag, time: number }))),
});

export const slowness = optional(enumeration(enums.Slowness, SLOWNESSES));
export const lateVoters = optional(record<LateVoters>({ nodes: list(text), hasWitness: flag }));

export const alertFailures = optionalItems(
  list(record<AlertFailure>({ alert: text, reason: text, isRetrying: optional(flag), hasSkipped: optional(flag) })),
);

const protocol = optional(enumeration(enums.Protocol, PROTOCOLS));
export const probedPortFields = {
  address: text,
  port: count,
  protocol,
  method: enumeration(enums.ProbeMethod, PROBE_METHODS),
};
export const probedPorts = list(record<ProbedPort>(probedPortFields));

export const probeFailures = list(
  record<ProbeFailure>({
    cause: enumeration(enums.ProbeCause, PROBE_CAUSES),
    resource: text,
    address: optional(text),
    port: optional(count),
    protocol,
    backendName: optional(text),
    reason: publicText,
    since: number,
  }),
);

export const probeResults = optionalItems(
  dictionary(
    shared(record<ProbeResult>({ ports: probedPorts, answered: probedPorts, isProbed: flag, failures: probeFailures })),
  ),
);

const aspect = enumeration(enums.Aspect, ASPECTS);

const comparison = record<Comparison>({
  holder: text,
  compared: list(aspect),
  untested: list(record<UntestedAspect>({ aspect, reason: publicText })),
  differences: list(difference),
  servesNobody: flag,
  arpDoubt: optional(publicText),
  servedAt: optional(number),
  leavesFor: optional(nameList),
  isInherited: optional(flag),
});
export const restartResults = optionalItems(
  dictionary(
    record<RestartResult>({
      test: number,
      state: enumeration(enums.RestartState, RESTART_STATES),
      loss: optional(text),
      skippedTests: optionalItems(list(skippedTest)),
      isReload: optional(flag),
    }),
  ),
);

const servedCertificates = record<ServiceCertificates>({
  expiring: list(record<ServedCertificate>({ site: text, expiresAt: number })),
});

export const addressOwner = union<Owner>({
  node: { node: text },
  outside: { server: text },
  unidentified: { server: text },
  nobody: {},
});

const providerReport = record<ProviderReport>({
  access: optional(
    union<ProviderAccess>({ works: {}, untested: {}, refused: { reason: text }, unavailable: { reason: text } }),
  ),
  server: optional(text),
  sighting: optional(record<Sighting>({ owner: addressOwner, sequence: count })),
  isBlind: optional(flag),
  delivery: optional(enumeration(enums.Delivery, DELIVERIES)),
  isOverdue: optional(flag),
  isCutOff: optional(flag),
  isContested: optional(flag),
  lostTurn: optional(count),
});
export const providerReports = optionalItems(dictionary(providerReport));

export const nodeConditions = record<NodeConditions>({
  readiness: readinessProblems,
  outdated: readinessProblems,
  addresses: addressFindings,
  checks: checkResults,
  backends: optionalItems(dictionary(enumeration(enums.BackendTrend, BACKEND_TRENDS))),
  retried: optionalItems(dictionary(operationRecord)),
  files: optional(fileReport),
  installing: optional(text),
  isExecutorHung: optional(flag),
  restarts: restartResults,
  machine: optional(machineFacts),
  alerts: alertFailures,
  probes: probeResults,
  probeDoubts: optionalItems(dictionary(enumeration(enums.ProbeDoubt, PROBE_DOUBTS))),
  providers: providerReports,
  comparisons: optionalItems(dictionary(shared(comparison))),
  certificates: optionalItems(dictionary(servedCertificates)),
  slowness,
  lateVoters,
});

export const nodeStatus: Codec<NodeStatus> = record<Live<NodeStatus>>({
  state: enumeration(enums.NodeState, ["unseen", "member", "lost", "fenced", "left"]),
  incarnation: count,
  epoch: count,
  wasQuorate: optional(flag),
  requestIds: optionalItems(list(text)),
  awaited: optional(record<RestartGrace>({ since: number, until: number })),
  watchdogMs: optional(number),
  restartTimeoutMs: optional(number),
  attributes: stringMap,
  conditions: optional(nodeConditions),
  operations: dictionary(operationRecord),
});

export const fencingAction = enumeration(enums.FencingAction, ["reboot", "off", "on"]);

export const fencingRecord = record<FencingRecord>({
  id: text,
  target: text,
  action: fencingAction,
  origin: text,
  delegate: text,
  device: text,
  state: enumeration(enums.FencingState, ["pending", "succeeded", "failed"]),
  reason: text,
  time: number,
  progress: text,
  until: optional(number),
  seen: optional(flag),
  tookMs: optional(number),
  interrupted: optional(flag),
  cause: optional(publicText),
  failedDevices: optionalItems(list(text)),
  leavesRunning: optional(flag),
  followsMetadata: optional(flag),
  timesOutAt: optional(number),
});

export const oneShotRequest = union<OneShotRequest>({
  move: { resource: text, to: optional(text), from: optional(text) },
  restart: {
    resource: text,
    after: dictionary(count),
    test: optional(
      record<NonNullable<RestartRequest["test"]>>({
        id: number,
        clone: text,
        resources: list(text),
        incarnations: dictionary(count),
      }),
    ),
    parameters: optional(record<NonNullable<RestartRequest["parameters"]>>({ clone: text, digest: text })),
    change: optional(enumeration(enums.ChangeState, ["running", "halted"])),
  },
  fence: { node: text, action: optional(enumeration(enums.FencingAction, ["reboot", "off"])) },
});

export const quorumStatus = record<QuorumStatus>({
  view: viewId,
  quorate: flag,
  votes: count,
  expected: count,
  requiredVotes: count,
  laterBoots: optional(nameList),
  note: publicText,
});

export const leaseStatus = record<LeaseStatus>({ expired: flag, until: number });

export const ticketStatus = record<TicketStatus>({
  granted: flag,
  standby: flag,
  lastGranted: optional(number),
  attributes: stringMap,
  grantId: optional(text),
  arbitration: optional(
    record<TicketArbitration>({
      holder: optional(text),
      phase: text,
      target: optional(text),
      waitMs: optional(number),
      until: optional(number),
      problem: optional(text),
      sites: optional(nameList),
    }),
  ),
});

export const addressHolders = list(record<AddressHolder>({ resource: text, node: text, isTakenDown: flag }));

export const clusterStatus: Codec<ClusterStatus> = record<Live<ClusterStatus>>({
  nodes: dictionary(nodeStatus),
  fencing: list(fencingRecord),
  oneShotRequests: list(oneShotRequest),
  requestIds: optionalItems(list(text)),
  quorum: optional(quorumStatus),
  leases: optional(leaseStatus),
  addressHolders: optionalItems(addressHolders),
  tickets: optionalItems(dictionary(ticketStatus)),
  schedulerError: optional(text),
  startupWaitUntil: optional(number),
});
