/** Parses the arguments of `move` and `ban`: `RSC [NODE] [LIFETIME] [force]`, in any order after RSC. */

import type { NodeName } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { usageError } from "../../common/command-error.js";
import { knownNode, knownResource } from "../../operations/object-names.js";
import { placesOf } from "../../operations/resource-location.js";
import { endOfLifetime, isLifetime } from "./lifetime.js";

export interface PlacementWords {
  readonly resource: string;
  readonly node?: NodeName;
  /** The expiry time in ISO 8601. */
  readonly until?: string;
  readonly force: boolean;
}

export function readPlacement(words: readonly string[], state: ClusterState, now: number): PlacementWords {
  const [id = "", ...rest] = words;
  const resource = knownResource(state, id);
  let read: PlacementWords = { resource, force: false };
  for (const word of rest) {
    if (word === "force" && !read.force) read = { ...read, force: true };
    else if (isLifetime(word) && !read.until) read = { ...read, until: readEnd(word, now) };
    else if (!read.node) read = { ...read, node: knownNode(state, word) };
    else throw usageError(`unexpected argument '${word}'; expected RSC [NODE] [LIFETIME] [force]`);
  }
  return read;
}

export function readEnd(word: string, now: number): string {
  const until = endOfLifetime(word, now);
  if (until !== undefined) return until;
  throw usageError(`lifetime '${word}' is invalid or in the past; examples: PT10M, P1D, 1h, 2026-12-24T18:00`);
}

/** The node on which the resource is active. Throws CommandError unless there is exactly one. */
export function onlyPlace(resource: string, state: ClusterState, now: number): NodeName {
  const [place, ...more] = placesOf(resource, state, now);
  if (place === undefined) throw usageError(`${resource} is not running; specify a node`);
  if (more.length > 0)
    throw usageError(`${resource} is running on ${[place, ...more].join(" ")}; specify one of these nodes`);
  return place;
}
