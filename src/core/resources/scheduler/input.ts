/**
 * The scheduler's input: the configuration, the status and the time. It is plain data, so it can be sent to a worker,
 * saved and replayed. The DC saves it as JSON, so the field names are a stored format.
 */

import type { Configuration } from "../../cib/configuration.js";
import type { ImportedCluster } from "../../cib/imported-status.js";
import type { MembershipConfig } from "../../cib/membership/membership-config.js";
import { effectiveValues } from "../../cib/options/attribute-sets.js";
import { usesWatchdogFencing } from "../../cib/options/registry.js";
import type { Deletion } from "../../cib/revisions/deletion.js";
import type { ClusterStatus } from "../../cib/status.js";
import { findTicket, schedulingState, type TicketState } from "../../cib/tickets.js";
import { parseBoolean } from "../../model/boolean.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { getOwn, memoize } from "../../model/records.js";

/** The state of the address leases that unreachable nodes may hold. `none`: there is no such node. */
export type LeaseExpiry = "none" | "running" | "over";

export interface ScheduleInput {
  readonly configuration: Configuration;
  readonly status: ClusterStatus;
  /** The deletions of earlier changes, newest first. A CIB file has no such record. */
  readonly deletions?: readonly Deletion[];
  /** The numeric ids of the cluster's nodes. A status from a CIB file has its own list. */
  readonly nodeIds: Readonly<Record<NodeName, number>>;
  readonly quorate: boolean;
  /** The members that stay will be without quorum once the stopping ones have left. */
  readonly losesQuorum?: boolean;
  /** Not needed for a view of the current state. */
  readonly dc?: NodeName;
  /** Makes a simulation assume that watchdog fencing is available, or that it is not. */
  readonly assumeWatchdog?: boolean;
  /** Absent if leases cannot be relied on (core/cluster/lease/timing.ts). Then `requires=lease` means `fencing`. */
  readonly leases?: LeaseExpiry;
  /** Whether the quorum option `two_node` is on, without which `two-node-mode` has no effect. */
  readonly twoNode?: boolean;
  /** Whether the cluster has a witness, whose votes may pass to a partition that can serve. */
  readonly hasWitness?: boolean;
  /** `dc` may not take an address before it has probed it. Only a live DC sets this, so simulations see a takeover. */
  readonly awaitsAddressProbes?: boolean;
  /** A provider's address does not start before the nodes have asked who has it. Only a live DC sets this too. */
  readonly awaitsProviderReports?: boolean;
  /** Milliseconds since the epoch. */
  readonly now: number;
}

/**
 * Returns the state of the leases as the DC reports it. Leases are unusable with `two_node`, where both partitions can
 * have quorum. While `two_node` is being switched (`previous` is the other half of a joint configuration), neither
 * leases nor availability mode apply. A CIB file does not say whether leases can be relied on.
 */
export function leaseInput(
  { leases, imported }: ClusterStatus,
  { quorum }: MembershipConfig,
  previous?: MembershipConfig,
): Pick<ScheduleInput, "leases" | "twoNode" | "hasWitness"> {
  if (previous && previous.quorum.twoNode !== quorum.twoNode) return {};
  if (quorum.twoNode) return { twoNode: true };
  if (imported) return {};
  return {
    leases: leases ? (leases.expired ? "over" : "running") : "none",
    ...(quorum.witness && { hasWitness: true }),
  };
}

/**
 * Returns whether the node shut down cleanly. In a CIB file, `left` also describes a node that was merely not expected
 * to be up.
 */
export function hasLeftCleanly({ status }: ScheduleInput, node: NodeName): boolean {
  return !status.imported && getOwn(status.nodes, node)?.state === "left";
}

export function withStatus<T extends { readonly status: ClusterStatus }>(input: T, change: Partial<ClusterStatus>): T {
  return { ...input, status: { ...input.status, ...change } };
}

/** Returns all nodes, in the order that breaks ties between them. */
export const clusterNodes = memoize(
  ({ status, nodeIds }: ScheduleInput): ImportedCluster["nodes"] =>
    status.imported?.nodes ??
    sortedKeys({ ...nodeIds, ...status.nodes }).map((name) => ({ name, id: String(getOwn(nodeIds, name) ?? name) })),
);

/**
 * Returns whether the cluster has watchdog fencing. Setting `stonith-watchdog-timeout` enables watchdog fencing.
 * Imported configurations may have `have-watchdog`.
 */
export function hasWatchdog({ assumeWatchdog, status, configuration }: ScheduleInput): boolean {
  return (
    assumeWatchdog ??
    status.imported?.haveWatchdog ??
    (usesWatchdogFencing(configuration) ||
      (parseBoolean(effectiveValues(configuration.properties)["have-watchdog"] ?? "") ?? false))
  );
}

/**
 * Returns whether call ids come from one cluster-wide sequence. Otherwise only clocks can order the records of two
 * nodes.
 */
export function hasGlobalCallIds({ status }: ScheduleInput): boolean {
  return status.imported === undefined;
}

export function ticketState({ status }: ScheduleInput, name: string): TicketState | undefined {
  const ticket = findTicket(status.tickets, name);
  return ticket && schedulingState(ticket);
}
