/** The connections that nodes still serve after an address has moved away (docs/internals/handover.md). */
import { DRAIN_DEADLINE_ATTRIBUTE, HELD_CONNECTIONS_ATTRIBUTE } from "../../core/handover/settings.js";
import { at, sum } from "../../core/model/collections.js";
import { type NodeName, type ResourceId, sortedKeys } from "../../core/model/names.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { listNames } from "../../core/services/faults.js";
import { groupRepetitions } from "../repetitions.js";
import { formatDate } from "../text/date.js";

export interface Drain {
  readonly node: NodeName;
  readonly address: ResourceId;
  readonly connections: number;
  /** When the connections will be reset, in milliseconds since the epoch. */
  readonly deadline: number;
}

export function listDrains({ status }: ClusterState): Drain[] {
  return sortedKeys(status.nodes).flatMap((node) => {
    const attributes = status.nodes[node]?.state === "member" ? status.nodes[node].attributes : {};
    return sortedKeys(attributes).flatMap((name) => {
      if (!name.startsWith(HELD_CONNECTIONS_ATTRIBUTE)) return [];
      const address = name.slice(HELD_CONNECTIONS_ATTRIBUTE.length);
      const connections = Number(attributes[name]);
      const deadline = 1000 * Number(attributes[DRAIN_DEADLINE_ATTRIBUTE + address]);
      return connections > 0 && deadline > 0 ? [{ node, address, connections, deadline }] : [];
    });
  });
}

export function describeDrain({ node, address, connections, deadline }: Drain): string {
  const counted = connections === 1 ? "1 connection" : `${connections} connections`;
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
