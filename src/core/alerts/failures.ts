/**
 * Tracks which alerts do not work on a node.
 *
 * An agent also exits with 0 for an event that it ignores. A failure therefore ends only when the agent succeeds in a
 * test, or for a topic for which it has failed. A delivered message about the verdict also makes up for a failed test.
 * A skipped message is never delivered, so only a test ends that failure.
 */

import type { Alert } from "../cib/configuration.js";
import type { AlertFailure } from "../cib/health/conditions.js";
import { getOwn } from "../model/records.js";
import { type AlertRun, enabledRecipients, TEST_TOPIC, VERDICT_TOPIC } from "./alert-runs.js";

const MAX_TOPICS = 32;

/** The topic of a message about the verdict that was refused, and has been given up for a later one. */
export const SKIPPED_TOPIC = "skipped";

export interface AlertResult extends Pick<AlertRun, "alert" | "recipient" | "topic" | "receipt"> {
  /** One line of bounded length. Absent if the agent has succeeded. */
  readonly error?: string;
  /** The receiver has answered that it will never accept this message from this node. */
  readonly isRefused?: boolean;
}

/** A result for `crm alert test`. `user` is the account that the node has chosen. */
export type AlertTestResult = Pick<AlertRun, "label" | "user"> & Pick<AlertResult, "error">;

interface Failure {
  readonly recipient: string;
  readonly topic: string;
  readonly reason: string;
}

/** By the id of the alert, newest first. An alert has no entry until it has failed or been tested. */
export type AlertHealth = Readonly<Record<string, readonly Failure[]>>;

export function applyAlertResult(health: AlertHealth, { alert, recipient, topic, error }: AlertResult): AlertHealth {
  const failures = getOwn(health, alert) ?? [];
  const own = failures.filter((each) => each.recipient === recipient);
  const replaceOwn = (kept: readonly Failure[]): AlertHealth => ({
    ...health,
    [alert]: [...kept.slice(0, MAX_TOPICS), ...failures.filter((each) => each.recipient !== recipient)],
  });
  if (error !== undefined)
    return replaceOwn([{ recipient, topic, reason: error }, ...own.filter((each) => each.topic !== topic)]);
  if (topic === TEST_TOPIC) return replaceOwn([]);
  const isProof = own.some((each) => each.topic === topic || (topic === VERDICT_TOPIC && each.topic === TEST_TOPIC));
  return isProof ? replaceOwn(own.filter((each) => each.topic === SKIPPED_TOPIC)) : health;
}

/** Returns the health without the recipient's failure of one topic. Those of other topics remain. */
export function withoutTopic(health: AlertHealth, { alert, recipient, topic }: AlertResult): AlertHealth {
  const failures = getOwn(health, alert)?.filter((each) => each.recipient !== recipient || each.topic !== topic);
  return failures ? { ...health, [alert]: failures } : health;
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
    if (!first) return [];
    return { alert: alert.id, reason: first.reason, ...(first.topic === SKIPPED_TOPIC && { hasSkipped: true }) };
  });
}
