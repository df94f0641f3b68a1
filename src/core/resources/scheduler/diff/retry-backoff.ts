/** When a failed resource is due for its next retry on a node. */
import { readRetryCount } from "../../../cib/operations/failure-attributes.js";
import { at } from "../../../model/collections.js";
import type { Millis } from "../../../model/duration.js";
import type { ObservedInstance, RetryableFailure } from "../observe/observation.js";
import type { Settings } from "../resolve/settings.js";

const FIRST_DELAY_MS = 2000;
/** Multiplies the longest delay if the retry moves running resources, which interrupts them. */
const DISRUPTIVE_FACTOR = 15;
/** The backoff starts over if the resource fails this long after a retry, not counting the time it may take to start. */
const STABLE_MS: Millis = 120_000;

/** The next retry of an instance on a node. Both are array indexes. */
export interface Retry {
  readonly instance: number;
  readonly node: number;
  /** 1 for the first retry since the resource last ran stably on the node. */
  readonly attempt: number;
  /** Wall-clock time in ms. */
  readonly dueAt: number;
}

/**
 * Returns the number and due time of the next retry on a node. Everything is read from node attributes, so a new DC
 * continues where the previous one stopped.
 */
export function nextRetry(
  { nodes, options, now }: Settings,
  { index, historyId, resource }: ObservedInstance,
  { node, failedAt }: RetryableFailure,
  isDisruptive: boolean,
): Retry {
  const previous = readRetryCount(at(nodes, node).attributes, historyId);
  const wasStable = (failedAt - previous.time) * 1000 > STABLE_MS + resource.operation("start", 0).timeout;
  const retries = wasStable ? 0 : previous.count;
  const maxDelayMs = options["failure-retry-max-delay"] * (isDisruptive ? DISRUPTIVE_FACTOR : 1);
  const delayMs = Math.min(maxDelayMs, FIRST_DELAY_MS * 2 ** retries);
  // A time that lies in the future comes from another clock, and must not postpone the retry. The previous retry counts
  // so that a ban without a time, which a retry may be unable to clear, cannot cause a busy loop.
  const since = Math.max(0, ...[failedAt * 1000, previous.time * 1000].filter((time) => time <= now + maxDelayMs));
  return { instance: index, node, attempt: retries + 1, dueAt: since + delayMs };
}
