/**
 * The interface between the pure core of a node and its host: the inputs that the core handles and the effects that it
 * requests. The daemon implements it with sockets, files and processes, and the simulator with virtual ones.
 *
 * A host must:
 *   - deliver one input at a time, with the current clocks, and execute the effects of each step in order;
 *   - arm one timer for `nextDeadline(state)`, and deliver `time` when it expires;
 *   - complete every effect that has a `correlationId` exactly once, in a later step, with an input of the same id.
 */

import type { DriverCall, DriverResult } from "../addresses/providers/driver.js";
import type { AlertRun } from "../alerts/alert-runs.js";
import type { AlertResult } from "../alerts/failures.js";
import type { AddressedMessage } from "../alerts/verdict-news.js";
import type { DeclaredFile } from "../cib/applied-file/declarations.js";
import type { AgentName } from "../cib/configuration.js";
import type { CheckResult } from "../cib/health/check-results.js";
import type { CheckRun } from "../cib/health/check-settings.js";
import type { MachineFacts } from "../cib/health/conditions.js";
import type { DiskTest } from "../cib/health/disk-tests.js";
import type { FenceAgentReport } from "../cib/health/fence-agents.js";
import type { AddressRepair } from "../cib/membership/address-repair.js";
import type { ClusterKey, Keyring } from "../cib/membership/credentials.js";
import type { ForcedBoot } from "../cib/membership/forced-boot.js";
import type { EtcdOptions, MembershipConfig, WitnessOptions } from "../cib/membership/membership-config.js";
import type { OperationSpec } from "../cib/operations/operation-spec.js";
import type { TraceSettings } from "../cib/options/tracing.js";
import type { PrivilegedPath } from "../cib/privileged-paths.js";
import type { Feature } from "../cib/revisions/feature-level.js";
import type { Revision, SecretValues } from "../cib/revisions/revision.js";
import type { EtcdRequest, EtcdResult } from "../cluster/etcd/messages.js";
import type { LeaseEffect } from "../cluster/lease/state.js";
import type { Heartbeat } from "../cluster/membership/heartbeat.js";
import type { WitnessRequest, WitnessResponse } from "../cluster/witness/messages.js";
import type { Inspection, InspectionRequest, PortAttempt, PortRequest, ProbedServer } from "../health/probe/tasks.js";
import type { FirewallResult, FirewallTest, NodeSurvey, NodeSurveyRequest } from "../health/survey/node-survey.js";
import type { Survey, SurveyRequest } from "../health/survey/survey.js";
import type { JournalEntry } from "../journal/entry.js";
import type { Millis } from "../model/duration.js";
import type { Name, NodeName, ResourceId } from "../model/names.js";
import type { ExitCode } from "../model/ocf.js";
import type { PublicText } from "../model/public-text.js";
import type { Shortage } from "../model/shortage.js";
import type { TraceEvent } from "../model/trace.js";
import type { ViewId } from "../model/view-id.js";
import type { FenceAgentResult, FenceAgentSpec } from "../resources/fencing/agent-call.js";
import type { SchedulerJob, SchedulerResult } from "../resources/planner/scheduler-job.js";
import type { Endpoint, RemovalNotice, SealedAnnouncement } from "./announcement.js";
import type { Request, Response } from "./client-api.js";
import type { FileTask, FileTaskResult } from "./file-tasks.js";
import type { HostTask, HostTaskResult, HostTaskRun } from "./host-tasks.js";
import type { PeerMessage, StorageHealth, TrafficQuery } from "./peer-messages.js";
import type { Preflight } from "./preflight.js";
import type { Traffic } from "./traffic.js";

export type NodeInput =
  /** The timer has expired. Hosts may deliver this early or late. */
  | { readonly kind: "time" }
  /** Inputs that were waiting together, chosen by `takeInput` (node/batches.ts). A host need not form batches. */
  | { readonly kind: "batch"; readonly inputs: readonly NodeInput[] }
  /** An authenticated heartbeat from a configured peer. */
  | {
      readonly kind: "heartbeat";
      readonly from: NodeName;
      readonly link: number;
      readonly heartbeat: Heartbeat;
      readonly connection?: ConnectionSample;
    }
  /** An authenticated announcement from any machine. `address` is its source, which is not authenticated. */
  | ({ readonly kind: "announcement"; readonly link: number; readonly address: string } & SealedAnnouncement)
  /** A message from a peer. The messages of one incarnation arrive in order and at most once. */
  | { readonly kind: "message"; readonly from: NodeName; readonly incarnation: number; readonly message: PeerMessage }
  /** The peer closed its last connection without a goodbye frame (node/fencer/restart-grace.ts). */
  | { readonly kind: "connection-closed"; readonly peer: NodeName; readonly incarnation: number }
  /**
   * The links on which this node cannot send, because the local address is missing or the interface has no carrier.
   * Delivered whenever the set changes. The set is initially empty.
   */
  | { readonly kind: "carrier"; readonly linksWithoutCarrier: readonly number[] }
  /**
   * An interface or its addresses have changed, whether or not the cluster's links use it. With `hasSameNetworks`, only
   * addresses have come or gone, and each interface is in the same networks as before.
   */
  | { readonly kind: "network-changed"; readonly hasSameNetworks?: boolean }
  /** A worker process of the daemon has died or hung. `reason` begins with its name. */
  | { readonly kind: "worker-failed"; readonly worker: Name; readonly reason: string }
  /** The executor has left a ping unanswered or is being replaced, or it responds again. */
  | { readonly kind: "executor-silence"; readonly isSilent: boolean }
  | { readonly kind: "readiness-checked"; readonly correlationId: number; readonly result: ReadinessResult }
  | { readonly kind: "alert-finished"; readonly result: AlertResult }
  /** A message from alerts/verdict-tracker.ts. `follows` is the `entryKey` of the last message that the tracker knew. */
  | { readonly kind: "verdict-changed"; readonly message: AddressedMessage; readonly follows: string | undefined }
  | { readonly kind: "traffic-read"; readonly query: TrafficQuery; readonly traffic: Traffic | undefined }
  | { readonly kind: "host-task-finished"; readonly task: HostTask; readonly result: HostTaskResult }
  /** A service that could not be inspected is left out. */
  | { readonly kind: "services-inspected"; readonly round: number; readonly inspections: readonly Inspection[] }
  /** `survey` is undefined if the node could not be surveyed. */
  | { readonly kind: "servers-surveyed"; readonly correlationId: number; readonly survey: Survey | undefined }
  /** `survey` is undefined if the node could not be surveyed. */
  | { readonly kind: "node-surveyed"; readonly origin: ComparisonOrigin; readonly survey: NodeSurvey | undefined }
  /** An address to which this node cannot send is left out. */
  | {
      readonly kind: "firewalls-tested";
      readonly origin: ComparisonOrigin;
      readonly results: readonly FirewallResult[];
    }
  | { readonly kind: "ports-tried"; readonly origin: ProbeOrigin; readonly attempts: readonly PortAttempt[] }
  | { readonly kind: "network-probed"; readonly correlationId: number; readonly result: NetworkProbeResult }
  | { readonly kind: "driver-finished"; readonly correlationId: number; readonly result: DriverResult }
  | { readonly kind: "file-task-finished"; readonly correlationId: number; readonly result: FileTaskResult }
  /** `isInDoubt`: the write failed, but a restart might nevertheless find the record on disk. */
  | {
      readonly kind: "persisted";
      readonly correlationId: number;
      readonly error?: string;
      readonly isInDoubt?: boolean;
    }
  | { readonly kind: "operation-finished"; readonly correlationId: number; readonly result: OperationResult }
  | { readonly kind: "fence-agent-finished"; readonly correlationId: number; readonly result: FenceAgentResult }
  | {
      readonly kind: "fence-agents-described";
      readonly agents: readonly string[];
      readonly reports: readonly FenceAgentReport[];
    }
  | { readonly kind: "scheduler-finished"; readonly correlationId: number; readonly result: SchedulerResult }
  /** Completes the watchdog action `open`. `error` is present if it failed. */
  | { readonly kind: "watchdog-opened"; readonly error?: string }
  /** Completes the `query-witness` effect whose request has this `number`. */
  | { readonly kind: "witness-query-finished"; readonly number: number; readonly outcome: WitnessQueryOutcome }
  | { readonly kind: "etcd-finished"; readonly correlationId: number; readonly result: EtcdResult }
  /** The first result of a health check since `set-check`, or a changed one. */
  | { readonly kind: "check-changed"; readonly resource: ResourceId; readonly result: CheckResult }
  /** Somebody else has restarted a unit, so its check has begun a new start period. Precedes the monitor's result. */
  | { readonly kind: "check-restarted"; readonly resource: ResourceId }
  /** Completes `test-shortage`. The host also sends it when a health check or its own work has met a shortage. */
  | { readonly kind: "shortage-tested"; readonly shortage: Shortage | undefined }
  /** systemd is still working on the resource's unit, so the operation is not overdue. The executor enforces its limit. */
  | { readonly kind: "operation-extended"; readonly resource: ResourceId }
  /** A watched process of a running resource has exited. */
  | {
      readonly kind: "process-exited";
      readonly resource: ResourceId;
      /** Somebody may be restarting the unit of a proxy, so only a monitor can tell whether it has failed. */
      readonly mayBeRestart?: boolean;
    }
  /** An IP address of a running resource was removed from its interface. `description` is for display. */
  | { readonly kind: "address-removed"; readonly resource: ResourceId; readonly description: string }
  /** The interface that has an IP address of a running resource lost its carrier. */
  | { readonly kind: "address-lost-carrier"; readonly resource: ResourceId }
  /**
   * Whether this node's lease gate is confirmed. It starts unconfirmed, and this is delivered on every change. Without
   * `problem`, every leased address here is silent `GATE_MARGIN_MS` after its latest `gateUntil`, whatever happens to
   * the daemon. `problem` names the cause and the remedy; only the address lifetime can then be relied on.
   */
  | { readonly kind: "lease-gate"; readonly problem?: string }
  /**
   * The addresses whose gate is closed because a renewal has not reached the kernel, each with the monotonic time of the
   * closure. It replaces the previous report.
   */
  | { readonly kind: "late-renewals"; readonly closedSince: Readonly<Record<ResourceId, Millis>> }
  /**
   * The agent of a running resource changed its handover data. Delivered before the operation's result. It is urgent
   * unless a monitor wrote it, or the agent did between operations.
   */
  | { readonly kind: "handover-data"; readonly resource: ResourceId; readonly text: string; readonly isUrgent: boolean }
  /** A request from a local client. The core responds with exactly one `reply` of the same id. */
  | { readonly kind: "request"; readonly id: number; readonly author: string; readonly request: Request }
  /** The host denied a client's request for lack of permission. The core records this in the journal. */
  | { readonly kind: "refused"; readonly author: string; readonly request: Request; readonly message: string }
  /** `problem` is a sentence that names the cause and the remedy. Absent if the test passed. */
  | { readonly kind: "preflight-finished"; readonly correlationId: number; readonly problem?: string }
  /**
   * A datagram from the address of the peer `from` was not accepted, or an authentic one came from another `address`
   * than the configured one. Anyone can cause this input, so it must affect nothing but the display.
   */
  | { readonly kind: "heartbeat-hint"; readonly from: NodeName; readonly hint: HeartbeatHint }
  /** quorate.yaml has changed, or how it compares with the cluster. At first it has no resources and no problem. */
  | { readonly kind: "node-file"; readonly file: NodeFileReport }
  /** The key file has changed. */
  | { readonly kind: "key-file"; readonly path: Name; readonly content: KeyFileContent }
  /** Completes `generate-key`. */
  | { readonly kind: "key-generated"; readonly key: ClusterKey }
  | { readonly kind: "witness-key-updated"; readonly correlationId: number; readonly stored: boolean }
  /** Requests a clean shutdown: move all resources away, leave the cluster, then `exit`. */
  | { readonly kind: "shutdown" }
  /** Requests an announced restart: tell the cluster, then `exit` with the resources still running. */
  | { readonly kind: "restart" }
  /** The facts about this machine have changed. There are none at first. The end of sbd is reported within a second. */
  | { readonly kind: "machine-facts"; readonly facts: MachineFacts }
  /** The peer's machine has answered a `probe-machine`, or its silence would prove nothing. */
  | { readonly kind: "machine-may-be-up"; readonly peer: NodeName };

export interface NodeFileReport {
  /** Absent if the file is invalid or has no resources. */
  readonly content?: FileContent;
  /** Why the file is invalid or differs from the cluster, and the remedy. Continues "quorate.yaml on NODE". */
  readonly problem?: PublicText;
}

export interface FileContent extends DeclaredFile {
  /** Covers the cluster's name, the membership configuration, `configuration` and `arbitration`. */
  readonly digest: string;
  /** The tokens in the files that the set-ups name. They are read only for the first configuration. */
  readonly secrets?: SecretValues;
}

export type NodeEffect =
  /** Sends the heartbeat on every link. */
  | { readonly kind: "heartbeat"; readonly to: readonly NodeName[]; readonly heartbeat: Heartbeat }
  | ({ readonly kind: "announce"; readonly to: readonly Endpoint[] } & SealedAnnouncement)
  | { readonly kind: "send"; readonly to: readonly NodeName[]; readonly message: PeerMessage }
  | { readonly kind: "persist"; readonly correlationId: number; readonly record: DiskRecord }
  | { readonly kind: "run-operation"; readonly correlationId: number; readonly operation: OperationRun }
  /** The host skips the operation if it has not begun, unless it is a stop. `operation-finished` follows in any case. */
  | { readonly kind: "withdraw-operation"; readonly correlationId: number }
  /**
   * Checks whether a resource could start, or without `operation` the node as a whole. It must not wait for the
   * resource's operations or delay them. Completed by `readiness-checked`.
   */
  | {
      readonly kind: "check-readiness";
      readonly correlationId: number;
      readonly operation?: OperationSpec;
      /** Takes the place of the agent's own check. */
      readonly disk?: DiskTest;
      /** For the node as a whole: the files that only root should be able to change. */
      readonly paths?: readonly PrivilegedPath[];
    }
  /** Tests whether the daemon can open files and start a program. Completed by `shortage-tested`. */
  | { readonly kind: "test-shortage" }
  /**
   * Starts or changes a health check, or without `run` ends it and forgets its result. A changed check keeps its result.
   * With `resumes`, it continues from the result that an earlier daemon had. The host responds with `check-changed`.
   */
  | {
      readonly kind: "set-check";
      readonly resource: ResourceId;
      readonly run: CheckRun | undefined;
      readonly resumes: boolean;
      /** The check has left the configuration, so the host also forgets who may answer it. */
      readonly isDeleted?: boolean;
    }
  /** Completed by `file-task-finished`. */
  | { readonly kind: "run-file-task"; readonly correlationId: number; readonly task: FileTask }
  /** Completed by `services-inspected`. */
  | { readonly kind: "inspect-services"; readonly round: number; readonly requests: readonly InspectionRequest[] }
  /** Completed by `servers-surveyed`. */
  | { readonly kind: "survey-servers"; readonly correlationId: number; readonly request: SurveyRequest }
  /** Completed by `node-surveyed`. */
  | { readonly kind: "survey-node"; readonly origin: ComparisonOrigin; readonly request: NodeSurveyRequest }
  /** Completed by `firewalls-tested`. */
  | { readonly kind: "test-firewalls"; readonly origin: ComparisonOrigin; readonly tests: readonly FirewallTest[] }
  /** Completed by `ports-tried`. */
  | { readonly kind: "try-ports"; readonly origin: ProbeOrigin; readonly requests: readonly PortRequest[] }
  /** Completed by `network-probed`. */
  | { readonly kind: "probe-network"; readonly correlationId: number; readonly probe: NetworkProbe }
  /** Completed by `driver-finished`, within `DRIVER_TIMEOUTS_MS`. It must not wait for the resource's operations. */
  | { readonly kind: "run-driver"; readonly correlationId: number; readonly call: DriverCall }
  /** Reads the figures that a proxy's monitor has kept. Answered with `traffic-read`. */
  | { readonly kind: "read-traffic"; readonly query: TrafficQuery }
  /** Answered with `host-task-finished`. */
  | { readonly kind: "run-host-task"; readonly task: HostTaskRun }
  | { readonly kind: "run-fence-agent"; readonly correlationId: number; readonly run: FenceAgentSpec }
  /** Replaces the previous list. Answered with `fence-agents-described`, and again whenever a report changes. */
  | { readonly kind: "watch-fence-agents"; readonly agents: readonly string[] }
  /** Runs `runSchedulerJob`, on any thread. Completed by `scheduler-finished`. */
  | { readonly kind: "run-scheduler"; readonly correlationId: number; readonly job: SchedulerJob }
  | { readonly kind: "reply"; readonly id: number; readonly response: Response }
  /** Completed once, by `witness-query-finished`. Queries may complete out of order. */
  | { readonly kind: "query-witness"; readonly witness: WitnessOptions; readonly request: WitnessRequest }
  /** Completed by `etcd-finished`, after `timeoutMs` at the latest. Requests may be applied and completed out of order. */
  | {
      readonly kind: "etcd-request";
      readonly correlationId: number;
      readonly etcd: EtcdOptions;
      readonly request: EtcdRequest;
      readonly timeoutMs: Millis;
    }
  /** Switches the links to these keys, and writes the current one to the key file. */
  | { readonly kind: "keyring"; readonly keyring: Keyring }
  /** Requests a random cluster key. Completed once, by `key-generated`. */
  | { readonly kind: "generate-key" }
  /** Completed once, by `witness-key-updated`. */
  | { readonly kind: "update-witness-key"; readonly correlationId: number; readonly update: WitnessKeyUpdate }
  /** Reconfigures the links for the nodes and addresses in `membership`, the new membership configuration. */
  | { readonly kind: "membership-config"; readonly membership: MembershipConfig }
  /** Sets the interval of the keepalives on connections to peers. Initially it is `NodeSettings.tokenMs`. */
  | { readonly kind: "keepalive-interval"; readonly intervalMs: Millis }
  /**
   * Completed once, by `preflight-finished`. The host keeps listening on the tested addresses for a while, and on its
   * old ones after the change, so that members may apply the change at different times.
   */
  | { readonly kind: "run-preflight"; readonly correlationId: number; readonly preflight: Preflight }
  /** Selects the links for messages to `peer`, best first. All links are used initially, and while none works. */
  | { readonly kind: "route"; readonly peer: NodeName; readonly links: readonly number[] }
  /** Checks whether the peer's machine is up, even without a daemon. Answered by `machine-may-be-up`, or not at all. */
  | { readonly kind: "probe-machine"; readonly peer: NodeName; readonly addresses: readonly string[] }
  /** Checks whether a firewall may hide a silent peer. Answered by a `heartbeat-hint`, or not at all. */
  | { readonly kind: "probe-firewall"; readonly peer: NodeName; readonly addresses: readonly string[] }
  /** Connectivity has been restored: announce all local resource addresses again. */
  | { readonly kind: "network-healed" }
  /**
   * Controls the watchdog. `open` arms it and is completed by one `watchdog-opened`. `feed` restarts its timeout.
   * `disarm` stops it before the daemon exits; `empty` records that no resources are left running on this node.
   */
  | { readonly kind: "watchdog"; readonly action: WatchdogAction; readonly empty?: true }
  /**
   * Sets the kernel lifetime of the resource's IP addresses. 0 removes them now, and Infinity makes them permanent.
   * Without `seconds` the lifetime stays as it is.
   *
   * The gate passes the addresses' packets until the monotonic time `gateUntil`, which replaces the previous one.
   * Without `gateUntil` the addresses are not gated: emit that when the resource has stopped or migrated away, too.
   * To gate a start, emit this before its `run-operation`, and renew it while the operation runs. Keep passing
   * `gateUntil` while the gate is unconfirmed (the end of the longer lease), so that the host can recover.
   *
   * An agent must not add the addresses after the monotonic time `addUntil`, which also replaces the previous one.
   */
  | LeaseEffect
  /** Sets up the lease gate, or removes it. Initially there is none. The host responds with `lease-gate` inputs. */
  | { readonly kind: "use-lease-gate"; readonly enabled: boolean }
  /** Replaces the local agent's handover data with data from another node. */
  | { readonly kind: "handover-data"; readonly resource: ResourceId; readonly text: string }
  /** Sets or removes a resource's entry in `DiskState.activeResources`, before any later operation. Best effort. */
  | { readonly kind: "record-active"; readonly resource: ResourceId; readonly spec: ActiveRecord | undefined }
  /** The deleted proxy needs no further operation on this node. Best effort, and repeated by every daemon. */
  | { readonly kind: "release-proxy"; readonly resource: ResourceId; readonly release: ProxyRelease }
  /** Replaces the guards of all units, including those of earlier daemons. Permits change before any later operation. */
  | { readonly kind: "set-start-guards"; readonly guards: readonly StartGuard[] }
  /** Reboots this machine immediately. Any later effects of the step apply only if the reboot fails. */
  | { readonly kind: "reboot" }
  /** Runs an alert agent. The host may report `alert-finished`. Alerts to the same recipient run in order. */
  | { readonly kind: "alert"; readonly run: AlertRun }
  /** The result of `clusterState` has changed: notify the subscribers. */
  | { readonly kind: "changed" }
  | { readonly kind: "trace"; readonly event: TraceEvent }
  /** Exits the daemon, after a shutdown request or because continuing would be unsafe. */
  | {
      readonly kind: "exit";
      readonly code:
        | "shutdown"
        | "restart"
        | "fenced"
        | "outdated"
        | "stop-failed"
        | "new-incarnation"
        | "membership-lease-lost";
      readonly reason: string;
      /** The daemon must not be restarted until an administrator has investigated. */
      readonly final?: true;
      /** An administrator has stopped the daemon through the cluster, so it must not be restarted either. */
      readonly isRequested?: true;
    };

/** A leased address resource and its surroundings. */
export interface ProbeTarget {
  readonly resource: ResourceId;
  readonly addresses: readonly string[];
  /** If empty, the interface whose network contains the address. */
  readonly nic: string;
  /** If empty, the default gateways of the interface. */
  readonly gateways: readonly string[];
  /** A provider delivers the addresses, so their interface is that of the default route. */
  readonly isRouted?: boolean;
}

/**
 * `gateway` pings the gateways. `address` sends ARP or NDP requests for the addresses, and for those in `peer`.
 * `delivery` reaches the addresses as a client would, with a ping and with a handshake on each of `ports`. A reset is a
 * response too. It asks nothing if this node has one of the addresses. `carrier` asks for the addresses too, and finds out
 * within `waitMs` which of the checks and proxies depend on an interface without carrier.
 */
export type NetworkProbe = ProbeTarget & { readonly waitMs: Millis } & (
    | { readonly kind: "gateway" }
    | { readonly kind: "address"; readonly peer: readonly string[] }
    | { readonly kind: "delivery"; readonly ports: readonly number[] }
    | { readonly kind: "carrier"; readonly checks: readonly ResourceId[]; readonly proxies: readonly ProbedServer[] }
  );

export interface CarrierFindings {
  /** Only the checks that were passing. */
  readonly checks: readonly {
    readonly resource: ResourceId;
    /** One of the probe's own attempts has passed. */
    readonly hasPassed: boolean;
    /** The target is behind an interface without carrier, or is a local server that is connecting through one. */
    readonly needsLostLink: boolean;
    /** The duration of the last regular attempt that has passed. */
    readonly usualMs: Millis;
  }[];
  /** The ids of the backends whose usable servers are all behind an interface without carrier. */
  readonly backends: readonly string[];
}

export interface NetworkProbeResult {
  /** Whether any gateway, or another host with any of the addresses, responded. Absent if there was nothing to ask. */
  readonly responded?: boolean;
  readonly peerResponded?: boolean;
  /** For a gateway probe: how often the address's interface has lost or gained its carrier. Absent if there is none. */
  readonly carrierChanges?: number | undefined;
  /** For a gateway probe: the address's interface has no carrier, is down, or is missing. */
  readonly isLinkDown?: boolean;
  /** For a carrier probe. Absent if the address's own interface is unusable too. */
  readonly findings?: CarrierFindings;
}

/** The round of another node's address probe for which this node tries ports. */
interface ProbeOrigin {
  readonly holder: NodeName;
  readonly view: ViewId;
  readonly round: number;
}

/** The round of the DC's comparison of standbys for which this node makes observations. */
type ComparisonOrigin = Omit<ProbeOrigin, "holder">;

export type HeartbeatDirection = "inbound" | "outbound";

export type HeartbeatHint =
  | { readonly setting: "firewall"; readonly direction: HeartbeatDirection }
  | { readonly setting: "key" | "cluster" | "protocol" }
  | { readonly setting: "address"; readonly link: number; readonly address: Name };

/** The state of the message connections with a peer, at the moment when one of its heartbeats arrives. */
export interface ConnectionSample {
  /** Bytes from the peer's current daemon, excluding handshakes and repeats. Keepalives increase it once per token. */
  readonly receivedBytes: number;
  /** The number of the oldest message to the peer that it has not confirmed, if there is one. */
  readonly undelivered?: number | undefined;
  /** The likely cause if it stops growing. Continues the sentence "heartbeats arrive but ...". */
  readonly diagnosis: PublicText;
}

export interface WitnessKeyUpdate {
  readonly witness: WitnessOptions;
  /** `stage`: accept this key too. `commit`: accept only this key. */
  readonly action: "stage" | "commit";
  /** The host sends the witness only a key derived from it. */
  readonly key: ClusterKey;
}

export type WitnessQueryOutcome =
  | { readonly kind: "answered"; readonly response: WitnessResponse }
  /** No answer arrived within a third of the requested lease. `reason` is for display. */
  | { readonly kind: "failed"; readonly reason: string };

/** A record that the host must write and sync before it delivers `persisted`. */
export type DiskRecord =
  /** At least the highest epoch that this node has promised or used. */
  | { readonly kind: "epoch"; readonly epoch: number }
  /** The next start's incarnation is greater than this one. */
  | { readonly kind: "incarnation"; readonly incarnation: number }
  /** Whether this node may have acknowledged an extended claim that is still running (leases/extension.ts). */
  | { readonly kind: "lease-extension"; readonly isPossible: boolean }
  /** The cluster has retired the key with this digest, which this node was using (peers/retired-key.ts). */
  | { readonly kind: "retired-key"; readonly digest: string }
  /** This node has been resynchronised, so its storage health becomes `intact`. */
  | { readonly kind: "recovered" }
  /** This node was synchronised only with a view outside its cluster, so its storage health becomes `empty` again. */
  | { readonly kind: "unsynchronised" }
  /** This node has learned of its removal. Without `notice`, it is listed again. */
  | { readonly kind: "removal-notice"; readonly notice: RemovalNotice | undefined }
  /** Quorum is being forced on this node (peers/forced-boots.ts). */
  | { readonly kind: "forced-boot"; readonly boot: ForcedBoot }
  /** Appended to the revision history. The newest revision there is the current one. */
  | { readonly kind: "revision"; readonly revision: Revision }
  /** Appended to the journal. Nothing waits for it, and it must delay no other record. */
  | { readonly kind: "journal"; readonly entries: readonly JournalEntry[] };

/** The contents of the state directory at start-up. */
export interface DiskState {
  readonly epoch: number;
  /** Defaults to `intact`. */
  readonly storageHealth?: StorageHealth;
  /** The latest `lease-extension` record. Defaults to false. */
  readonly isLeaseExtensionPossible?: boolean;
  /** The latest `retired-key` record. */
  readonly retiredKeyDigest?: string;
  /** From the latest `removal-notice` record. */
  readonly removalNotice?: RemovalNotice | undefined;
  /** From the latest `forced-boot` record. */
  readonly forcedBoot?: ForcedBoot;
  /** Messages that describe the damaged or missing files found at this start. */
  readonly damage?: readonly string[];
  /** In any order. */
  readonly revisions: readonly Revision[];
  /** The newest journal entries, in order. */
  readonly journal?: readonly JournalEntry[];
  /**
   * The resources that earlier daemons have recorded with `record-active` since the machine booted. From the run
   * directory.
   */
  readonly activeResources?: readonly ActiveRecord[];
  /** The previous daemon of this boot has ended without an `exit` effect. */
  readonly hasCrashed?: boolean;
}

/** The operation that holds the definition of a resource that may be active. */
export interface ActiveRecord extends OperationSpec {
  readonly owedStop?: OwedStopCause;
}

/**
 * - `starting`: a start has no result yet, so the agent may still reject it
 * - `unconfirmed`: a start has failed, or a promote, demote or stop has not succeeded
 * - `excused`: a stop has failed with a definition that has never run
 */
export type OwedStopCause = "starting" | "unconfirmed" | "excused";

export interface OperationRun extends OperationSpec {
  /** Present if the agent's execution is to be traced. */
  readonly trace?: TraceSettings;
  /** This stop can wait no longer for a shortage to end. The host runs it if it has a chance to succeed. */
  readonly isLastAttempt?: true;
}

/**
 * The details that a built-in agent can report about a failure besides its exit code. Decisions use these, not the exit
 * reason.
 */
export interface FailureDetails {
  /** See `OperationRecord.isAddressConflict`. */
  readonly isAddressConflict?: boolean;
  /** The interface or network of an address is absent or down, so another resource may have to provide it. */
  readonly lacksInterface?: boolean;
  /** See `OperationRecord.notReady`. The core sets it, and so does a proxy whose unit somebody is restarting. */
  readonly notReady?: boolean;
  /** Only with `not-run`: the operation has changed nothing and found out nothing, because the node lacks this. */
  readonly shortage?: Shortage;
  /**
   * Only from the readiness test of a unit that must not run twice: the processes that its stop would leave running, and
   * the remedy. The exit reason may name a more urgent problem.
   */
  readonly leftover?: string;
}

export interface OperationResult extends FailureDetails {
  /**
   * How the agent finished:
   *   - `exited`: `rc` is the agent's exit code.
   *   - `timed-out`: the agent and all its children were killed.
   *   - `not-run`: the agent could not be started. `rc` is 5 (not installed), 4 (not executable) or 1.
   */
  readonly kind: "exited" | "timed-out" | "not-run";
  readonly rc: ExitCode;
  /** The agent's `ocf_exit_reason`, or a description of the failure. One line of bounded length. */
  readonly exitReason: string;
  readonly execMs: Millis;
  readonly queueMs: Millis;
  /**
   * The parameters whose change requires a restart instead of a reload. Present only if the agent supports reload and
   * the operation applied the given parameters.
   */
  readonly restartNames?: readonly string[];
  /** Set by the core, never by a host. See `OperationRecord.expiredStartPeriodMs`. */
  readonly expiredStartPeriodMs?: Millis;
}

/** Exit code 0 means ready, and 190 ready with a warning. */
export interface ReadinessResult extends Pick<OperationResult, "kind" | "rc" | "exitReason">, FailureDetails {
  /** `ready` is a check made for this purpose. `validate-all` stands in for agents that have none. */
  readonly method: "ready" | "validate-all" | "none";
  /** After the test of a mount has passed: the UUID of the file system, if it has one. */
  readonly filesystem?: string;
}

/** The settings that are constant while a node runs. */
export interface NodeSettings {
  readonly cluster: Name;
  readonly self: NodeName;
  /** The Quorate version, for display. */
  readonly version: string;
  /** The cluster's UDP and TCP port, for display. Absent in hosts without a network. */
  readonly port?: number;
  /** Replaces the features of this build, so that simulations can mix versions. */
  readonly features?: readonly Feature[];
  /** The content of the key file. Absent in hosts without encryption. */
  readonly clusterKey?: ClusterKey;
  /** The membership configuration in quorate.yaml, which includes this node. Used until the cluster provides one. */
  readonly membership: MembershipConfig;
  /** The last offline repair on this node. */
  readonly addressRepair?: AddressRepair;
  /** Greater than the incarnation of every earlier daemon on this node. */
  readonly incarnation: number;
  /** The token timeout: a peer that sends no heartbeat for this long is lost. A revision can override it. */
  readonly tokenMs: Millis;
  readonly watchdog?: WatchdogSettings;
  /** The host implements the `reboot` effect. */
  readonly canReboot?: true;
  /** A 32-bit number that changes with every boot of the machine. */
  readonly bootId?: number;
}

/** `reset` resets the machine now, without syncing its disks. If that fails, the device does so after its timeout. */
export type WatchdogAction = "open" | "feed" | "disarm" | "reset";

export interface WatchdogSettings {
  /** The time from the last feed to the reset of the machine. */
  readonly timeoutMs: Millis;
  /** True if no daemon has run since boot, or the last one left no resources running. */
  readonly emptyAtStart: boolean;
}

/** `exposed`: its mode admits other users. `untrusted`: another user can replace it. */
export type KeyFileFault = "missing" | "unreadable" | "malformed" | "exposed" | "untrusted";

export type KeyFileContent = { readonly kind: "key"; readonly key: ClusterKey } | { readonly kind: KeyFileFault };

/** The start guard of a resource that may be a systemd unit. */
export interface StartGuard {
  readonly agent: AgentName;
  /**
   * With the drop-in, systemd starts the unit and its parts only while it has a permit. It outlasts a reboot. `keep`
   * neither installs nor removes it. `yield` means `remove` if Pacemaker runs on the node, and otherwise `keep`.
   */
  readonly dropIn: "install" | "keep" | "yield" | "remove";
  /** A permit outlasts the daemon, but not a reboot. */
  readonly isPermitted: boolean;
}

/**
 * The treatment of the systemd unit of a deleted proxy.
 * - `restore`: it is started if the cluster found it running.
 * - `pass-on`: that waits until `successor`, which may need its ports, is deleted too.
 * - `forget`: it stays as it is.
 */
export type ProxyRelease =
  | { readonly kind: "restore" }
  | { readonly kind: "pass-on"; readonly successor: ResourceId }
  | { readonly kind: "forget" };
