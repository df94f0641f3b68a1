/** A holder that would have served nobody as a standby, and that no other node can test. The status and the history share this. */

import type { Configuration } from "../../cib/configuration.js";
import type { Difference } from "../../cib/health/comparisons.js";
import type { ClusterStatus } from "../../cib/status.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import { possibleProbers } from "./judge.js";

/**
 * Returns the confirmed differences with which `holder` probably serves no client. Empty if it serves some despite them,
 * or if the address probe can tell.
 */
export function untestedDifferences(
  configuration: Configuration,
  status: ClusterStatus,
  service: ResourceId,
  holder: NodeName,
): Difference[] {
  const { comparisons, probes } = getOwn(status.nodes, holder)?.conditions ?? {};
  const comparison = getOwn(comparisons, service);
  const probe = getOwn(probes, service);
  const hasResult = probe && probe.ports.length > 0 && probe.answered.length + probe.failures.length > 0;
  if (!comparison?.servesNobody || comparison.leavesFor || hasResult) return [];
  const differences = comparison.differences.filter(({ isConfirmed }) => isConfirmed);
  // The DC marks a comparison as inherited only in its next round.
  const isUntested =
    comparison.isInherited || possibleProbers(configuration, status, { addresses: differences }, holder).length === 0;
  return isUntested ? differences : [];
}
