/** Reads and clears the fail counts of resources. */

import { totalFailCount } from "../../core/cib/operations/failure-attributes.js";
import { expandResourceName } from "../../core/cib/setups/resource-names.js";
import { parseDuration } from "../../core/model/duration.js";
import { formatScore } from "../../core/model/score.js";
import type { ClusterState, Request } from "../../core/protocol/client-api.js";
import { usageError } from "../common/command-error.js";
import { definitionOf, primitivesIn, requireNode, requireResourceOrHistory, taggedResources } from "./object-names.js";

/** Resolves `id` to the primitive whose failures are counted. Throws a usage error if it contains several. */
export function resolveFailCountResource(state: ClusterState, id: string): string {
  const resourceId = requireResourceOrHistory(state, id);
  const names = primitivesIn(state, resourceId).map((primitive) => primitive.id);
  if (names.length <= 1) return names[0] ?? resourceId;
  throw usageError(`${resourceId} has no fail count of its own: specify one of ${names.join(", ")}`);
}

/**
 * Returns the fail count as a score. `operation` is a key such as `monitor_10000`; the default is the sum over all
 * operations.
 */
export function failCount(state: ClusterState, resource: string, node: string, operation?: string): string {
  return formatScore(totalFailCount(state.status.nodes[node]?.attributes ?? {}, resource, operation));
}

/** Builds an operation key such as `monitor_10000`. Returns undefined, meaning all operations, if none is named. */
export function failureOperationKey(operation: string | undefined, interval = "0"): string | undefined {
  if (operation === undefined) return undefined;
  const intervalMs = parseDuration(interval);
  if (intervalMs === undefined) throw usageError(`invalid interval '${interval}': use a duration such as 10s`);
  return `${operation}_${intervalMs}`;
}

/** Selects the history to clear. An absent field matches everything. */
export interface CleanupScope {
  readonly resource?: string | undefined;
  readonly node?: string | undefined;
  /** A key such as `monitor_10000`. */
  readonly operation?: string | undefined;
}

/** Returns the requests for a cleanup or refresh: one, or one for each resource of a tag or primitive of a set-up. */
export function cleanupRequests(kind: "cleanup" | "refresh", scope: CleanupScope, state: ClusterState): Request[] {
  if (scope.resource === undefined) return [cleanupRequest(kind, scope, state)];
  // The cleanup of a group includes its members.
  const members = primitivesIn(state, scope.resource).map(({ id }) => id);
  const ids =
    taggedResources(state, scope.resource) ??
    expandResourceName(state.revision.configuration, scope.resource, "all").filter(
      (id) => id === scope.resource || (definitionOf(state, id)?.kind === "primitive" && !members.includes(id)),
    );
  return ids.map((resource) => cleanupRequest(kind, { ...scope, resource }, state));
}

/** Returns the request for exactly one resource, or for all. */
export function cleanupRequest(
  kind: "cleanup" | "refresh",
  { resource, node, operation }: CleanupScope,
  state: ClusterState,
): Request {
  const scope = {
    ...(resource === undefined ? {} : { resource: requireResourceOrHistory(state, resource) }),
    ...(node === undefined ? {} : { node: requireNode(state, node) }),
  };
  return kind === "cleanup" && operation !== undefined ? { kind, ...scope, operation } : { kind, ...scope };
}
