/**
 * Tracks which alerts do not work on a node.
 *
 * An agent also exits with 0 for an event that it ignores. A failure therefore ends only when the agent succeeds in a
 * test, or for a topic for which it has failed. A delivered message about the verdict also makes up for a failed test.
 */

import type { Alert } from "../cib/configuration.js";
import type { AlertFailure } from "../cib/health/conditions.js";
import { getOwn } from "../model/records.js";
import { type AlertRun, enabledRecipients, TEST_TOPIC, VERDICT_TOPIC } from "./alert-runs.js";

const MAX_TOPICS = 32;

export interface AlertResult extends Pick<AlertRun, "alert" | "recipient" | "topic" | "receipt"> {
  /** One line of bounded length. Absent if the agent has succeeded. */
  readonly error?: string;
}

/** A result for `crm alert test`. `user` is the account that the node has chosen. */
export type AlertTestResult = Pick<AlertRun, "label" | "user"> & Pick<AlertResult, "error">;

interface FailingRecipient {
  readonly recipient: string;
  readonly reason: string;
  readonly topics: readonly string[];
}

/** By the id of the alert. An alert has no entry until it has failed or been tested. */
export type AlertHealth = Readonly<Record<string, readonly FailingRecipient[]>>;

export function applyAlertResult(health: AlertHealth, { alert, recipient, topic, error }: AlertResult): AlertHealth {
  const failing = getOwn(health, alert) ?? [];
  const topics = failing.find((each) => each.recipient === recipient)?.topics ?? [];
  const others = failing.filter((each) => each.recipient !== recipient);
  const isProof =
    topic === TEST_TOPIC || topics.includes(topic) || (topic === VERDICT_TOPIC && topics.includes(TEST_TOPIC));
  if (error === undefined) return isProof ? { ...health, [alert]: others } : health;
  const failure = { recipient, reason: error, topics: [...new Set([topic, ...topics])].slice(0, MAX_TOPICS) };
  return { ...health, [alert]: [...others, failure] };
}

/** Returns the health without the recipient's failures of one topic. Those of other topics remain. */
export function withoutTopic(health: AlertHealth, { alert, recipient, topic }: AlertResult): AlertHealth {
  const failing = getOwn(health, alert)?.flatMap((each) => {
    const topics = each.topics.filter((other) => each.recipient !== recipient || other !== topic);
    return topics.length > 0 ? { ...each, topics } : [];
  });
  return failing ? { ...health, [alert]: failing } : health;
}

/**
 * Returns at most one failure for each enabled alert. The failures that an earlier daemon has `stored` apply until
 * `health` has an entry for the alert.
 */
export function currentAlertFailures(
  alerts: readonly Alert[],
  health: AlertHealth,
  stored: readonly AlertFailure[],
): AlertFailure[] {
  return alerts.flatMap((alert) => {
    const recipients = enabledRecipients(alert).map(({ recipient }) => recipient.value);
    if (recipients.length === 0) return [];
    const failing = getOwn(health, alert.id);
    if (!failing) return stored.filter((each) => each.alert === alert.id);
    const [first] = recipients.flatMap((value) => failing.filter(({ recipient }) => recipient === value));
    return first ? { alert: alert.id, reason: first.reason } : [];
  });
}
