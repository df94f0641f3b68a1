/** The shape of incidents. Times are in milliseconds since 1970, by the clock of the DC that recorded them. */
import { z } from "zod";
import type { JournalEntry } from "../../core/journal/entry.js";
import type { Shape } from "../shape.js";

export type Incident = Shape<typeof INCIDENT>;
export type IncidentKind = Incident["kind"];
export type IncidentOutcome = Incident["outcome"];
export type IncidentPhase = Incident["phases"][number];
/** Returns the word for a resource in the title and the result of an incident. */
export type NameOf = (id: string) => string;

const TIME = z.number().describe("Milliseconds since 1970.");

const PHASE = z.object({
  kind: z.enum(["detection", "fencing", "lease-expiry", "stop", "start", "other"]),
  label: z.string().describe("For example `Fence lb1` or `Start vip, proxy on lb2`."),
  start: TIME,
  end: TIME.optional().describe("Omitted while the phase is running."),
  state: z
    .enum(["running", "done", "failed", "interrupted"])
    .describe("`interrupted`: the membership changed before a result was recorded."),
});

const OUTAGE = z.object({
  services: z.array(z.string()),
  start: TIME,
  state: z
    .enum(["ongoing", "ended", "unknown"])
    .describe("`unknown`: an unreachable node may provide the service, or too few nodes are left to test its holder."),
  totalMs: z.number().optional().describe("Omitted until the outage has ended. It does not include `unknownMs`."),
  unknownMs: z
    .number()
    .optional()
    .describe(
      "The past time in which the cluster could not tell whether clients were served. Omitted if there was none.",
    ),
  errorMs: z
    .number()
    .describe("The uncertainty of `start` in either direction, if a recurring monitor found the fault."),
  isLowerBound: z
    .boolean()
    .describe("The outage began at an unknown time before `start`, as when all nodes lose power."),
});

export const INCIDENT = z.object({
  id: z.string().describe("The id of the first journal entry, such as `7@lb1/12`. It stays as the incident develops."),
  kind: z.enum([
    "node-loss",
    "quorum-loss",
    "resource-failure",
    "check-failure",
    // Fencing that no loss or failure explains, such as at an administrator's request.
    "fencing",
    "node-join",
    "node-shutdown",
    // Resources were moved, started or stopped because of a command, a rule or a node attribute.
    "planned-change",
    // A new version of managed files.
    "rollout",
    // A problem with a link, a disk, an address or the daemon itself.
    "fault",
    // A service was down for a reason that no other incident shows, such as the loss of all servers behind a proxy.
    "outage",
  ]),
  severity: z.enum(["info", "warning", "critical"]),
  outcome: z.enum([
    "ongoing",
    // The affected resources run again, or the fault has ended.
    "recovered",
    // The cluster has done what it planned, if anything.
    "completed",
    // An action failed, a resource was left stopped, or the fault has not ended.
    "unresolved",
    // The membership changed first, and a later incident continues.
    "interrupted",
  ]),
  time: TIME.describe("When it began. For a lost node, that is its last heartbeat; for a check, its first failure."),
  durationMs: z
    .number()
    .optional()
    .describe("Until the last resource action has ended, and quorum and the services are back. Omitted until then."),
  outage: OUTAGE.optional().describe("The time in which no node provided a service. Omitted if there was none."),
  title: z.string().describe("What happened: `lb1 lost`. May contain an agent's exit reason, which is untrusted text."),
  result: z.string().describe("What the cluster did: `lb1 fenced; vip started on lb2`. May be empty."),
  summary: z.string().describe("The title and the result in one line."),
  phases: z.array(PHASE).describe("Sorted by start. Phases may overlap."),
  events: z.array(z.object({ time: TIME, text: z.string() })).describe("The first journal entries, one line each."),
  omittedEvents: z.number(),
});

/** The journal entries of one incident, in journal order. */
export interface EntryGroup {
  kind: IncidentKind;
  readonly first: JournalEntry;
  readonly entries: JournalEntry[];
  /** The time of the first view after the group's last entry. No result of its actions can follow. */
  supersededAt?: number;
  /** Its last transition also has changes of another incident, which `entries` leave out. */
  sharesTransition?: boolean;
  /** The members of the latest view, if it began after the group. */
  members?: readonly string[];
  /** For a failure: when the service last failed, or the cluster last acted on it. */
  unstableAt?: number;
  /** For a fault whose end the journal records. A crash ends with the restart that reports it. */
  fault?: "lasts" | "ended" | "restarted";
  /** For a loss of quorum: when its nodes had quorum again. */
  quorumRegainedAt?: number;
  /** For a rollout: when the next one began. Its last entry may have been lost with the DC. */
  nextRolloutAt?: number;
}
