/**
 * The conditions of a node: what its subsystems have found, as the scheduler and the status need it. They last as long
 * as transient attributes do, but only the cluster can change them, and rules cannot refer to them.
 */

import type { Name, NodeName, ResourceId } from "../../model/names.js";
import type { Values } from "../configuration.js";
import type { ShieldedFile } from "../files/access.js";
import type { CanaryReport } from "../files/canary-report.js";
import type { SkippedTest } from "../files/skipped-tests.js";
import type { OperationRecord } from "../operations/operation-record.js";
import type { BackendTrend } from "./backend-attributes.js";
import type { CheckResults } from "./check-results.js";
import type { Comparisons } from "./comparisons.js";
import type { FenceAgentReport } from "./fence-agents.js";
import type { ProbeDoubts, ProbeResults } from "./probe-results.js";
import type { ProviderReports } from "./provider-reports.js";
import type { ReadinessProblems } from "./readiness.js";
import type { ServedCertificates } from "./served-certificates.js";
import type { AddressFindings } from "./two-node.js";

export interface NodeConditions {
  /** The problems that the node's readiness tests have found. */
  readonly readiness: ReadinessProblems;
  /** Set by the DC: the resources whose managed files the node lacks. Each is `blocked`. */
  readonly outdated: ReadinessProblems;
  /** In `two-node-mode=availability`: what the node has found on the network of each leased address. */
  readonly addresses: Readonly<Record<ResourceId, AddressFindings>>;
  /** The results of the health checks that run on the node. */
  readonly checks: CheckResults;
  /** Set by the DC, by `Backend.id`. A backend that has just appeared with servers has no entry yet. */
  readonly backends?: Readonly<Record<string, BackendTrend>>;
  /** The results of the address probe for the services that the node holds. They move nothing by themselves. */
  readonly probes?: ProbeResults;
  /** Set by the DC: why a failure in `probes` may not be an outage. They move nothing. */
  readonly probeDoubts?: ProbeDoubts;
  /** What the node knows about each address that a provider moves. */
  readonly providers?: ProviderReports;
  /** Set by the DC: how the node compares with the holder of each service. */
  readonly comparisons?: Comparisons;
  /** Set by the DC: the expiring certificates that the node shows at the addresses of each service. They move nothing. */
  readonly certificates?: ServedCertificates;
  /** Set by the DC: the failures that retries have removed from the history (operations/retried-failures.ts). */
  readonly retried?: Readonly<Record<ResourceId, OperationRecord>>;
  /** Absent until the node has examined its managed files. */
  readonly files?: FileReport;
  /** Set by the DC: the id of the rollout whose files the node is to install. */
  readonly installing?: Name;
  /** The node's tests in rolling restarts. */
  readonly restarts?: RestartResults;
  readonly machine?: MachineFacts;
  /** The alerts whose agents fail on the node. */
  readonly alerts?: readonly AlertFailure[];
  /** Set by the DC, from the node's heartbeats. */
  readonly isExecutorHung?: boolean;
  /** Only in a cluster with leases (cluster/lease/lapses.ts). */
  readonly slowness?: Slowness | undefined;
  /** The leases of the node keep lapsing because these voters answer late (cluster/lease/late-voters.ts). It moves nothing. */
  readonly lateVoters?: LateVoters | undefined;
}

/** `stalled`: the daemon has just stalled. `lapsing`: its leases have lapsed repeatedly by its own fault. */
export const SLOWNESSES = ["stalled", "lapsing"] as const;
export type Slowness = (typeof SLOWNESSES)[number];

export interface LateVoters {
  readonly nodes: readonly NodeName[];
  readonly hasWitness: boolean;
}

export interface AlertFailure {
  /** The id of the alert. Empty in the public view. */
  readonly alert: string;
  readonly reason: string;
  /** A message about the verdict has not been delivered, and the node will try again. */
  readonly isRetrying?: boolean;
  /** The receiver has refused a message for this reason, and has then accepted a later one. */
  readonly hasSkipped?: boolean;
}

/** The facts about a node's machine on which fencing depends. */
export interface MachineFacts {
  /** A hypervisor can pause the machine, along with its watchdog. */
  readonly virtual?: boolean;
  /** Absent unless sbd is running. */
  readonly sbd?: SbdDaemon;
  /** The agents of the configured fence devices, as installed on this machine. */
  readonly fenceAgents?: readonly FenceAgentReport[];
  /** The latest result of each device whose monitor a client has run from this machine. */
  readonly deviceResponses?: readonly DeviceResponse[];
}

export interface DeviceResponse {
  readonly device: ResourceId;
  readonly hasFailed: boolean;
  /** In milliseconds since 1970. */
  readonly time: number;
}

export interface SbdDaemon {
  /** The disks that it watches. Each has the path that sbd was given, followed by the other paths of the device. */
  readonly disks: readonly { readonly paths: readonly string[] }[];
  readonly hasWatchdog: boolean;
}

export const NO_CONDITIONS: NodeConditions = { readiness: {}, outdated: {}, addresses: {}, checks: {} };

export interface FileReport {
  /** By path, the `rollout` of the version that the node has installed and loaded. */
  readonly installed: Readonly<Record<string, Name>>;
  /** By path, how the file has been changed since. */
  readonly drift: Values;
  /** Absent if the node does not look for them. */
  readonly shielded?: readonly ShieldedFile[];
  /** Why the last attempt to install the files, or to reload a resource after that, failed. */
  readonly error?: string;
  /** The node's verdict on a rollout. */
  readonly rollout?: RolloutVerdict;
}

export interface RolloutVerdict {
  readonly id: Name;
  /**
   * - `valid`: nothing has failed so far. `testing`: the same, but the canary test has not ended.
   * - `invalid`: validation failed. `failed`: the installation, reload or monitor failed. `harmful`: the canary test failed.
   */
  readonly state: "valid" | "testing" | "invalid" | "failed" | "harmful";
  readonly reason: string;
  /** Absent if there are none. */
  readonly skippedTests?: readonly SkippedTest[];
  /** Present once a canary test has ended. */
  readonly report?: CanaryReport;
}

/**
 * `ready`: the node has its baseline, and has not restarted yet. `testing`: it runs the resources again. `passed`: it
 * serves all that it did before. `worse`: it does not.
 */
export const RESTART_STATES = ["ready", "testing", "passed", "worse"] as const;

export interface RestartResult {
  /** The `test.id` of the request. */
  readonly test: number;
  readonly state: (typeof RESTART_STATES)[number];
  /** The node's losses in this restart or the one before, as a clause. Absent once it has passed. */
  readonly loss?: string;
  /** Absent if there are none. */
  readonly skippedTests?: readonly SkippedTest[];
  /** The node has reloaded the resource, and not restarted it. */
  readonly isReload?: boolean;
}

/** By the id of the clone, or of a reloaded resource that is not cloned. */
export type RestartResults = Readonly<Record<ResourceId, RestartResult>>;
