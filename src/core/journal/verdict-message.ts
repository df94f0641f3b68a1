/**
 * The messages that tell the administrator of the verdict (docs/internals/service-health.md). They are journal entries,
 * so every node knows what has been said, and can deliver what another node could not.
 */
import type { NodeName } from "../model/names.js";

/**
 * From the least to the most severe. `resolved`: a problem has ended, but others remain. `notice` is no alarm: it
 * concerns something that an administrator has done or configured.
 */
export const MESSAGE_LEVELS = ["test", "ok", "resolved", "notice", "warning", "critical"] as const;
export type MessageLevel = (typeof MESSAGE_LEVELS)[number];

/**
 * The effect of a problem, from the least to the most severe.
 * - `risk`: everything works, but something may fail later, or in a failover.
 * - `defect`: something does not work, but the clients of the essential services do not notice.
 * - `degraded`: some clients are not served.
 * - `outage`: a service is down, or the cluster cannot recover one.
 */
export const EFFECTS = ["risk", "defect", "degraded", "outage"] as const;
export type Effect = (typeof EFFECTS)[number];

export function isCriticalEffect(effect: Effect): boolean {
  return effect === "degraded" || effect === "outage";
}

/** A problem that a message has reported. */
export interface ReportedProblem {
  /** The same whenever the problem comes back. */
  readonly id: string;
  /** The kind of the problem, or for an outage the kind of its cause. An outage with another cause is no repetition. */
  readonly group: string;
  /** Absent up to version 0.8.0. See alerts/unidentified-reports.ts. */
  readonly effect?: Effect;
  readonly level: MessageLevel;
  /** One line, in the words of `crm status`. */
  readonly title: string;
  /** The name of the service, if the problem is its state. */
  readonly service?: string;
  /** No earlier message has reported it, or one has reported its end. */
  readonly isNew: boolean;
}

export interface VerdictMessage {
  readonly level: MessageLevel;
  /** One line, without the cluster's name and the level. */
  readonly headline: string;
  /** Plain text of several lines. */
  readonly text: string;
  /** All that have been reported and have not ended. */
  readonly problems: readonly ReportedProblem[];
  /** The ids of the failovers that this message reports. */
  readonly failovers: readonly string[];
  /** The nodes that the author could not reach. Present only if it knew of no outage, but missed services that they may provide. */
  readonly cutOffFrom?: readonly NodeName[];
}

/** `recipient` is an alert's id and a position, as in `mail/1`. The recipient itself can be a secret. */
export interface Receipt {
  /** The `entryKey` of the message. */
  readonly message: string;
  readonly recipient: string;
}
