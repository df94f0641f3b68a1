import { allResources, type Configuration } from "../cib/configuration.js";
import { addressesOf } from "../cib/setups/setups.js";
import { activeNodes } from "../health/forecast/forecast.js";
import type { ResourceId } from "../model/names.js";
import type { ClusterView } from "../resources/scheduler/current.js";
import { findServices } from "../resources/scheduler/services.js";

/** Returns the running services that `after` lacks. A renamed service is not deleted, if it keeps one of its addresses. */
export function deletedServices(current: ClusterView, after: Configuration): ResourceId[] {
  const remainingIds = new Set(allResources(after).map(({ id }) => id));
  const remainingAddresses = new Set(allResources(after).flatMap(addressesOf));
  const deleted = allResources(current.input.configuration)
    .filter(
      (each) => !remainingIds.has(each.id) && !addressesOf(each).some((address) => remainingAddresses.has(address)),
    )
    .map(({ id }) => id);
  // Only the first part identifies a service, because it may share the others.
  return findServices(current)
    .filter(
      ({ id, parts: [first] }) =>
        first && deleted.includes(id) && deleted.includes(first.id) && activeNodes(current, first.id).length > 0,
    )
    .map(({ id }) => id);
}
