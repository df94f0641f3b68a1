/**
 * Decides how the membership configuration changes when a machine with a valid join token asks to join. A node that is
 * already configured with the same addresses needs no change. The same name with other addresses is refused.
 */

import type { Configuration, Values } from "../../cib/configuration.js";
import {
  type AdmissionRecord,
  type Credentials,
  type JoinTokenRecord,
  withoutAdmission,
} from "../../cib/membership/credentials.js";
import type { MembershipConfig } from "../../cib/membership/membership-config.js";
import { usesWatchdogFencing } from "../../cib/options/registry.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import type { RefusalCode } from "../../model/refusal.js";
import { shellQuote } from "../../model/shell.js";
import { applyMembershipEdits, type MembershipEdit } from "../quorum/membership-edits.js";
import { allowsTwoNode } from "../quorum/membership-validation.js";

export interface JoiningNode {
  readonly node: NodeName;
  /** One address for each link. */
  readonly addresses: readonly string[];
}

export type Admission =
  | { readonly kind: "known" }
  | { readonly kind: "new"; readonly edits: readonly MembershipEdit[] }
  | { readonly kind: "refused"; readonly code: RefusalCode; readonly message: string };

export function admitNode(membership: MembershipConfig, { node, addresses }: JoiningNode): Admission {
  const existing = getOwn(membership.nodes, node);
  if (!existing) return { kind: "new", edits: [...disableTwoNode(membership), { kind: "add-node", node, addresses }] };
  if (existing.addresses.join() === addresses.join()) return { kind: "known" };
  const message = `${node} is already a cluster node, at ${existing.addresses.join(", ")}: change this machine's host name, or remove that node with: crm cluster remove ${shellQuote(node)}`;
  return { kind: "refused", code: "already-exists", message };
}

/** Returns the membership configuration with the joining node, from which that node starts its daemon. */
export function membershipAfterJoin(membership: MembershipConfig, joiner: JoiningNode): MembershipConfig {
  const admission = admitNode(membership, joiner);
  const edited = applyMembershipEdits(membership, admission.kind === "new" ? admission.edits : []);
  return edited.kind === "edited" ? edited.config : membership;
}

/** Reverses the edits of `admitNode`, as far as an administrator has not changed the cluster since. */
export function undoAdmission(
  membership: MembershipConfig,
  { node, quorumBefore }: AdmissionRecord,
): readonly MembershipEdit[] {
  const removal = { kind: "remove-node", node } as const;
  const edited = applyMembershipEdits(membership, [removal]);
  if (edited.kind === "refused" || !quorumBefore?.twoNode || !allowsTwoNode(edited.config)) return [removal];
  const set = { two_node: "true", wait_for_all: String(quorumBefore.waitForAll) };
  return [removal, { kind: "quorum", set, remove: [] }];
}

/**
 * Returns the edit that turns off `two_node` and `wait_for_all`, or none if `two_node` is off. A third node needs it,
 * so that two of three nodes can start after a power failure.
 */
function disableTwoNode({ quorum }: MembershipConfig): readonly MembershipEdit[] {
  return quorum.twoNode ? [{ kind: "quorum", set: { two_node: "false", wait_for_all: "false" }, remove: [] }] : [];
}

/**
 * Returns the quorum options to set after the cluster has grown, if any. Call this only after the new node has joined:
 * with `two_node`, a first node whose peer never arrived could not restart alone. Watchdog fencing excludes `two_node`.
 */
export function quorumForSize(membership: MembershipConfig, configuration: Configuration): Values | undefined {
  if (usesWatchdogFencing(configuration)) return undefined;
  return !membership.quorum.twoNode && allowsTwoNode(membership) ? { two_node: "true" } : undefined;
}

// The limits of join tokens. Times are milliseconds since 1970.

export const DEFAULT_TOKEN_TTL_MS: Millis = 3_600_000;
export const MAX_TOKEN_TTL_MS: Millis = 24 * 3_600_000;
export const MAX_TOKEN_USES = 128;
export const MAX_TOKENS = 64;
export const NEW_TOKEN_HINT = "create a new join token on a member with: crm cluster token";

const MAX_CLOCK_SKEW_MS: Millis = 60_000;

/**
 * Returns the join tokens that have not expired. Also drops tokens created in the future: a clock that was wrong must
 * not extend their lifetime. `now` is in milliseconds since the epoch.
 */
export function unexpiredTokens(tokens: readonly JoinTokenRecord[], now: number): readonly JoinTokenRecord[] {
  return tokens.filter(({ created, expires }) => created - MAX_CLOCK_SKEW_MS <= now && now < expires);
}

/**
 * Returns whether the join token that a machine has redeemed is still valid. `now` is in milliseconds since the epoch.
 */
export function isInvited({ tokens }: Credentials, node: NodeName, now: number): boolean {
  return unexpiredTokens(tokens, now).some(({ pending }) => pending.includes(node));
}

/** Drops the expired tokens, and the joins that were abandoned before they changed the node list. */
export function withoutExpired(credentials: Credentials, now: number): Credentials {
  const { tokens, admissions = [] } = credentials;
  const abandoned = admissions.filter(({ node, quorumBefore }) => !quorumBefore && !isInvited(credentials, node, now));
  return {
    ...abandoned.map(({ node }) => node).reduce(withoutAdmission, credentials),
    tokens: unexpiredTokens(tokens, now),
  };
}
