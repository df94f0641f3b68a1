/** The connections that nodes still serve after an address has moved away (docs/internals/handover.md). */

import { DRAIN_DEADLINE_ATTRIBUTE, HELD_CONNECTIONS_ATTRIBUTE } from "../../core/addresses/handover/settings.js";
import { stopLimitOf } from "../../core/addresses/handover/stop-limit.js";
import { isDrainingStop } from "../../core/cib/agent-traits.js";
import { inputWithoutSecrets } from "../../core/client/scheduler-input.js";
import { listNames } from "../../core/health/forecast/faults.js";
import { at, sum } from "../../core/model/collections.js";
import { type NodeName, primitiveId, type ResourceId, sortedKeys } from "../../core/model/names.js";
import { memoize } from "../../core/model/records.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { tryView } from "../../core/resources/scheduler/checked-view.js";
import { findServices } from "../../core/resources/scheduler/services.js";
import { groupRepetitions } from "../repetitions.js";
import { formatDate } from "../text/date.js";
import { pluralize } from "../text/lines.js";

export interface Drain {
  readonly node: NodeName;
  readonly address: ResourceId;
  readonly connections: number;
  /** When the connections will be reset, in milliseconds since the epoch. */
  readonly deadline: number;
}

export function listDrains(state: ClusterState): Drain[] {
  const { status } = state;
  return sortedKeys(status.nodes).flatMap((node) => {
    const attributes = status.nodes[node]?.state === "member" ? status.nodes[node].attributes : {};
    return sortedKeys(attributes).flatMap((name) => {
      if (!name.startsWith(HELD_CONNECTIONS_ATTRIBUTE)) return [];
      const address = name.slice(HELD_CONNECTIONS_ATTRIBUTE.length);
      const connections = Number(attributes[name]);
      const deadline = Math.min(
        1000 * Number(attributes[DRAIN_DEADLINE_ATTRIBUTE + address]),
        proxyDeadline(state, node, address),
      );
      return connections > 0 && deadline > 0 ? [{ node, address, connections, deadline }] : [];
    });
  });
}

/**
 * Returns when the stopping proxies of the address will have closed their connections by themselves, in milliseconds
 * since the epoch. Infinity unless each of them has a limit.
 */
function proxyDeadline(state: ClusterState, node: NodeName, address: ResourceId): number {
  const { operations = {}, attributes = {} } = state.status.nodes[node] ?? {};
  const deadlines = Object.values(operations)
    .filter((record) => record.outcome === "pending" && isDrainingStop(record))
    .filter(({ resource }) => shareService(state, [address, primitiveId(resource)]))
    .map(({ resource, lastRcChange }) => lastRcChange + (stopLimitOf(attributes, primitiveId(resource)) ?? Infinity));
  return deadlines.length > 0 ? Math.max(...deadlines) : Infinity;
}

function shareService(state: ClusterState, ids: readonly ResourceId[]): boolean {
  return servicesOf(state).some(({ parts }) => ids.every((id) => parts.some((part) => part.id === id)));
}

const servicesOf = memoize((state: ClusterState) => {
  const view = tryView(inputWithoutSecrets(state, state.revision.time));
  return view ? findServices(view) : [];
});

export function describeDrain({ node, address, connections, deadline }: Drain): string {
  const counted = pluralize(connections, "connection");
  return `${node} still serves ${counted} to ${address}, until ${formatDate(deadline)} at the latest`;
}

/** Returns one sentence for each drain, or one for all drains of a node that has many. */
export function summarizeDrains(drains: readonly Drain[]): string[] {
  return groupRepetitions(drains, ({ node }) => node).map((group) =>
    describeDrain({
      node: at(group, 0).node,
      address: listNames(group.map(({ address }) => address)),
      connections: sum(group.map(({ connections }) => connections)),
      deadline: Math.max(...group.map(({ deadline }) => deadline)),
    }),
  );
}
