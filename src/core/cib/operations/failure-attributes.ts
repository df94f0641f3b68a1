/**
 * The node attributes that record failures. Each operation (`vip#monitor_10000`) has its own:
 * - `fail-count-`: a number or INFINITY.
 * - `last-failure-`: seconds since the epoch.
 * - `failure-times-`: the times of the unexpired failures, if the resource has a failure-timeout.
 *
 * Each resource can also have these (resources/scheduler/diff/retries.ts):
 * - `failure-retries-`: the number of consecutive retries, and the time of the last in seconds since the epoch.
 * - `failure-retry-at-`: the time of the next retry in seconds since the epoch. The DC publishes it for display.
 *
 * The first two are Pacemaker's (Pacemaker Explained, "Handling Resource Failure"). Older Pacemaker versions append an
 * instance number to the resource id.
 */
import type { ResourceId } from "../../model/names.js";
import { addScores, parseScore, type Score } from "../../model/score.js";
import type { Values } from "../configuration.js";

const FAILURE_ATTRIBUTE =
  /^(?:fail-count|last-failure|failure-times|failure-retries|failure-retry-at)-(.+?)(?::\d+)?(?:#.*)?$/;

/** Returns the resource that a failure attribute belongs to. Undefined for any other attribute. */
export function failureAttributeResource(attribute: string): ResourceId | undefined {
  return FAILURE_ATTRIBUTE.exec(attribute)?.[1];
}

/** Returns the attribute names for an operation such as `vip#monitor_10000`. */
export function failureAttributes(operation: string) {
  return {
    count: `fail-count-${operation}`,
    last: `last-failure-${operation}`,
    times: `failure-times-${operation}`,
  } as const;
}

/** Returns whether the attribute belongs to an operation such as `monitor_10000`. Always true if none is given. */
export function isForOperation(attribute: string, operation: string | undefined): boolean {
  return operation === undefined || attribute.endsWith(`#${operation}`);
}

/** Returns the total fail count of a resource, or of one of its operations, including expired failures. */
export function totalFailCount(attributes: Values, resource: ResourceId, operation?: string): Score {
  return Object.entries(attributes)
    .filter(([name]) => name.startsWith("fail-count-") && failureAttributeResource(name) === resource)
    .filter(([name]) => isForOperation(name, operation))
    .reduce((sum, [, value]) => addScores(sum, parseScore(value) ?? 0), 0);
}

export const RETRY_AT_PREFIX = "failure-retry-at-";

/** The consecutive retries of a resource on a node. */
export interface RetryCount {
  readonly count: number;
  /** The time of the last retry in seconds since the epoch. */
  readonly time: number;
}

export function readRetryCount(attributes: Values, resource: ResourceId): RetryCount {
  const [count, time] = (attributes[`failure-retries-${resource}`] ?? "").split(" ").map(Number);
  return { count: Math.max(0, count || 0), time: time || 0 };
}

export function retryCountAttribute(resource: ResourceId, { count, time }: RetryCount): Values {
  return { [`failure-retries-${resource}`]: `${count} ${time}` };
}

/** The `failure-timeout` that Quorate writes into the `rsc_defaults` of a new or imported configuration. */
export const INITIAL_FAILURE_TIMEOUT = "10min";
