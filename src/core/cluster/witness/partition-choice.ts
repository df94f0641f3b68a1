/**
 * Chooses the partition that gets the witness's votes: the larger one, then the one with more nodes that the witness
 * sees, then the one with fewer late nodes, then the one that can serve, then the one that is serving (three Quorate
 * rules), then by the tie-breaker. A tie-breaker other than the default comes before "is serving".
 * With `ffsplit`, a partition with less than half of the voters is ineligible, because
 * one vote would not make it quorate.
 *
 * Rules: corosync-qdevice(8), `ffsplit`, `lms`, `tie_breaker`.
 */
import type { TieBreaker, WitnessOptions } from "../../cib/membership/membership-config.js";
import type { NodeName } from "../../model/names.js";
import type { Fitness } from "./messages.js";

/** The inputs for comparing partitions. `seen` holds the nodes that the witness currently sees. */
export interface PartitionCriteria {
  readonly algorithm: WitnessOptions["algorithm"];
  readonly tieBreaker: TieBreaker;
  readonly nodeIds: Readonly<Record<NodeName, number>>;
  readonly nonVoters?: readonly NodeName[];
  readonly seen: ReadonlySet<NodeName>;
  /** The nodes whose requests were recently late. They would probably fail to renew the votes. */
  readonly late: ReadonlySet<NodeName>;
  readonly fitness: ReadonlyMap<NodeName, Fitness | undefined>;
}

export type Partition = readonly NodeName[];

export function isEligible(partition: Partition, { algorithm, nodeIds, nonVoters = [] }: PartitionCriteria): boolean {
  const countVoters = (nodes: readonly NodeName[]) => nodes.filter((node) => !nonVoters.includes(node)).length;
  return algorithm === "lms" || 2 * countVoters(partition) >= countVoters(Object.keys(nodeIds));
}

/** Returns true if `a` is preferred to `b`. The partitions must be disjoint. */
export function isBetter(a: Partition, b: Partition, criteria: PartitionCriteria): boolean {
  if (a.length !== b.length) return a.length > b.length;
  const countSeen = (partition: Partition) => partition.filter((node) => criteria.seen.has(node)).length;
  if (countSeen(a) !== countSeen(b)) return countSeen(a) > countSeen(b);
  if (countLate(a, criteria) !== countLate(b, criteria)) return countLate(a, criteria) < countLate(b, criteria);
  const first = fitnessOf(a, criteria);
  const second = fitnessOf(b, criteria);
  if (!first || !second) return winsTie(a, b, criteria);
  if (first.penalty !== second.penalty) return first.penalty < second.penalty;
  if (criteria.tieBreaker.kind === "lowest" && first.activeServices !== second.activeServices)
    return first.activeServices > second.activeServices;
  return winsTie(a, b, criteria);
}

/** Returns true if `holder` is to lose the votes to a `rival` of the same size, because that can serve more. */
export function displacesHolder(rival: Partition, holder: Partition, criteria: PartitionCriteria): boolean {
  const ofRival = fitnessOf(rival, criteria);
  const ofHolder = fitnessOf(holder, criteria);
  if (!ofRival?.allowsTransfer || !ofHolder?.allowsTransfer) return false;
  return ofRival.penalty < ofHolder.penalty && isBetter(rival, holder, criteria);
}

/**
 * Returns the combined fitness of a partition, or undefined if no member has reported its own. A partition can serve as
 * well as its best member.
 */
function fitnessOf(partition: Partition, { fitness }: PartitionCriteria): Fitness | undefined {
  const reports = partition.flatMap((node) => fitness.get(node) ?? []);
  if (reports.length === 0) return undefined;
  return {
    penalty: Math.min(...reports.map(({ penalty }) => penalty)),
    activeServices: reports.reduce((sum, { activeServices }) => sum + activeServices, 0),
    allowsTransfer: reports.length === partition.length && reports.every(({ allowsTransfer }) => allowsTransfer),
  };
}

export function countLate(partition: Partition, { late }: PartitionCriteria): number {
  return partition.filter((node) => late.has(node)).length;
}

function winsTie(a: Partition, b: Partition, { tieBreaker, nodeIds }: PartitionCriteria): boolean {
  const ids = (partition: Partition) => partition.map((node) => nodeIds[node] ?? Number.POSITIVE_INFINITY);
  const hasLowestId = Math.min(...ids(a)) < Math.min(...ids(b));
  switch (tieBreaker.kind) {
    case "lowest":
      return hasLowestId;
    case "highest":
      return Math.max(...ids(a)) > Math.max(...ids(b));
    case "nodes": {
      const first = tieBreaker.nodes.find((node) => a.includes(node) || b.includes(node));
      return first === undefined ? hasLowestId : a.includes(first);
    }
  }
}
