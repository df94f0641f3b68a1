/**
 * Registers the cluster's name in etcd, and tracks the health of etcd. Every node runs this state machine.
 *
 * The first cluster to write its id to the owner key has the name. Another cluster with that name must not use etcd.
 * The key is read again periodically, and written only if it is absent, so the steady state does not write.
 *
 * The registration is not a lease: it lasts through an outage, and a node notices a takeover of the name only at its
 * next read. Records that must be exclusive therefore contain the cluster's id as well.
 */
import type { EtcdOptions } from "../../cib/membership/membership-config.js";
import type { Millis } from "../../model/duration.js";
import { ownerKey } from "./keys.js";
import {
  type EtcdEntry,
  type EtcdFailure,
  type EtcdHeader,
  type EtcdRequest,
  type EtcdResult,
  readRequest,
} from "./messages.js";

export const REGISTRATION_TIMEOUT_MS: Millis = 3000;
const CHECK_INTERVAL_MS: Millis = 10_000;
const RETRY_INTERVAL_MS: Millis = 1000;

export interface Registration {
  /** The owner key at the last read: undefined before the first one, and `absent` if it did not exist. */
  readonly owner: EtcdEntry | "absent" | undefined;
  /** Why the last request failed; undefined if it succeeded. */
  readonly failure: EtcdFailure | undefined;
  /** Monotonic time at which the next request is due. */
  readonly dueAt: number;
}

export const INITIAL_REGISTRATION: Registration = {
  owner: undefined,
  failure: undefined,
  dueAt: Number.NEGATIVE_INFINITY,
};

export function isRegistered({ owner }: Registration, options: EtcdOptions): boolean {
  return typeof owner === "object" && owner.value === options.clusterId;
}

/**
 * Identifies another cluster's registration of the name, if there is one. It includes the revision, so that a takeover
 * works only once: two clusters that have each taken over the name do not keep taking it from each other.
 */
export function otherOwner({ owner }: Pick<Registration, "owner">, options: EtcdOptions): string | undefined {
  return typeof owner === "object" && owner.value !== options.clusterId
    ? `${owner.value}@${owner.modRevision}`
    : undefined;
}

function canRegister({ owner }: Registration, options: EtcdOptions): boolean {
  return (
    owner === "absent" ||
    (options.replacesOwner !== undefined && otherOwner({ owner }, options) === options.replacesOwner)
  );
}

/** Returns the request to send at `dueAt`. Its result goes to `recordRegistration`. */
export function registrationRequest(registration: Registration, cluster: string, options: EtcdOptions): EtcdRequest {
  const key = ownerKey(cluster);
  if (!canRegister(registration, options)) return readRequest(key);
  const { owner } = registration;
  const get = { kind: "get", key } as const;
  return {
    kind: "txn",
    compare: [{ key, revision: typeof owner === "object" ? owner.modRevision : 0 }],
    success: [{ kind: "put", key, value: options.clusterId }, get],
    failure: [get],
  };
}

export function recordRegistration(
  before: Registration,
  result: EtcdResult,
  options: EtcdOptions,
  now: number,
): Registration {
  if (result.kind === "failed") return { ...before, failure: result, dueAt: now + RETRY_INTERVAL_MS };
  const after: Registration = { owner: result.entries[0] ?? "absent", failure: undefined, dueAt: now };
  return canRegister(after, options) ? after : { ...after, dueAt: now + CHECK_INTERVAL_MS };
}

/** Moves the next read forward after another request has failed, so that the status shows the cause soon. */
export function hastenCheck(registration: Registration, now: number): Registration {
  return { ...registration, dueAt: Math.min(registration.dueAt, now + RETRY_INTERVAL_MS) };
}

/** Frees the name when the cluster stops using etcd. Undefined if the name is not registered to this cluster. */
export function deregistrationRequest({ owner }: Registration, options: EtcdOptions): EtcdRequest | undefined {
  if (typeof owner !== "object" || owner.value !== options.clusterId) return undefined;
  const { key, modRevision: revision } = owner;
  return { kind: "txn", compare: [{ key, revision }], success: [{ kind: "delete", key }], failure: [] };
}

/**
 * Describes the loss of data that a transaction's header proves, or returns undefined.
 *
 * `known` is the newest header that was received before the transaction was sent. Transactions are linearizable, so a
 * later one cannot have a lower revision.
 */
export function detectRollback(known: EtcdHeader | undefined, header: EtcdHeader): string | undefined {
  if (!known) return undefined;
  if (known.clusterId !== header.clusterId)
    return "etcd was restored from a snapshot or replaced: its cluster id has changed";
  if (header.revision >= known.revision) return undefined;
  return `etcd was restored from an old snapshot: its revision fell from ${known.revision} to ${header.revision}`;
}
