/** The comparisons of the standbys with the holders, and the sentences about their gaps. */

import type { Comparison, UntestedAspect } from "../../core/cib/health/comparisons.js";
import { listNames } from "../../core/health/forecast/faults.js";
import { comparisonOf } from "../../core/health/forecast/standbys.js";
import { type NodeName, type ResourceId, sortedKeys } from "../../core/model/names.js";
import type { ClusterView } from "../../core/resources/scheduler/current.js";

export type StandbyComparison = Comparison & { readonly service: ResourceId; readonly node: NodeName };

/** Returns the comparisons of the online nodes that are not in standby mode, ordered by node and service. */
export function listComparisons(view: ClusterView): StandbyComparison[] {
  return view.nodes
    .filter(({ online, standby }) => online && !standby)
    .flatMap(({ name: node }) =>
      sortedKeys(view.settings.nodesByName.get(node)?.conditions.comparisons ?? {}).flatMap((service) => {
        const comparison = comparisonOf(view, service, node);
        return comparison ? { ...comparison, service, node } : [];
      }),
    );
}

/** Returns a sentence that names the aspects with their reasons, or nothing if there is none. */
export function describeUntested(untested: readonly UntestedAspect[]): string[] {
  const phrases = [...Map.groupBy(untested, ({ reason }) => reason)].map(
    ([reason, group]) => `${[...new Set(group.map(({ aspect }) => aspect))].join(", ")} (${reason})`,
  );
  return phrases.length > 0 ? [`Not tested: ${listNames(phrases, "; ")}.`] : [];
}

/** Returns the consequence of a `Comparison.arpDoubt`, and the next step, without a final full stop. */
export function describeArpDoubt(doubt: string): string {
  return `ARP may not move the address here, because ${doubt}; test a move with \`crm cluster drill\`, and if it fails, set the address up with --provider (docs/how-to/cloud.md)`;
}
