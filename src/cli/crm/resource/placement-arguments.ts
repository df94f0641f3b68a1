/** Parses the arguments of `move` and `ban`: `RSC [NODE] [LIFETIME] [force]`, in any order after RSC. */

import type { NodeName } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { usageError } from "../../common/command-error.js";
import { requireNode, requireResource } from "../../operations/object-names.js";
import { findActiveNodes } from "../../operations/resource-location.js";
import { isLifetime, lifetimeExpiry } from "./lifetime.js";

export interface PlacementArguments {
  readonly resource: string;
  readonly node?: NodeName;
  /** The expiry time in ISO 8601. */
  readonly until?: string;
  readonly force: boolean;
}

/** `now` is in milliseconds since the epoch. Throws CommandError for an invalid argument. */
export function parsePlacement(args: readonly string[], state: ClusterState, now: number): PlacementArguments {
  const [id = "", ...rest] = args;
  const resource = requireResource(state, id);
  let parsed: PlacementArguments = { resource, force: false };
  for (const word of rest) {
    if (word === "force" && !parsed.force) parsed = { ...parsed, force: true };
    else if (isLifetime(word) && !parsed.until) parsed = { ...parsed, until: parseExpiry(word, now) };
    else if (!parsed.node) parsed = { ...parsed, node: requireNode(state, word) };
    else throw usageError(`unexpected argument '${word}'; expected RSC [NODE] [LIFETIME] [force]`);
  }
  return parsed;
}

/** Returns the time at which a lifetime ends, in ISO 8601. Throws a usage error if it is invalid or in the past. */
export function parseExpiry(lifetime: string, now: number): string {
  const until = lifetimeExpiry(lifetime, now);
  if (until !== undefined) return until;
  throw usageError(`lifetime '${lifetime}' is invalid or in the past; examples: PT10M, P1D, 1h, 2026-12-24T18:00`);
}

/** The node on which the resource is active. Throws CommandError unless there is exactly one. */
export function onlyActiveNode(resource: string, state: ClusterState, now: number): NodeName {
  const [node, ...otherNodes] = findActiveNodes(resource, state, now);
  if (node === undefined) throw usageError(`${resource} is not running; specify a node`);
  if (otherNodes.length > 0)
    throw usageError(`${resource} is running on ${[node, ...otherNodes].join(" ")}; specify one of these nodes`);
  return node;
}
