/**
 * A revision: one state of the configuration, with who, when and why.
 *
 * Its version says which of two is newer: first the epoch of the view in which it was written, then its number. Of two
 * sides of a split the one that could still agree on a view after the other wins, whatever the clocks say.
 */

import type { ResourceId } from "../model/names.js";
import type { Configuration, Values } from "./configuration.js";
import { type Credentials, NO_CREDENTIALS } from "./credentials.js";
import { isSameVersion } from "./history.js";
import type { MembershipConfig } from "./membership-config.js";

export interface RevisionVersion {
  /** The epoch of the view that acknowledged it; 0 for the empty configuration of a new node. */
  readonly epoch: number;
  readonly number: number;
}

export interface Revision {
  readonly version: RevisionVersion;
  readonly author: string;
  /** Milliseconds since 1970, of the DC that wrote it. */
  readonly time: number;
  readonly comment: string;
  /** The lowest feature level that can store this revision (feature-level.ts). Absent means level 1. */
  readonly featureLevel?: number;
  readonly configuration: Configuration;
  /** Values that are kept out of the configuration (secret-values.ts). */
  readonly secrets?: SecretValues;
  /** Cluster keys and join tokens. Never sent to a client. */
  readonly credentials?: Credentials;
  /** What it changed: the version in force when it was written. Absent for the first one of a chain. */
  readonly parent?: RevisionVersion;
  /** The id of the client request that this revision applies. */
  readonly requestId?: string;
  /** Set if this revision undoes its parent, which some member could not store. */
  readonly revertsParent?: boolean;
  /** Absent: that of quorate.yaml is still in force. */
  readonly layout?: MembershipConfig;
  /**
   * The layout is changing from this one: until the next revision a view needs the quorum of both, so that no two parts
   * of the cluster can be quorate by two different layouts.
   */
  readonly layoutBefore?: MembershipConfig;
}

export function compareVersions(a: RevisionVersion, b: RevisionVersion): number {
  return a.epoch - b.epoch || a.number - b.number;
}

export function formatVersion(version: RevisionVersion): string {
  return `${version.epoch}.${version.number}`;
}

/** By the owner of the parameters: a resource, a template, an alert. */
export type SecretValues = Readonly<Record<ResourceId, Values>>;

export function credentialsOf(revision: Revision): Credentials {
  return revision.credentials ?? NO_CREDENTIALS;
}

/** Callers detect changes by object identity, so each revision is copied only once. */
const redacted = new WeakMap<Revision, Revision>();

export function withoutCredentials(revision: Revision): Revision {
  if (!revision.credentials) return revision;
  const { credentials: _, ...rest } = revision;
  const copy = redacted.get(revision) ?? rest;
  redacted.set(revision, copy);
  return copy;
}

export function includesVersion(versions: readonly RevisionVersion[], version: RevisionVersion): boolean {
  return versions.some((other) => isSameVersion(other, version));
}
