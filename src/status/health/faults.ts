/** The faults of all online nodes (core/cib/health/node-faults.ts), as far as they need attention. */

import { type Backend, backendId } from "../../core/cib/health/backend-states.js";
import { listChecks } from "../../core/cib/health/checks.js";
import { nodeFaults, ratedBackends } from "../../core/cib/health/node-faults.js";
import { WHOLE_NODE } from "../../core/cib/health/readiness.js";
import type { LocatedFault } from "../../core/health/forecast/faults.js";
import { getOwn, memoize } from "../../core/model/records.js";
import type { ClusterView } from "../../core/resources/scheduler/current.js";

export type FaultOf<Kind extends LocatedFault["kind"]> = LocatedFault & { readonly kind: Kind };

/** Returns the faults of one kind, ordered by node. */
export function listFaults<Kind extends LocatedFault["kind"]>(view: ClusterView, kind: Kind): FaultOf<Kind>[] {
  return clusterFaults(view).filter((fault): fault is FaultOf<Kind> => fault.kind === kind);
}

/**
 * Returns all faults. A primary check is expected to fail on the other nodes while it passes on one. A backend that needs
 * only one server may run on its backups, unless another node reaches a regular server. A node in standby
 * mode may differ from the holder, because it takes over nothing.
 */
export const clusterFaults = memoize((view: ClusterView): readonly LocatedFault[] => {
  const { configuration } = view.input;
  const online = onlineNodes(view);
  const primaries = findPrimaries(view);
  const backends = online.flatMap((facts) => ratedBackends(configuration, facts));
  const isHarmless = (fault: LocatedFault) => {
    const { kind, node, resource, effect } = fault;
    if (kind === "check") return primaries.some((each) => each.resource === resource);
    // The primitive may have been deleted since the test.
    if (kind === "readiness")
      return resource !== WHOLE_NODE && view.settings.resourcesById.get(resource)?.kind !== "primitive";
    if (kind === "difference") return view.nodes.some(({ name, standby }) => name === node && standby);
    if (kind !== "backup-only" || effect !== "warning") return false;
    return !backends.some(({ id, rating }) => id === backendId(fault) && rating === "up");
  };
  return online
    .flatMap((facts) => nodeFaults(configuration, facts).map((fault) => ({ ...fault, node: facts.name })))
    .filter((fault) => !isHarmless(fault));
});

/** Returns the nodes that pass a primary check although another node passes it too. */
export function competingPrimaries(view: ClusterView) {
  const byCheck = Map.groupBy(findPrimaries(view), ({ resource }) => resource);
  return [...byCheck.values()].filter((primaries) => primaries.length > 1).flat();
}

function findPrimaries(view: ClusterView) {
  const checks = listChecks(view.input.configuration).filter((each) => each.passesOn === "one" && !each.isReversed);
  return checks.flatMap(({ id: resource }) =>
    onlineNodes(view).flatMap(({ name: node, conditions }) => {
      const result = getOwn(conditions.checks, resource);
      return result?.state === "passing" ? { resource, node, since: result.since } : [];
    }),
  );
}

function onlineNodes({ nodes, settings }: ClusterView) {
  return nodes.flatMap(({ name, online }) => (online && settings.nodesByName.get(name)) || []);
}

const faultsByBackend = memoize((view: ClusterView) =>
  Map.groupBy(
    clusterFaults(view).filter((fault) => "backend" in fault),
    backendId,
  ),
);

/** Returns the faults of a backend and of its servers, on all nodes. */
export function faultsOfBackend(view: ClusterView, backend: Pick<Backend, "resource" | "backend">) {
  return faultsByBackend(view).get(backendId(backend)) ?? [];
}
