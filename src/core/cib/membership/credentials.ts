/**
 * Cluster keys and join tokens. They are stored in every revision, beside the configuration, so they are as durable as
 * the configuration is. A rollback restores only the configuration, and clients never receive credentials.
 */
import type { NodeName } from "../../model/names.js";
import type { QuorumOptions } from "./membership-config.js";

/** 64 lower-case hexadecimal digits. */
export type ClusterKey = string;

export interface Credentials {
  readonly tokens: readonly JoinTokenRecord[];
  /** Absent until the first rotation. Until then each node uses its key file. */
  readonly keys?: ClusterKeys;
  /** A rotation has yet to start. It follows any rotation that is in progress. */
  readonly rotationRequested: boolean;
  /** Offline nodes, or `WITNESS`, that the rotation does not wait for. */
  readonly excluded: readonly string[];
  /** The joins that are in progress (core/node/config/admissions.ts). Absent if there are none. */
  readonly admissions?: readonly AdmissionRecord[];
  /** The latest removal of each node, even if the node is listed again (core/node/peers/removal.ts). */
  readonly removals?: readonly RemovalRecord[];
}

export interface RemovalRecord {
  readonly node: NodeName;
  /** Milliseconds since 1970, by the DC's clock, but later than the node's previous removal. */
  readonly time: number;
}

/** A machine that has redeemed a join token, and is not a voting member yet. */
export interface AdmissionRecord {
  readonly node: NodeName;
  readonly addresses: readonly string[];
  /** Present once the join has added the node: the quorum options to restore if it fails. */
  readonly quorumBefore?: QuorumOptions;
}

/** At most one of `next` and `previous` is present. See core/node/config/key-rotation.ts. */
export interface ClusterKeys {
  readonly current: ClusterKey;
  readonly next?: ClusterKey;
  readonly previous?: ClusterKey;
  /** Never accepted. Kept, oldest first, in order to recognise an outdated key file. */
  readonly retired: readonly ClusterKey[];
}

/** The public fields of a join token, as shown by `crm cluster token list`. */
export interface JoinTokenInfo {
  readonly id: string;
  readonly author: string;
  /** Milliseconds since 1970, by the DC's clock. */
  readonly expires: number;
  readonly maxUses: number;
  readonly usedBy: readonly NodeName[];
}

export interface JoinTokenRecord extends JoinTokenInfo {
  /** 32 hexadecimal digits. */
  readonly secret: string;
  /** Milliseconds since 1970, by the DC's clock. */
  readonly created: number;
  /** The nodes in `usedBy` that have not been members yet. They may repeat their join. */
  readonly pending: readonly NodeName[];
}

/** A node sends with `current`, and accepts `current` and `alternate`. */
export interface Keyring {
  readonly current: ClusterKey;
  readonly alternate?: ClusterKey;
}

/** Represents the witness in a list of node names. The space makes it an invalid node name. */
export const WITNESS = "the witness";

export const NO_CREDENTIALS: Credentials = { tokens: [], rotationRequested: false, excluded: [] };

/**
 * Returns the credentials with a key rotation requested. Also revokes all join tokens: anyone who had the old key may
 * know them, and could use one to get the new key.
 */
export function withRotationRequested(credentials: Credentials): Credentials {
  return { ...credentials, tokens: [], rotationRequested: true };
}

/** Returns the time of the node's latest removal, or undefined if it was never removed. */
export function removalTime({ removals }: Credentials, node: NodeName): number | undefined {
  return removals?.find((each) => each.node === node)?.time;
}

/** Returns the credentials with a record of each removal. `now` is in milliseconds since 1970. */
export function withRemovals(credentials: Credentials, nodes: readonly NodeName[], now: number): Credentials {
  const others = (credentials.removals ?? []).filter(({ node }) => !nodes.includes(node));
  const added = nodes.map((node) => ({ node, time: Math.max(now, (removalTime(credentials, node) ?? 0) + 1) }));
  return { ...credentials, removals: [...others, ...added] };
}

/** Replaces an earlier record of the same node. */
export function withAdmission(credentials: Credentials, record: AdmissionRecord): Credentials {
  const others = withoutAdmission(credentials, record.node).admissions ?? [];
  return { ...credentials, admissions: [...others, record] };
}

export function withoutAdmission({ admissions = [], ...credentials }: Credentials, node: NodeName): Credentials {
  const others = admissions.filter((each) => each.node !== node);
  return others.length > 0 ? { ...credentials, admissions: others } : credentials;
}

export function isRotating({ keys, rotationRequested }: Credentials): boolean {
  return rotationRequested || (keys?.next ?? keys?.previous) !== undefined;
}

/** Returns every key on record, oldest first. */
export function knownKeys(keys: ClusterKeys | undefined): readonly ClusterKey[] {
  return keys ? [...keys.retired, keys.previous, keys.current, keys.next].filter((key) => key !== undefined) : [];
}

/**
 * Returns the keyring of a node that has been using `localKey`, initially from the key file. The revision overrides an
 * outdated key. A key that the revision does not know was installed by an administrator, and overrides the revision.
 */
export function resolveKeyring(keys: ClusterKeys | undefined, localKey: ClusterKey): Keyring {
  if (!keys || !knownKeys(keys).includes(localKey)) return { current: localKey };
  // Some node has already activated the next key, so every node accepts it.
  if (localKey === keys.next) return { current: localKey, alternate: keys.current };
  const alternate = keys.next ?? keys.previous;
  return { current: keys.current, ...(alternate && { alternate }) };
}
