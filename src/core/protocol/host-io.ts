/**
 * The border between a node's core and its world: everything that can happen to a node, and everything it can ask for.
 *
 * The daemon keeps it with sockets, disks and processes, the simulator with virtual ones. Whoever hosts a node
 * - hands in one input at a time, with the clocks, and carries out the effects of each step in order;
 * - arms one timer for `nextDeadline(state)` and then hands in `time`;
 * - answers every `persist`, `run-operation`, `run-fence-agent` and `think` exactly once, later, with an input of the same ticket.
 */

import type { AlertRun } from "../alerts/alert-runs.js";
import type { ClusterKey, Keyring } from "../cib/credentials.js";
import type { Feature } from "../cib/feature-level.js";
import type { MembershipConfig, WitnessOptions } from "../cib/membership-config.js";
import type { OperationSpec } from "../cib/operation-spec.js";
import type { Trace } from "../cib/options/tracing.js";
import type { Revision } from "../cib/revision.js";
import type { FenceAgentResult, FenceAgentSpec } from "../fencing/agent-call.js";
import type { JournalEntry } from "../journal/entry.js";
import type { Heartbeat } from "../membership/heartbeat.js";
import type { Millis } from "../model/duration.js";
import type { NodeName, ResourceId } from "../model/names.js";
import type { ExitCode } from "../model/ocf.js";
import { type TraceEvent } from "../model/trace.js";
import type { SchedulerJob, SchedulerResult } from "../planner/scheduler-job.js";
import type { WitnessAnswer, WitnessQuestion } from "../witness/question.js";
import type { Request, Response } from "./client-api.js";
import type { PeerMessage, StorageHealth } from "./peer-messages.js";

export type NodeInput =
  /** The deadline has come (or some of it: hosts may call early or late). */
  | { readonly kind: "time" }
  /** An authentic datagram of a peer in the node list. */
  | {
      readonly kind: "heartbeat";
      readonly from: NodeName;
      readonly link: number;
      readonly heartbeat: Heartbeat;
      readonly connection?: ConnectionSample;
    }
  /** A message of a peer's daemon of that incarnation; in order and at most once within it. */
  | { readonly kind: "message"; readonly from: NodeName; readonly incarnation: number; readonly message: PeerMessage }
  /** The other side has closed the last connection with that daemon, without a goodbye (fencer/restart-grace.ts). */
  | { readonly kind: "connection-closed"; readonly peer: NodeName; readonly incarnation: number }
  /**
   * The links on which this machine cannot send at all: its own address is gone, or the interface has no carrier. Told when
   * they are others than before; none at the start.
   */
  | { readonly kind: "carrier"; readonly lostOn: readonly number[] }
  | { readonly kind: "persisted"; readonly correlationId: number; readonly error?: string }
  | { readonly kind: "operation-finished"; readonly correlationId: number; readonly result: OperationResult }
  | { readonly kind: "fence-agent-finished"; readonly correlationId: number; readonly result: FenceAgentResult }
  | { readonly kind: "scheduler-finished"; readonly correlationId: number; readonly result: SchedulerResult }
  /** What came of `watchdog` `open`; `error` says why it could not be opened. */
  | { readonly kind: "watchdog-opened"; readonly error?: string }
  /** What became of that question to the witness. */
  | { readonly kind: "witness-query-finished"; readonly number: number; readonly outcome: WitnessQueryOutcome }
  /** The main process of a running resource is gone: look at once. */
  | { readonly kind: "process-exited"; readonly resource: ResourceId }
  /** Somebody took away an address that a running resource holds; `what` says it to a person. */
  | { readonly kind: "address-removed"; readonly resource: ResourceId; readonly description: string }
  /** The agent of a running resource leaves something else than before to whoever runs it next. Told before the end of the operation. */
  | { readonly kind: "handover-data"; readonly resource: ResourceId; readonly text: string }
  /** From a command on this node; answered by exactly one `reply` with the same id, if the client stays. */
  | { readonly kind: "request"; readonly id: number; readonly author: string; readonly request: Request }
  /** A client asked for what it may not do, and was told so. */
  | { readonly kind: "refused"; readonly author: string; readonly request: Request; readonly message: string }
  /** The answer to `generate-key`. */
  | { readonly kind: "key-generated"; readonly key: ClusterKey }
  | { readonly kind: "witness-key-updated"; readonly correlationId: number; readonly stored: boolean }
  /** Stop cleanly: move everything away, take leave, then `exit`. */
  | { readonly kind: "shutdown" };

export type NodeEffect =
  /** One copy over every link. */
  | { readonly kind: "heartbeat"; readonly to: readonly NodeName[]; readonly heartbeat: Heartbeat }
  | { readonly kind: "send"; readonly to: readonly NodeName[]; readonly message: PeerMessage }
  | { readonly kind: "persist"; readonly correlationId: number; readonly record: DiskRecord }
  | { readonly kind: "run-operation"; readonly correlationId: number; readonly operation: OperationRun }
  | { readonly kind: "run-fence-agent"; readonly correlationId: number; readonly run: FenceAgentSpec }
  /** Answered with what `think` makes of it: at once, or later and elsewhere. */
  | { readonly kind: "run-scheduler"; readonly correlationId: number; readonly job: SchedulerJob }
  | { readonly kind: "reply"; readonly id: number; readonly response: Response }
  /** Answered once, by an input `witness` with the question's number; questions may overtake each other. */
  | { readonly kind: "query-witness"; readonly witness: WitnessOptions; readonly question: WitnessQuestion }
  /** The links use these keys from now on, and the key file holds the current one. */
  | { readonly kind: "keyring"; readonly keyring: Keyring }
  /** Requests a random cluster key. Answered once, by `key-generated`. */
  | { readonly kind: "generate-key" }
  /** Answered once, by `witness-key-updated`. */
  | { readonly kind: "update-witness-key"; readonly correlationId: number; readonly update: WitnessKeyUpdate }
  /** From now on these are the nodes and their addresses: the links follow. */
  | { readonly kind: "membership-config"; readonly layout: MembershipConfig }
  /** The links over which messages to that peer may go, best first: until told otherwise, and while none works, all. */
  | { readonly kind: "route"; readonly peer: NodeName; readonly links: readonly number[] }
  /** The network carries again what it did not: announce all addresses that are here. */
  | { readonly kind: "network-healed" }
  /**
   * The machine's watchdog: `open` starts it, and is answered by one `watchdog-opened`; `feed` gives it its whole time again;
   * `disarm` stops it if it runs, before the daemon ends; `empty`: nothing that a daemon has begun here is left running.
   */
  | { readonly kind: "watchdog"; readonly action: WatchdogAction; readonly empty?: true }
  /**
   * The addresses of that resource are to be gone from this machine after so many seconds, by the kernel's own hand; 0: now; Infinity:
   * they are leased no more, and stay.
   */
  | { readonly kind: "lease"; readonly resource: ResourceId; readonly seconds: number }
  /** Left by an agent elsewhere, for the agent here: in place of what it had. */
  | { readonly kind: "handover-data"; readonly resource: ResourceId; readonly text: string }
  /** Reset this machine at once, whatever runs on it. Nobody answers: what comes after it in the step is for the case that it fails. */
  | { readonly kind: "reboot" }
  /** Not answered: nobody waits for it, and nothing rests on it. Those to one recipient keep their order. */
  | { readonly kind: "alert"; readonly run: AlertRun }
  /** What `clusterState` shows has changed: tell those who watch. */
  | { readonly kind: "changed" }
  | { readonly kind: "trace"; readonly event: TraceEvent }
  /** The daemon ends itself: asked to, or because it must not go on. */
  | {
      readonly kind: "exit";
      readonly code: "shutdown" | "fenced" | "outdated" | "new-incarnation" | "membership-lease-lost";
      readonly reason: string;
      /** It is not to be started again before somebody has looked. */
      readonly final?: true;
    };

/** The state of the message connections with a peer, at the moment when one of its heartbeats arrives. */
export interface ConnectionSample {
  /** From the peer's current daemon, without handshakes. Keepalives make it grow at least once per token. */
  readonly receivedBytes: number;
  /** The likely cause if it stops growing. Continues the sentence "heartbeats arrive but ...". */
  readonly diagnosis: string;
}

export interface WitnessKeyUpdate {
  readonly witness: WitnessOptions;
  /** `stage`: accept this key too. `commit`: accept only this key. */
  readonly action: "stage" | "commit";
  /** The host sends the witness only a key derived from it. */
  readonly key: ClusterKey;
}

export type WitnessQueryOutcome =
  | { readonly kind: "answered"; readonly answer: WitnessAnswer }
  /** No answer, within a third of the lease that was asked for; `why` is for a person. */
  | { readonly kind: "failed"; readonly reason: string };

/** What must be on disk (written and synced) before `persisted` is handed in. */
export type DiskRecord =
  /** No lower than any epoch that this node has promised or used. */
  | { readonly kind: "epoch"; readonly epoch: number }
  /** The next start's incarnation is greater than this one. */
  | { readonly kind: "incarnation"; readonly incarnation: number }
  /** This node was given everything again: from now on `memory` is `whole`. */
  | { readonly kind: "recovered" }
  /** Into the history; the newest one there is in force. */
  | { readonly kind: "revision"; readonly revision: Revision }
  /** Appended to the journal. Nothing waits for it, and it must delay no other record. */
  | { readonly kind: "journal"; readonly entries: readonly JournalEntry[] };

/** What a host found on disk, to start a node with. */
export interface DiskState {
  readonly epoch: number;
  /** Default: `whole`. */
  readonly storageHealth?: StorageHealth;
  /** What was found to be damaged or gone at this start, for people: a few texts. Default: nothing. */
  readonly damage?: readonly string[];
  /** In any order; the newest one is in force. */
  readonly revisions: readonly Revision[];
  /** The newest entries of the journal, in order. Absent: none. */
  readonly journal?: readonly JournalEntry[];
}

export interface OperationRun extends OperationSpec {
  /** Somebody wants a record of this run. */
  readonly trace?: Trace;
}

export interface OperationResult {
  /**
   * - `exited`: `rc` is the agent's own
   * - `timed-out`: it was killed with all its children
   * - `not-run`: it could not be started at all; `rc` says why (5 not installed, 4 not executable, 1 otherwise)
   */
  readonly kind: "exited" | "timed-out" | "not-run";
  readonly rc: ExitCode;
  /** For a person: what the agent said (`ocf_exit_reason`), or what happened to it. One line, bounded. */
  readonly exitReason: string;
  readonly execMs: Millis;
  readonly queueMs: Millis;
  /**
   * Where the agent can be reloaded: the names of its other parameters, whose change needs a restart. Only of operations after
   * which it runs with the parameters that it was given.
   */
  readonly restartNames?: readonly string[];
}

/** What does not change while a node runs. */
export interface NodeSettings {
  readonly cluster: string;
  readonly self: NodeName;
  /** Of the program, for people. */
  readonly version: string;
  /** Replaces the features of this build, so that simulations can mix versions. */
  readonly features?: readonly Feature[];
  /** The content of the key file. Absent in hosts without encryption. */
  readonly clusterKey?: ClusterKey;
  /** That of quorate.yaml, in force until a revision has one. This node is in it. */
  readonly layout: MembershipConfig;
  /** Greater than that of any daemon that ran on this node before. */
  readonly incarnation: number;
  /** A silence this long makes a peer lost. */
  readonly tokenMs: Millis;
  readonly watchdog?: WatchdogSettings;
  /** `reboot` resets the machine. */
  readonly canReboot?: true;
}

export type WatchdogAction = "open" | "feed" | "disarm";

export interface WatchdogSettings {
  /** From one feeding to the reset of the machine. */
  readonly timeoutMs: Millis;
  /** No daemon ran here since the machine booted, or the last one left nothing running. */
  readonly emptyAtStart: boolean;
}

/** A host includes this in the error of a failed write if a restart might find the record on disk all the same. */
export const WRITE_IN_DOUBT = "the write may have reached the disk";
