/** The shape of incidents. Times are in milliseconds since 1970, by the clock of the DC that recorded them. */
import type { JournalEntry } from "../../core/journal/entry.js";

export type IncidentKind =
  | "node-loss"
  | "quorum-loss"
  | "resource-failure"
  /** Fencing that no loss or failure explains, such as at an administrator's request. */
  | "fencing"
  | "node-join"
  | "node-shutdown"
  /** Resources were moved, started or stopped because of a command, a rule or a node attribute. */
  | "planned-change"
  /** A new version of managed files. */
  | "rollout"
  /** A problem with a link, a disk, an address or the daemon itself. */
  | "fault";

/**
 * `recovered`: the affected resources run again, or the fault has ended. `completed`: the cluster has done what it
 * planned, if anything. `unresolved`: an action failed, a resource was left stopped, or the fault has not ended.
 * `interrupted`: the membership changed first, and a later incident continues.
 */
export type IncidentOutcome = "ongoing" | "recovered" | "completed" | "unresolved" | "interrupted";

export interface Incident {
  /** The id of the first journal entry, such as `7@lb1/12`. It stays the same as the incident develops. */
  readonly id: string;
  readonly kind: IncidentKind;
  readonly severity: "info" | "warning" | "critical";
  readonly outcome: IncidentOutcome;
  /** When it began. For a lost node, that is its last heartbeat. */
  readonly time: number;
  /** From `time` to the end of the last resource action, or else of the last phase. Omitted while ongoing. */
  readonly durationMs?: number;
  /** What happened: `lb1 lost`. May contain an agent's exit reason, which is untrusted text. */
  readonly title: string;
  /** What the cluster did: `lb1 fenced; vip started on lb2`. May be empty. */
  readonly result: string;
  /** The title and the result in one line. */
  readonly summary: string;
  /** Sorted by start. Phases may overlap. */
  readonly phases: readonly IncidentPhase[];
  /** The first journal entries, in one line each. */
  readonly events: readonly IncidentEvent[];
  readonly omittedEvents: number;
}

export interface IncidentPhase {
  readonly kind: "detection" | "fencing" | "lease-expiry" | "stop" | "start" | "other";
  /** For example `Fence lb1` or `Start vip, proxy on lb2`. */
  readonly label: string;
  readonly start: number;
  /** Omitted while the phase is running. */
  readonly end?: number;
  /** `interrupted`: the membership changed before a result was recorded. */
  readonly state: "running" | "done" | "failed" | "interrupted";
}

export interface IncidentEvent {
  readonly time: number;
  readonly text: string;
}

/** The journal entries of one incident, in journal order. */
export interface EntryGroup {
  kind: IncidentKind;
  readonly first: JournalEntry;
  readonly entries: JournalEntry[];
  /** The time of the first view after the group's last entry. No result of its actions can follow. */
  supersededAt?: number;
  /** For a loss of quorum: its nodes have quorum again. */
  quorumRegained?: boolean;
  /** For a rollout: when the next one began. Its last entry may have been lost with the DC. */
  nextRolloutAt?: number;
}
