/** The comparisons of the standbys with the holders, as warnings and sentences. */

import type { Comparison, Difference, UntestedAspect } from "../../core/cib/health/comparisons.js";
import { cleanupCommand, nameInStatement, whyCommand } from "../../core/cib/setups/resource-names.js";
import { at } from "../../core/model/collections.js";
import { type NodeName, type ResourceId, sortedKeys } from "../../core/model/names.js";
import type { ClusterView } from "../../core/scheduler/current.js";
import { adviseOnDifference } from "../../core/services/fault-texts.js";
import { listNames } from "../../core/services/faults.js";
import { comparisonOf, listReasons, listSubjects } from "../../core/services/standbys.js";
import { advise, concerning, type HealthProblem, nodeProblem } from "../problems/problem.js";
import { listFaults } from "./faults.js";

interface Standby {
  readonly service: ResourceId;
  readonly node: NodeName;
}

export type StandbyComparison = Standby & Comparison;
type StandbyDifference = Standby & Difference;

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

/** Returns all differences of a comparison, including the unconfirmed ones. */
export function differencesOf({ service, node, differences }: StandbyComparison): StandbyDifference[] {
  return differences.map((each) => ({ ...each, service, node }));
}

/** Returns the differences that are warnings. */
export function standbyDifferences(view: ClusterView): StandbyDifference[] {
  return listFaults(view, "difference").map(({ difference, service, node }) => ({ ...difference, service, node }));
}

/** Returns one warning for each node and cause, however many services and ports that cause affects. */
export function differenceWarnings(view: ClusterView, differences: readonly StandbyDifference[]): HealthProblem[] {
  const isInherited = ({ service, node }: Standby) => comparisonOf(view, service, node)?.isInherited === true;
  const groups = Map.groupBy(differences, (each) => `${each.node} ${each.kind} ${each.reason} ${isInherited(each)}`);
  return [...groups.values()].map((group) => {
    const { node, service } = at(group, 0);
    const ids = group.map((each) => each.service);
    const services = listNames(ids.map((id) => nameInStatement(view.input.configuration, id)));
    const warning = (text: string) => concerning(ids, nodeProblem(text, node));
    const [cure = "", ...others] = new Set(
      group.map((each) => adviseOnDifference(view.input.configuration, each, node)),
    );
    if (isInherited({ service, node })) {
      const isSingle = group.every((each) => each.service === service);
      const cleanup = isSingle ? cleanupCommand(view.input.configuration, service) : "crm resource cleanup";
      return advise(
        warning(
          `${services} ${isSingle ? "has" : "have"} probably lost ${listSubjects(group)} on ${node}: ${listReasons(group)}`,
        ),
        `${cure}; if no other node can test the repair, end this warning with \`${cleanup}\``,
      );
    }
    return advise(
      warning(`${services} would lose ${listSubjects(group)} on ${node}: ${listReasons(group)}`),
      others.length > 0
        ? `${cure}; likewise for the others: see \`${whyCommand(view.input.configuration, service)}\``
        : cure,
    );
  });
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
