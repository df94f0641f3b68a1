/** Recognizes a service across a change, which may rename or regroup its resources. */

import { assessServices, type ServiceAssessment } from "../health/forecast/assessment.js";
import type { ClusterState } from "../protocol/client-api.js";
import type { ClusterView } from "../resources/scheduler/current.js";
import { findServices, type Service } from "../resources/scheduler/services.js";
import { managedAddresses } from "./trials.js";

/** Returns the services of `next` that continue one that has clients in `state`, whose view is `current`. */
export function servicesThatWereUp(
  state: ClusterState,
  current: ClusterView,
  next: ClusterView,
): (Service & { readonly previous: ServiceAssessment })[] {
  const served = assessServices(state, current, { maxSize: 0 }).filter(({ nodes }) => nodes.length > 0);
  const parts = served.flatMap((service) => service.parts.map(({ id }) => [id, service] as const));
  const byId = new Map([...parts, ...served.map((service) => [service.id, service] as const)]);
  const byAddress = new Map(
    parts.flatMap(([id, service]) => managedAddresses(current.settings, id).map((address) => [address, service])),
  );
  // A new group may put a new resource in front of one that ran without it.
  const findMember = ({ id }: Service) => {
    const group = next.settings.resourcesById.get(id);
    return group?.kind === "group" ? group.members.map((member) => byId.get(member.id)).find(Boolean) : undefined;
  };
  return findServices(next).flatMap((service) => {
    // The later parts do not identify a service, because a new one may share a proxy with an old one.
    const entry = service.parts[0]?.id ?? service.id;
    const [sameAddress] = managedAddresses(next.settings, entry).flatMap((address) => byAddress.get(address) ?? []);
    const previous = byId.get(service.id) ?? byId.get(entry) ?? sameAddress ?? findMember(service);
    return previous ? { ...service, previous } : [];
  });
}
