/** The faults of all online nodes (core/cib/health/node-faults.ts), as far as they need attention. */
import { listChecks } from "../../core/cib/health/checks.js";
import { nodeFaults } from "../../core/cib/health/node-faults.js";
import type { NodeName, ResourceId } from "../../core/model/names.js";
import { getOwn, memoize } from "../../core/model/records.js";
import type { ClusterView } from "../../core/scheduler/current.js";
import type { LocatedFault } from "../../core/services/faults.js";

/** `several-primaries`: a check passes on this node and on others, although it should pass on one. */
export type ClusterFault =
  | LocatedFault
  | {
      readonly kind: "several-primaries";
      readonly resource: ResourceId;
      readonly node: NodeName;
      readonly since: number;
    };

export type FaultOf<Kind extends ClusterFault["kind"]> = ClusterFault & { readonly kind: Kind };

/** Returns the faults of one kind, ordered by node. */
export function listFaults<Kind extends ClusterFault["kind"]>(view: ClusterView, kind: Kind): FaultOf<Kind>[] {
  return clusterFaults(view).filter((fault): fault is FaultOf<Kind> => fault.kind === kind);
}

/** Returns all faults. A primary check is expected to fail on the other nodes while it passes on one. */
export const clusterFaults = memoize(({ input, nodes, settings }: ClusterView): readonly ClusterFault[] => {
  const online = nodes.flatMap(({ name, online }) => (online && settings.nodesByName.get(name)) || []);
  const primaryChecks = listChecks(input.configuration).filter(
    ({ passesOn, isReversed }) => passesOn === "one" && !isReversed,
  );
  const primaries = primaryChecks.flatMap(({ id: resource }) =>
    online.flatMap(({ name: node, conditions }) => {
      const result = getOwn(conditions.checks, resource);
      return result?.state === "passing" ? { resource, node, since: result.since } : [];
    }),
  );
  const countPrimaries = (id: ResourceId) => primaries.filter(({ resource }) => resource === id).length;
  return [
    ...online
      .flatMap((facts) => nodeFaults(input.configuration, facts).map((fault) => ({ ...fault, node: facts.name })))
      .filter(({ kind, resource }) => kind !== "check" || countPrimaries(resource) === 0),
    ...primaries
      .filter(({ resource }) => countPrimaries(resource) > 1)
      .map((each) => ({ ...each, kind: "several-primaries" as const })),
  ];
});
