/**
 * The events that the journal records. The status layer formats them for display.
 *
 * All events of a transition name its `decided` entry as their cause. Probes and first monitors with the expected
 * result are only counted, because there can be thousands. Text fields are for display and are never parsed.
 *
 * The kinds and field names are stored on disk and appear in the JSON output of `crm history`.
 */

import type { Values } from "../cib/configuration.js";
import type { RolloutSummary } from "../cib/files/managed-files.js";
import type { HolderRecord } from "../cib/health/comparisons.js";
import type { ProbedPort, ProbeFailure } from "../cib/health/probe-results.js";
import type { Owner } from "../cib/health/provider-reports.js";
import type { RevisionVersion } from "../cib/revisions/revision.js";
import type { FencingRecord, OperationOutcome } from "../cib/status.js";
import type { Millis } from "../model/duration.js";
import type { Name, NodeName, ResourceId } from "../model/names.js";
import type { ExitCode } from "../model/ocf.js";
import type { PublicText } from "../model/public-text.js";
import type { Refusal } from "../model/refusal.js";
import type { SummaryLine } from "../resources/scheduler/graph.js";
import type { Receipt, VerdictMessage } from "./verdict-message.js";

export type JournalEvent =
  /** A new view, whose id is part of the entry's id. The changes are relative to the DC's previous view. */
  | {
      readonly kind: "view";
      readonly members: readonly NodeName[];
      readonly joined: readonly NodeName[];
      /** The nodes that stopped responding. */
      readonly lost: readonly NodeName[];
      /** The nodes that left cleanly. */
      readonly left: readonly NodeName[];
      /** The time since the DC last received a heartbeat from any of the lost nodes. */
      readonly silentMs?: Millis;
    }
  /** `note` explains the result, for example `2 of 3 votes`. */
  | { readonly kind: "quorum"; readonly quorate: boolean; readonly note: PublicText }
  /**
   * A scheduler run produced a transition. `transition` counts within the view. `more` counts omitted summary lines.
   */
  | {
      readonly kind: "decided";
      readonly transition: number;
      readonly why: string;
      readonly summary: readonly SummaryLine[];
      readonly more: number;
      /** When the leases of the absent nodes expired, in milliseconds since 1970. Omitted unless they have. */
      readonly leasesExpiredAt?: number;
      /** The name under which the DC saved the scheduler's input. Withheld from readers with limited access. */
      readonly savedInput?: string;
    }
  /** A scheduler run failed. Without `error`: the scheduler works again. */
  | { readonly kind: "scheduler"; readonly error?: string }
  /** Failures keep a service from running anywhere, so `resource` will be tried again on `node` after `delayMs`. */
  | {
      readonly kind: "retry";
      readonly resource: ResourceId;
      readonly node: NodeName;
      readonly attempt: number;
      readonly delayMs: Millis;
    }
  /** The DC dispatched these actions. */
  | { readonly kind: "ordered"; readonly actions: readonly DispatchedAction[] }
  | {
      readonly kind: "operation";
      readonly resource: ResourceId;
      readonly operation: Name;
      readonly interval: Millis;
      readonly node: NodeName;
      readonly outcome: OperationOutcome;
      readonly rc: ExitCode;
      readonly expectedRc: ExitCode;
      readonly exitReason: string;
      readonly execMs: Millis;
      readonly queueMs: Millis;
    }
  /** `why` is the abort reason. `uneventfulMonitors` counts the probes and monitors with the expected result. */
  | {
      readonly kind: "transition-ended";
      readonly transition: number;
      readonly how: "complete" | "failed" | "stopped";
      readonly why: string;
      readonly uneventfulMonitors: number;
    }
  | {
      readonly kind: "revision";
      readonly version: RevisionVersion;
      readonly author: Name;
      readonly comment: string;
      /** When the revision was written, in milliseconds since 1970. */
      readonly time: number;
      /** The revision was written on the losing side of a partition. It stays in the history but is not applied. */
      readonly orphaned: boolean;
      /** The primitives that the revision deletes, up to a limit. Absent if there are none. */
      readonly deleted?: readonly ResourceId[];
    }
  /** A fencing action was requested (the record is pending) or has finished. */
  | { readonly kind: "fencing"; readonly record: FencingRecord }
  | {
      readonly kind: "command";
      readonly author: Name;
      readonly command: CommandSummary;
      readonly refused?: Refusal;
    }
  /** The daemon on the entry's node stalled for `lateMs`. */
  | { readonly kind: "stall"; readonly lateMs: Millis; readonly tokenMs: Millis; readonly suggestedTokenMs: Millis }
  /** Storage on the entry's node was found `damaged` at start-up, `refuses` writes, or `works` again. */
  | {
      readonly kind: "disk";
      readonly what: DiskComponent;
      readonly condition: "damaged" | "refuses" | "works";
      readonly detail: string;
    }
  /** A link between the entry's node and `peer` went up or down. */
  | { readonly kind: "link"; readonly peer: NodeName; readonly link: number; readonly up: boolean }
  /**
   * An IP address of a resource was removed on the entry's node, as described by `what`. The repair succeeded after
   * `tookMs` (`repaired`), `failed`, or was not attempted (`left`). `why` gives the reason in the last two cases.
   */
  | {
      readonly kind: "repair";
      readonly resource: ResourceId;
      readonly what: string;
      readonly how: "repaired" | "failed" | "left";
      readonly why: string;
      readonly tookMs: Millis;
    }
  /** A check began to pass or to fail on `node`. A failure began at `since`, in milliseconds since 1970. */
  | {
      readonly kind: "check";
      readonly check: ResourceId;
      readonly node: NodeName;
      readonly isPassing: boolean;
      readonly since: number;
      readonly reason: PublicText;
      /** The output of a failing command. */
      readonly output?: string;
      /** The check is meant to pass on one node only, so a failure that lasts is no fault. */
      readonly passesOnOne: boolean;
      /** The failure has ended only because the check no longer runs on the node. `isPassing` is then true. */
      readonly hasStopped?: boolean;
    }
  /** The failures of the address probe have changed. `node` holds the service. `isProbed`: its ports are being tried. */
  | {
      readonly kind: "address-probe";
      readonly service: ResourceId;
      readonly node: NodeName;
      readonly failures: readonly ProbeFailure[];
      readonly isProbed: boolean;
    }
  /** These ports of a service have answered. `digest` identifies its definition, and is empty in the public view. */
  | {
      readonly kind: "probed-ports";
      readonly service: ResourceId;
      readonly digest: string;
      readonly ports: readonly ProbedPort[];
    }
  /** The entry's node has found that a provider now delivers the addresses of `resource` to `owner`. */
  | {
      readonly kind: "address-owner";
      readonly resource: ResourceId;
      readonly addresses: readonly Name[];
      readonly owner: Owner;
    }
  /** The nodes' ids at the provider of `resource`. `provider` names its driver. The public view has neither. */
  | {
      readonly kind: "provider-servers";
      readonly resource: ResourceId;
      readonly provider: string;
      readonly servers: Values;
    }
  /** All that the DC remembers about the nodes that have held each service. It replaces the previous entry of this kind. */
  | { readonly kind: "holders"; readonly records: readonly HolderRecord[] }
  /**
   * The daemon of `peer` has `forMs` to restart before the node counts as lost. Unless it has `announced` that, the only
   * evidence is that its connections were closed. A machine that boots after a power cut resets them too.
   */
  | { readonly kind: "awaited"; readonly peer: NodeName; readonly forMs: Millis; readonly announced?: boolean }
  /** A partial failure that concerns `peer`, which may be the entry's own node (cluster/membership/faults.ts). */
  | {
      readonly kind: "fault";
      readonly peer: NodeName;
      readonly message: string;
      readonly publicMessage?: PublicText;
      /** The daemon has started after a crash of its predecessor. */
      readonly isCrash?: boolean;
    }
  /**
   * A step of the rollout `id` of managed files. It is `started`, then `installing` on each `node` in turn, and ends
   * with one of the other steps. `reason` says why it failed.
   */
  | {
      readonly kind: "rollout";
      readonly id: Name;
      readonly step: "started" | "installing" | "committed" | "rejected" | "rolled-back";
      readonly paths: readonly Name[];
      /** Only the last step has it. */
      readonly summary?: RolloutSummary;
      readonly node?: NodeName;
      readonly reason: string;
    }
  /** The verdict has changed, and the message is to be sent to `recipients`, which are named as in a `Receipt`. */
  | { readonly kind: "verdict"; readonly message: VerdictMessage; readonly recipients: readonly string[] }
  /** The entry's node has delivered a message. */
  /** With `isSkipped`, the receiver has refused the message, and no node offers it again. */
  | ({ readonly kind: "verdict-delivered"; readonly isSkipped?: boolean } & Receipt)
  /** The entry's node has requested to shut down. */
  | { readonly kind: "stopping" }
  /**
   * Every service that the entry's node provides, and those that it has ceased to provide since its last entry. The
   * `doubts` last until the node's next entry, and are absent if there are none.
   */
  | { readonly kind: "serving"; readonly periods: readonly ServingPeriod[]; readonly doubts?: readonly ServingDoubt[] };

/**
 * - `unconfirmed-failure`: the address probe fails on this node, but the prober may be at fault.
 * - `untested-holder`: the node has taken over, would have served nobody as a standby, and has not been probed since.
 * - `answered-elsewhere`: the node is cut off from its peer, and another host answers for the address.
 */
export const DOUBT_REASONS = ["unconfirmed-failure", "untested-holder", "answered-elsewhere"] as const;

/** A service that a node has no period for, although clients may be served. */
export interface ServingDoubt {
  readonly service: ResourceId;
  readonly reason: (typeof DOUBT_REASONS)[number];
}

/** A time in which one node provides a service (resources/scheduler/services.ts). Times are in milliseconds since 1970. */
export interface ServingPeriod {
  readonly service: ResourceId;
  readonly since: number;
  /** The service ends with the node's lease. */
  readonly isLeased: boolean;
  /** A probe found the service running, so it may be older than `since`. */
  readonly wasFound: boolean;
  /** The service arrived by a migration that kept its connections. */
  readonly wasMigrated?: boolean;
  readonly end?: ServingEnd;
}

/**
 * A migration holds new connections back until the target answers. If that takes longer than this, it is an outage: TCP
 * then considers its first attempt lost (RFC 6298, section 2.1), and impatient clients give up.
 */
export const MAX_MIGRATION_PAUSE_MS: Millis = 1000;

/**
 * `no-server`: every server behind the proxy is down. `disabled`: the service is no longer meant to run. `migrated`: it
 * left by a migration that kept its connections. `unreachable`: the address probe fails on every port.
 * `undelivered`: a provider delivers the address elsewhere.
 */
export const END_REASONS = [
  "stopped",
  "failed",
  "lease-ended",
  "no-server",
  "disabled",
  "check-failed",
  "unreachable",
  "migrated",
  "undelivered",
] as const;

export interface ServingEnd {
  readonly time: number;
  /** Set if the service may have ended up to this long before or after `time`. */
  readonly errorMs?: Millis;
  readonly reason: (typeof END_REASONS)[number];
  /** The part of the service, or the check, to which the reason applies. */
  readonly resource: ResourceId;
}

type DiskComponent = "epoch" | "configuration" | "journal" | "state";

/** A resource operation, or a fencing action if `resource` is empty. */
export interface DispatchedAction {
  readonly resource: ResourceId;
  readonly operation: Name;
  readonly interval: Millis;
  readonly node: NodeName;
}

/** Describes a request without its values, which may be secret. The revisions record the resulting configuration. */
export interface CommandSummary {
  /** The kind of the request (core/protocol/client-api.ts). */
  readonly request: Name;
  readonly resource?: ResourceId;
  readonly node?: NodeName;
  /** The destination of a move. */
  readonly to?: NodeName;
  /** The node that a move leaves. */
  readonly from?: NodeName;
  /** The names of the options or attributes that were set or removed. */
  readonly names: readonly Name[];
  readonly comment: string;
}

export type EventKind = JournalEvent["kind"];
export type EventOf<Kind extends EventKind> = Extract<JournalEvent, { kind: Kind }>;
