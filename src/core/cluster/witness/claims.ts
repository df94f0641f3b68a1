/**
 * The witness's record of the claims to leased addresses that it has acknowledged (lease/timing.ts).
 *
 * Never: a view gets the votes without learning of a running claim of a node outside it.
 */

import type { Millis } from "../../model/duration.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { claimExpiredAt, forgottenClaimsExpiredAt } from "../lease/timing.js";
import { memberNames } from "../membership/view.js";
import type { RemainingClaim, WitnessRequest } from "./messages.js";

/** When each node's claim ends, on the witness's clock. */
export type Claims = Readonly<Record<NodeName, Millis>>;

/**
 * Returns the claims with the node's new claim in place of its previous one. A claim that is not acknowledged can only
 * shorten the previous one.
 */
export function recordClaim(
  claims: Claims,
  node: NodeName,
  claimMs: Millis,
  isAcknowledged: boolean,
  now: Millis,
): Claims {
  const endsAt = claimExpiredAt(now, claimMs);
  return { ...claims, [node]: isAcknowledged ? endsAt : Math.min(endsAt, claims[node] ?? endsAt) };
}

/**
 * Returns the running claims of the nodes outside the request's view. If a node has made none since the witness started
 * at `startedAt`, the previous process may have acknowledged one.
 */
export function claimsOutsideView(
  claims: Claims,
  { view, nodeIds, tokenMs }: WitnessRequest,
  startedAt: Millis,
  now: Millis,
): readonly RemainingClaim[] {
  const members = memberNames(view);
  return sortedKeys(nodeIds)
    .filter((node) => !members.includes(node))
    .map((node) => ({ node, leftMs: (claims[node] ?? forgottenClaimsExpiredAt(startedAt, tokenMs)) - now }))
    .filter(({ leftMs }) => leftMs > 0);
}

/** Keeps the claims that are running, and those of the cluster's nodes, for which an ended claim is information too. */
export function pruneClaims(claims: Claims, { nodeIds }: WitnessRequest, now: Millis): Claims {
  const kept = Object.entries(claims).filter(([node, endsAt]) => endsAt > now || Object.hasOwn(nodeIds, node));
  return Object.fromEntries(kept);
}
