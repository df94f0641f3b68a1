/** Recognizes a service across a change, which may rename or regroup its resources. */
import type { ClusterState } from "../protocol/client-api.js";
import type { ClusterView } from "../scheduler/current.js";
import { findServices, type Service } from "../scheduler/services.js";
import { assessServices } from "../services/assessment.js";
import { managedAddresses } from "./trials.js";

/** The services of `next` that continue one that has clients in `state`, whose view is `current`. */
export function servicesThatWereUp(state: ClusterState, current: ClusterView, next: ClusterView): Service[] {
  const served = assessServices(state, current, { maxSize: 0 }).filter(({ nodes }) => nodes.length > 0);
  const parts = served.flatMap((service) => service.parts.map(({ id }) => id));
  const ids = new Set([...served.map(({ id }) => id), ...parts]);
  const addresses = new Set(parts.flatMap((id) => managedAddresses(current.settings, id)));
  // The later parts do not identify a service, because a new one may share a proxy with an old one.
  return findServices(next).filter(({ id, parts: [first] }) => {
    const entry = first?.id ?? id;
    return ids.has(id) || ids.has(entry) || managedAddresses(next.settings, entry).some((each) => addresses.has(each));
  });
}
