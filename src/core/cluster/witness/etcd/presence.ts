/**
 * Keeps this node's key under `nodes/` up to date and alive. The key only helps the nodes to choose a partition. Safety
 * does not depend on it, so a failed request is simply repeated after the next read.
 */

import { deepEqual } from "../../../model/deep-equal.js";
import type { Millis } from "../../../model/duration.js";
import type { EtcdRequest, EtcdResult } from "../../etcd/messages.js";
import type { PresenceRecord, Stored } from "./records.js";

export interface PresenceState {
  readonly lease?: { readonly id: string; readonly renewAt: Millis };
  readonly isBusy: boolean;
}

/** etcd's own minimum, with its default election timeout. */
const MIN_TTL_SECONDS = 2;
const TTL_TOKENS = 2;
const KEEPALIVES_PER_TTL = 3;

/**
 * Returns the request that brings the `stored` value of `key` closer to `value`, or keeps it alive. Undefined if none
 * is due.
 */
export function nextPresenceRequest(
  { lease, isBusy }: PresenceState,
  { key, value, stored }: { key: string; value: PresenceRecord; stored: Stored<PresenceRecord> | undefined },
  tokenMs: Millis,
  now: Millis,
): EtcdRequest | undefined {
  if (isBusy) return undefined;
  if (!lease)
    return { kind: "lease-grant", ttlSeconds: Math.max(MIN_TTL_SECONDS, Math.ceil((TTL_TOKENS * tokenMs) / 1000)) };
  if (stored?.lease !== lease.id || !deepEqual(stored.value, value)) {
    const put = { kind: "put", key, value: JSON.stringify(value), lease: lease.id } as const;
    return { kind: "txn", compare: [], success: [put], failure: [] };
  }
  return now >= lease.renewAt ? { kind: "lease-keepalive", lease: lease.id } : undefined;
}

export function recordPresenceResult(state: PresenceState, result: EtcdResult, now: Millis): PresenceState {
  if (result.kind === "failed" && result.cause === "lease-not-found") return { isBusy: false };
  if (result.kind === "failed" || !result.lease) return { ...state, isBusy: false };
  const { id, ttlSeconds } = result.lease;
  return { lease: { id, renewAt: now + (1000 * ttlSeconds) / KEEPALIVES_PER_TTL }, isBusy: false };
}
