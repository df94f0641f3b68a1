/**
 * The data of the simulated etcd: keys, revisions and leases. It executes one request at a time, so it is linearizable.
 * The same contract tests run against this model and against a real etcd.
 */
import type {
  EtcdEntry,
  EtcdFailure,
  EtcdOperation,
  EtcdRequest,
  EtcdResult,
  EtcdSuccess,
} from "../../src/core/cluster/etcd/messages.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { EventQueue } from "../event-queue.js";

/** etcd's minimum with its default election timeout. */
const MIN_TTL_SECONDS = 2;
/** etcd looks for expired leases at this interval. */
const EXPIRY_CHECK_MS: Millis = 500;

const LEASE_NOT_FOUND: EtcdFailure = { kind: "failed", cause: "lease-not-found", reason: "the lease has expired" };
const NO_SPACE: EtcdFailure = { kind: "failed", cause: "no-space", reason: "the database of etcd is full" };
const DUPLICATE_KEY: EtcdFailure = { kind: "failed", cause: "other", reason: "a transaction writes a key twice" };

interface Lease {
  readonly ttlSeconds: number;
  readonly expiresAt: Millis;
}

export interface EtcdSnapshot {
  readonly revision: number;
  readonly entries: ReadonlyMap<string, EtcdEntry>;
  readonly leases: ReadonlyMap<string, Lease>;
}

type Transaction = Extract<EtcdRequest, { kind: "txn" }>;

export class EtcdStore {
  /** Whether the database has exceeded its quota. Reads, deletions and keepalives still work. */
  full = false;
  #clusterId = 1;
  #revision = 1;
  /** Not part of a snapshot: etcd derives lease ids from the time, and so never reuses one. */
  #lastLeaseId = 0;
  #entries = new Map<string, EtcdEntry>();
  #leases = new Map<string, Lease>();
  #hasLeader = true;

  constructor(private readonly queue: EventQueue) {}

  get revision(): number {
    return this.#revision;
  }

  /**
   * Executes a request and returns its result. `prefix` is added to the keys of the request, and removed from those of
   * the result.
   */
  execute(prefix: string, request: EtcdRequest): EtcdResult {
    switch (request.kind) {
      case "txn":
        return this.#transact(prefix, request);
      case "lease-grant":
        if (this.full) return NO_SPACE;
        return this.#renew(String(++this.#lastLeaseId), Math.max(request.ttlSeconds, MIN_TTL_SECONDS));
      case "lease-keepalive": {
        const lease = this.#leases.get(request.lease);
        if (!lease || lease.expiresAt < this.queue.now) return LEASE_NOT_FOUND;
        return this.#renew(request.lease, lease.ttlSeconds);
      }
      case "lease-revoke":
        if (!this.#leases.has(request.lease)) return LEASE_NOT_FOUND;
        this.#revoke(request.lease);
        return this.#success();
    }
  }

  /** Returns the entries whose keys start with `prefix`, sorted by key. */
  range(prefix: string): readonly EtcdEntry[] {
    const entries = [...this.#entries.values()].filter(({ key }) => key.startsWith(prefix));
    return entries.sort((a, b) => (a.key < b.key ? -1 : 1));
  }

  /** Deletes the keys that start with `prefix`, like `etcdctl del --prefix`. */
  deletePrefix(prefix: string): void {
    this.#delete(this.range(prefix), this.#revision + 1);
  }

  /** Leaves etcd without a leader. No lease expires until the next election. */
  loseLeader(): void {
    this.#hasLeader = false;
  }

  /** Elects a new leader, which gives every lease its full TTL. */
  electLeader(): void {
    this.#hasLeader = true;
    for (const [id, { ttlSeconds }] of this.#leases) this.#renew(id, ttlSeconds);
  }

  revokeAllLeases(): void {
    for (const id of [...this.#leases.keys()]) this.#revoke(id);
  }

  snapshot(): EtcdSnapshot {
    return { revision: this.#revision, entries: new Map(this.#entries), leases: new Map(this.#leases) };
  }

  /** Restores a snapshot. A restored etcd keeps its cluster id if its members and its cluster token are the same. */
  restore({ revision, entries, leases }: EtcdSnapshot, keepsClusterId: boolean): void {
    if (!keepsClusterId) this.#clusterId++;
    this.#revision = revision;
    this.#entries = new Map(entries);
    this.#leases = new Map(leases);
    if (this.#hasLeader) this.electLeader();
  }

  #transact(prefix: string, { compare, success, failure }: Transaction): EtcdResult {
    if (writesKeyTwice(success) || writesKeyTwice(failure)) return DUPLICATE_KEY;
    if (this.full && [...success, ...failure].some(({ kind }) => kind === "put")) return NO_SPACE;
    const succeeded = compare.every(({ key, revision }) => {
      const entry = this.#entries.get(prefix + key);
      return (entry?.modRevision ?? 0) === revision;
    });
    const operations = succeeded ? success : failure;
    const lacksLease = (each: EtcdOperation) => each.kind === "put" && each.lease && !this.#leases.has(each.lease);
    if (operations.some(lacksLease)) return LEASE_NOT_FOUND;
    const revision = this.#revision + 1;
    const found = operations.flatMap((each) => this.#apply({ ...each, key: prefix + each.key }, revision));
    const entries = found.map((entry) => ({ ...entry, key: entry.key.slice(prefix.length) }));
    return { ...this.#success(), succeeded, entries };
  }

  /**
   * Applies an operation, and returns the entries that a `get` finds. All writes of a transaction have the same
   * `revision`.
   */
  #apply(operation: EtcdOperation, revision: number): readonly EtcdEntry[] {
    const { key } = operation;
    const existing = this.#entries.get(key);
    if (operation.kind === "put") {
      const { value, lease } = operation;
      this.#entries.set(key, { key, value, modRevision: revision, ...(lease && { lease }) });
      this.#revision = revision;
      return [];
    }
    const matching = operation.prefix ? this.range(key) : existing ? [existing] : [];
    if (operation.kind === "get") return matching;
    this.#delete(matching, revision);
    return [];
  }

  #delete(entries: readonly EtcdEntry[], revision: number): void {
    for (const { key } of entries) this.#entries.delete(key);
    if (entries.length > 0) this.#revision = revision;
  }

  #renew(id: string, ttlSeconds: number): EtcdSuccess {
    const lease = { ttlSeconds, expiresAt: this.queue.now + ttlSeconds * 1000 };
    this.#leases.set(id, lease);
    this.queue.at(Math.ceil(lease.expiresAt / EXPIRY_CHECK_MS) * EXPIRY_CHECK_MS, () => {
      if (this.#hasLeader && this.#leases.get(id) === lease) this.#revoke(id);
    });
    return { ...this.#success(), lease: { id, ttlSeconds } };
  }

  #revoke(id: string): void {
    this.#leases.delete(id);
    const attached = [...this.#entries.values()].filter(({ lease }) => lease === id);
    this.#delete(attached, this.#revision + 1);
  }

  #success(): EtcdSuccess {
    const header = { clusterId: String(this.#clusterId), revision: this.#revision };
    return { kind: "ok", header, succeeded: true, entries: [] };
  }
}

/** Returns whether a transaction's branch puts a key twice, or both puts and deletes it. etcd refuses such a branch. */
function writesKeyTwice(operations: readonly EtcdOperation[]): boolean {
  const overwrites = (other: EtcdOperation, key: string) =>
    other.kind !== "get" && (other.kind === "delete" && other.prefix ? key.startsWith(other.key) : other.key === key);
  return operations.some(
    ({ kind, key }, index) => kind === "put" && operations.some((other, at) => at !== index && overwrites(other, key)),
  );
}
