/**
 * A revision is one version of the configuration, with its author, time and comment.
 *
 * Versions are ordered by the epoch of the view that wrote them, then by number. After a partition, the revision from
 * the later view therefore wins, regardless of clocks. Only a pair in availability mode merges the two sides.
 * Forced quorum begins a new generation, which outranks every epoch of the earlier ones.
 */

import type { Name, ResourceId } from "../../model/names.js";
import { memoize } from "../../model/records.js";
import type { Timing } from "../../model/timing.js";
import type { Configuration, Values } from "../configuration.js";
import type { ManagedFiles } from "../files/managed-files.js";
import { type Credentials, NO_CREDENTIALS } from "../membership/credentials.js";
import type { MembershipConfig } from "../membership/membership-config.js";

/** The author of the revisions that the cluster writes by itself. */
export const CLUSTER_AUTHOR = "quorated";

export interface RevisionVersion {
  /** Absent until quorum is forced. Then usually the time of that command, in milliseconds since 1970. */
  readonly generation?: number;
  /** The epoch of the view that acknowledged it; 0 for the empty configuration of a new node. */
  readonly epoch: number;
  readonly number: number;
}

export interface Revision {
  readonly version: RevisionVersion;
  readonly author: Name;
  /** Milliseconds since 1970, by the clock of the DC that wrote the revision. */
  readonly time: number;
  readonly comment: string;
  /** The lowest feature level that can store this revision (feature-level.ts). Absent means level 1. */
  readonly featureLevel?: number;
  readonly configuration: Configuration;
  /** Values that are kept out of the configuration (secret-values.ts). */
  readonly secrets?: SecretValues;
  /** Cluster keys and join tokens. Never sent to a client. */
  readonly credentials?: Credentials;
  /** Absent until a file is registered. */
  readonly files?: ManagedFiles;
  /** Absent until a configuration file is applied. */
  readonly applied?: AppliedFile;
  /** The version that was current when this revision was written. Absent for the first revision. */
  readonly parent?: RevisionVersion;
  /**
   * Set if one node of a pair wrote this revision without the other, which may have written revisions too. The version
   * is that of the newest ancestor that was not written alone.
   */
  readonly forkedFrom?: RevisionVersion;
  /** The second parent of a revision that merges the two sides of a pair (revision-merge.ts). */
  readonly merged?: RevisionVersion;
  /** The id of the client request that this revision applies. */
  readonly requestId?: string;
  /** Set if this revision undoes its parent, which some member could not store. */
  readonly revertsParent?: boolean;
  /** Set by a rollback or an undo: the version to which it returns (core/change/standing-changes.ts). */
  readonly restores?: RevisionVersion;
  /** The membership configuration. If absent, the one in quorate.yaml applies. */
  readonly membership?: MembershipConfig;
  /**
   * The previous membership configuration, during a change (joint consensus). Until the next revision, a view needs
   * quorum under both, so that two partitions cannot be quorate under different configurations.
   */
  readonly previousMembership?: MembershipConfig;
  /** The timing in effect, which the DC moves towards the property `timing`. If absent, quorate.yaml applies. */
  readonly timing?: Timing;
  /**
   * A change of protection, which takes two revisions. This one keeps the previous content. Once it is committed, every
   * later quorum knows of the change, and the next revision puts it into effect. Never sent to a client.
   */
  readonly pending?: PendingChange;
}

/** The record of the configuration file that was applied last, and those of the other files (applied-file/). */
export interface AppliedFile extends FileRecord {
  /** Newest first. */
  readonly others?: readonly FileRecord[];
}

/** The cluster's record of one configuration file. */
export interface FileRecord {
  /** An absolute path, or `NODE_FILE`. Absent only in `NO_APPLIED_FILE`. */
  readonly name?: string;
  /** The keys of what the file declared. */
  readonly declared: readonly string[];
  /** The digests of this version of the file and of earlier ones, newest first. They cover passwords, so they are private. */
  readonly digests: readonly string[];
  /** When this version was first applied, in milliseconds since 1970. */
  readonly time: number;
}

/** The content of the next revision. `files` and `applied` are absent if they do not change. */
export type PendingChange = Pick<Revision, "comment" | "configuration" | "secrets" | "files" | "applied" | "restores">;

/** `alone`: written by one node of a pair. `merge`: combines such revisions. `cluster`: any other. */
export type RevisionOrigin = "cluster" | "alone" | "merge";

export function originOf({ forkedFrom, merged }: Revision): RevisionOrigin {
  if (forkedFrom) return "alone";
  return merged ? "merge" : "cluster";
}

export function compareVersions(a: RevisionVersion, b: RevisionVersion): number {
  return generationOf(a) - generationOf(b) || a.epoch - b.epoch || a.number - b.number;
}

export function generationOf(version: RevisionVersion): number {
  return version.generation ?? 0;
}

/** Identifies a version in a map. Unlike `formatVersion`, it includes the generation. */
export function versionKey(version: RevisionVersion): string {
  return version.generation ? `${version.generation}/${formatVersion(version)}` : formatVersion(version);
}

export function formatVersion(version: RevisionVersion): string {
  return `${version.epoch}.${version.number}`;
}

/** Secret values by owner (a resource, template or alert) and parameter name. */
export type SecretValues = Readonly<Record<ResourceId, Values>>;

export function credentialsOf(revision: Revision): Credentials {
  return revision.credentials ?? NO_CREDENTIALS;
}

/**
 * Returns the revision without credentials and a pending change. Callers detect changes by object identity, so each
 * revision is copied only once.
 */
const redacted = memoize(({ credentials: _, pending: _pending, ...rest }: Revision): Revision => rest);

/** Returns the revision as clients get it: without keys, join tokens and a pending change. */
export function withoutCredentials(revision: Revision): Revision {
  return revision.credentials || revision.pending ? redacted(revision) : revision;
}

export function includesVersion(versions: readonly RevisionVersion[], version: RevisionVersion): boolean {
  return versions.some((other) => isSameVersion(other, version));
}

export function isSameVersion(a: RevisionVersion, b: RevisionVersion): boolean {
  return compareVersions(a, b) === 0;
}
