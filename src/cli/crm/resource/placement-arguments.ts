/** Parses the arguments of `move` and `ban`: `RSC [NODE] [LIFETIME] [force]`, in any order after RSC. */

import { parseDuration } from "../../../core/model/duration.js";
import { addMonths, fixedLengthMs, parseIsoDuration } from "../../../core/model/iso8601.js";
import type { NodeName } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { needsPromotion, topLevelNamed } from "../../../core/resources/scheduler/compile/context.js";
import { holdersOf } from "../../../core/resources/scheduler/move-request.js";
import { buildStatusModel } from "../../../status/model.js";
import { usageError } from "../../common/command-error.js";
import { requireNode, requireResource } from "../../operations/object-names.js";
import { findActiveNodes } from "../../operations/resource-location.js";

export interface PlacementArguments {
  readonly resource: string;
  readonly node?: NodeName;
  /** The expiry time in ISO 8601. */
  readonly until?: string;
  readonly force: boolean;
}

/**
 * Parses `RSC [NODE] [LIFETIME] [force]`. `now` is in milliseconds since the epoch. Throws CommandError for an invalid
 * argument.
 */
export function parsePlacement(args: readonly string[], state: ClusterState, now: number): PlacementArguments {
  const [id = "", ...rest] = args;
  const resource = requireResource(state, id, "leader");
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

/** Returns the node of the resource's only primary, or undefined if it is not promotable or has none or several. */
export function onlyPrimaryNode(resource: string, state: ClusterState, now: number): NodeName | undefined {
  const { view } = buildStatusModel(state, now);
  const top = topLevelNamed(view, resource);
  const nodes = top && needsPromotion(top) ? holdersOf(view, resource) : [];
  return nodes.length === 1 ? nodes[0] : undefined;
}

/** Returns the node on which the resource is active. Throws CommandError unless there is exactly one. */
export function onlyActiveNode(resource: string, state: ClusterState, now: number): NodeName {
  const [node, ...otherNodes] = findActiveNodes(resource, state, now);
  if (node === undefined) throw usageError(`${resource} is not running; specify a node`);
  if (otherNodes.length > 0)
    throw usageError(`${resource} is running on ${[node, ...otherNodes].join(" ")}; specify one of these nodes`);
  return node;
}

// Parses the lifetime of a move or ban: an ISO 8601 duration (`PT10M`, `P1D`), a date and time, or a duration such as
// `1h`.

const DATE_PATTERN = /^\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:\d\d)?(Z|[+-]\d\d:?\d\d)?)?$/;

/** Returns whether a positional argument looks like a lifetime rather than a node name. */
function isLifetime(text: string): boolean {
  return /^P[\dT]/.test(text) || /^\d{4}-\d\d-\d\d/.test(text);
}

/** Returns the expiry time as ISO 8601 in UTC, or undefined if it is invalid or in the past. `now` is in epoch ms. */
export function lifetimeExpiry(text: string, now: number): string | undefined {
  const expiry = isoDurationExpiry(text, now) ?? dateExpiry(text) ?? plainDurationExpiry(text, now);
  if (expiry === undefined || !(expiry > now) || expiry > Date.UTC(9999, 11, 31)) return undefined;
  return new Date(expiry).toISOString().replace(/\.\d+Z$/, "Z");
}

/**
 * Returns the time that lies an ISO 8601 duration after `now`, or undefined if the text is not one. Years and months
 * follow the calendar, whereas `parseDuration` gives them a fixed length.
 */
function isoDurationExpiry(text: string, now: number): number | undefined {
  const duration = parseIsoDuration(text.replace(/T$/, ""));
  if (!duration) return undefined;
  return addMonths(now, 12 * duration.years + duration.months) + fixedLengthMs(duration);
}

/**
 * Returns a date in milliseconds since the epoch, or undefined if it is invalid. A date without a time zone is in local
 * time.
 */
function dateExpiry(text: string): number | undefined {
  const expiry = DATE_PATTERN.test(text) ? Date.parse(text.includes(":") ? text : `${text}T00:00`) : Number.NaN;
  return Number.isNaN(expiry) ? undefined : expiry;
}

function plainDurationExpiry(text: string, now: number): number | undefined {
  const durationMs = parseDuration(text);
  return durationMs === undefined ? undefined : now + durationMs;
}
