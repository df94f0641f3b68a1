/** The keys of the quorum device in etcd, and their JSON values. docs/internals/etcd-quorum.md describes them. */
import type { RevisionVersion } from "../../../cib/revisions/revision.js";
import type { Millis } from "../../../model/duration.js";
import { unlessThrown } from "../../../model/invariant.js";
import type { NodeName } from "../../../model/names.js";
import { isObject } from "../../../model/records.js";
import type { EtcdEntry } from "../../etcd/messages.js";
import type { View } from "../../membership/view.js";
import type { Fitness } from "../messages.js";

export const HOLDER_KEY = "holder";
export const REVISION_KEY = "revision";
export const CLAIMS_PREFIX = "claims/";
export const NODES_PREFIX = "nodes/";

export interface HolderRecord {
  readonly view: View;
  readonly leaseMs: Millis;
}

export interface ClaimRecord {
  readonly claimMs: Millis;
  /** Unique to each attempt to write the key. */
  readonly nonce: string;
}

export interface PresenceRecord {
  /** The view that the node asks votes for. */
  readonly view?: View;
  readonly fitness?: Fitness;
}

export interface Stored<Value> {
  readonly value: Value;
  readonly modRevision: number;
  readonly lease?: string;
}

export interface Records {
  readonly holder: Stored<HolderRecord> | undefined;
  readonly revision: Stored<RevisionVersion> | undefined;
  readonly claims: Readonly<Record<NodeName, Stored<ClaimRecord>>>;
  readonly nodes: Readonly<Record<NodeName, Stored<PresenceRecord>>>;
}

/** Decodes the entries under `directory`. Returns an error message if a key is unknown or has an invalid value. */
export function decodeRecords(entries: readonly EtcdEntry[], directory: string): Records | string {
  const decoded = new Set<EtcdEntry>();
  const decode = <Value>(matches: (key: string) => boolean, isValid: (value: unknown) => value is Value) =>
    entries.flatMap((entry) => {
      const key = entry.key.slice(directory.length);
      const value = matches(key) ? unlessThrown(() => JSON.parse(entry.value)) : undefined;
      if (!isValid(value)) return [];
      decoded.add(entry);
      const { modRevision, lease } = entry;
      const stored: Stored<Value> = { value, modRevision, ...(lease !== undefined && { lease }) };
      return [[key.slice(key.indexOf("/") + 1), stored] as const];
    });
  const records: Records = {
    holder: decode((key) => key === HOLDER_KEY, isHolder)[0]?.[1],
    revision: decode((key) => key === REVISION_KEY, isRevision)[0]?.[1],
    claims: Object.fromEntries(decode((key) => key.startsWith(CLAIMS_PREFIX), isClaim)),
    nodes: Object.fromEntries(decode((key) => key.startsWith(NODES_PREFIX), isPresence)),
  };
  const invalid = entries.find((entry) => !decoded.has(entry));
  return invalid ? `the key ${invalid.key} in etcd was not written by Quorate; delete it with etcdctl del` : records;
}

function isAmount(value: unknown): boolean {
  return typeof value === "number" && Number.isFinite(value) && value >= 0;
}

function isView(value: unknown): boolean {
  if (!isObject(value) || !isObject(value.id) || !Array.isArray(value.members)) return false;
  const isMember = (member: unknown) => isObject(member) && typeof member.node === "string";
  return isAmount(value.id.epoch) && typeof value.id.node === "string" && value.members.every(isMember);
}

function isHolder(value: unknown): value is HolderRecord {
  return isObject(value) && isView(value.view) && isAmount(value.leaseMs);
}

function isRevision(value: unknown): value is RevisionVersion {
  return isObject(value) && isAmount(value.generation ?? 0) && isAmount(value.epoch) && isAmount(value.number);
}

function isClaim(value: unknown): value is ClaimRecord {
  return isObject(value) && isAmount(value.claimMs) && typeof value.nonce === "string";
}

function isPresence(value: unknown): value is PresenceRecord {
  if (!isObject(value)) return false;
  return (value.view === undefined || isView(value.view)) && (value.fitness === undefined || isFitness(value.fitness));
}

function isFitness(value: unknown): boolean {
  if (!isObject(value)) return false;
  return isAmount(value.penalty) && isAmount(value.activeServices) && typeof value.allowsTransfer === "boolean";
}
