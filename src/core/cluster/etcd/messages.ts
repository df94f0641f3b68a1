/**
 * The requests that the core sends to etcd, and their results: a subset of the etcd v3 API, without watches.
 *
 * Keys are relative to `EtcdOptions.prefix`, in requests and in results. Lease and cluster ids are 64-bit integers, so
 * they are decimal strings here. A failed write may still be applied, even much later.
 */

export type EtcdRequest =
  /**
   * Atomically runs `success` if all comparisons hold, and `failure` otherwise. A transaction that contains only `get`
   * operations is a linearizable read. One that contains a write in either branch goes through etcd's log.
   */
  | {
      readonly kind: "txn";
      readonly compare: readonly EtcdCompare[];
      readonly success: readonly EtcdOperation[];
      readonly failure: readonly EtcdOperation[];
    }
  /** etcd raises a TTL that is below its minimum, about 2 seconds. */
  | { readonly kind: "lease-grant"; readonly ttlSeconds: number }
  /** Not linearizable: a deposed leader may acknowledge it. An expired lease fails with `lease-not-found`. */
  | { readonly kind: "lease-keepalive"; readonly lease: string }
  | { readonly kind: "lease-revoke"; readonly lease: string };

/** Holds if the key was last modified at `revision`. The revision of an absent key is 0. */
export interface EtcdCompare {
  readonly key: string;
  readonly revision: number;
}

/** With `prefix`, an operation applies to all keys that start with `key`. */
export type EtcdOperation =
  | { readonly kind: "get"; readonly key: string; readonly prefix?: boolean }
  | { readonly kind: "put"; readonly key: string; readonly value: string; readonly lease?: string }
  | { readonly kind: "delete"; readonly key: string; readonly prefix?: boolean };

export type EtcdResult = EtcdSuccess | EtcdFailure;

export interface EtcdSuccess {
  readonly kind: "ok";
  readonly header: EtcdHeader;
  /** Whether the comparisons of a transaction held. True for lease requests. */
  readonly succeeded: boolean;
  /** The entries found by all `get` operations of the executed branch, in order. Each range is sorted by key. */
  readonly entries: readonly EtcdEntry[];
  /** Present for `lease-grant` and `lease-keepalive`. */
  readonly lease?: { readonly id: string; readonly ttlSeconds: number };
}

export interface EtcdHeader {
  /** The id of the etcd cluster, not to be confused with `EtcdOptions.clusterId`. */
  readonly clusterId: string;
  /** The revision of the store after the request. It may be stale in the result of a lease request. */
  readonly revision: number;
}

export interface EtcdEntry {
  readonly key: string;
  readonly value: string;
  readonly modRevision: number;
  readonly lease?: string;
}

export interface EtcdFailure {
  readonly kind: "failed";
  readonly cause: EtcdFailureCause;
  /** For display: names the cause and, if there is one, the remedy. */
  readonly reason: string;
}

export type EtcdFailureCause =
  | "unreachable"
  | "timeout"
  | "no-leader"
  | "authentication"
  | "permission"
  | "certificate"
  | "no-space"
  | "lease-not-found"
  | "other";

/** Returns the request for a linearizable read of a key, or of all keys with that prefix. */
export function readRequest(key: string, prefix = false): EtcdRequest {
  return { kind: "txn", compare: [], success: [{ kind: "get", key, ...(prefix && { prefix }) }], failure: [] };
}
