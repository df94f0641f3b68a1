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

/** A problem that a message has reported. */
export interface ReportedProblem {
  /** The same whenever the problem comes back. */
  readonly id: string;
  /** Problems of one group have the same subject and severity. */
  readonly group: string;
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
