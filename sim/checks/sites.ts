/**
 * S10: The resources that depend on a ticket are never active at two sites.
 *
 * The check runs whenever an instance becomes active or promoted, because no other event can violate it. It derives the
 * dependents from each site's configuration, without the code of the scheduler or of the ticket state machine. Unlike
 * in S1, a machine without power counts as empty: no site can fence another.
 */
import { type Configuration, primitivesOf } from "../../src/core/cib/configuration.js";
import { effectiveValues } from "../../src/core/cib/options/attribute-sets.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import type { GroundTruth } from "./invariants.js";
import { Violation } from "./violation.js";

export interface SiteTruth extends Pick<GroundTruth, "nodes" | "answers" | "promoted"> {
  readonly name: string;
  /** Returns the newest configuration of the site. */
  configuration(): Configuration;
}

/** An instance that needs a ticket to be active or, with `onlyPromoted`, to be promoted. */
interface Dependent {
  readonly ticket: string;
  readonly resource: ResourceId;
  readonly onlyPromoted: boolean;
}

export class SiteInvariant {
  readonly #sites: SiteTruth[] = [];

  add(site: SiteTruth): void {
    this.#sites.push(site);
  }

  /** Returns the instances that use the ticket, as `RESOURCE on NODE`, for each site that has any. */
  activeSites(ticket: string): readonly { readonly site: string; readonly instances: readonly string[] }[] {
    return this.#sites
      .map((site) => ({ site: site.name, instances: activeInstances(site, ticket) }))
      .filter(({ instances }) => instances.length > 0);
  }

  /**
   * Checks S10 for the tickets that the resource depends on. Must be called when the resource has become active or
   * promoted on the node.
   */
  check(node: NodeName, resource: ResourceId): void {
    if (this.#sites.length < 2) return;
    const site = this.#sites.find(({ nodes }) => nodes.includes(node));
    for (const dependent of site ? dependentsOf(site.configuration()) : []) {
      if (dependent.resource !== resource) continue;
      const sites = this.activeSites(dependent.ticket);
      if (sites.length > 1) throw new Violation("S10: active at two sites", { ticket: dependent.ticket, sites });
    }
  }
}

function activeInstances(site: SiteTruth, ticket: string): readonly string[] {
  const instances = dependentsOf(site.configuration())
    .filter((dependent) => dependent.ticket === ticket)
    .flatMap(({ resource, onlyPromoted }) =>
      site.nodes
        .filter((node) => (onlyPromoted ? site.promoted(node).has(resource) : site.answers(node, resource)))
        .map((node) => `${resource} on ${node}`),
    );
  return [...new Set(instances)];
}

/**
 * Returns the primitives that `rsc_ticket` constraints name, and those that start after them: later members of their
 * groups, and the targets of mandatory, symmetrical orders. Under `loss-policy=demote`, only the promoted role needs
 * the ticket.
 */
function dependentsOf(configuration: Configuration): readonly Dependent[] {
  const dependents: Dependent[] = [];
  const add = (ticket: string, id: ResourceId, onlyPromoted: boolean): void => {
    for (const resource of primitivesFrom(configuration, id)) {
      const isKnown = (each: Dependent) =>
        each.ticket === ticket && each.resource === resource && each.onlyPromoted === onlyPromoted;
      if (dependents.some(isKnown)) continue;
      dependents.push({ ticket, resource, onlyPromoted });
      for (const order of configuration.constraints) {
        if (order.kind !== "order" || order.orderKind !== "Mandatory" || order.symmetrical === false) continue;
        const needsIt = order.firstAction === "promote" || (order.firstAction === "start" && !onlyPromoted);
        const isActivation = order.thenAction === "start" || order.thenAction === "promote";
        if (needsIt && isActivation && primitivesFrom(configuration, order.first).includes(resource))
          add(ticket, order.then, order.thenAction === "promote");
      }
    }
  };
  for (const constraint of configuration.constraints) {
    if (constraint.kind !== "ticket") continue;
    const { ticket, resource, role, sets, lossPolicy } = constraint;
    for (const set of sets ?? [{ members: resource === undefined ? [] : [resource], role }]) {
      for (const id of set.members) {
        const isPromotable = configuration.resources.some(
          (each) => each.id === id && effectiveValues(each.meta).promotable === "true",
        );
        add(ticket, id, set.role === "Promoted" || (lossPolicy === "demote" && isPromotable));
      }
    }
  }
  return dependents;
}

/** Returns all primitives of a group or clone, or a primitive with the group members that follow it. */
function primitivesFrom({ resources }: Configuration, id: ResourceId): readonly ResourceId[] {
  return resources.flatMap((resource) => {
    const ids = primitivesOf(resource).map((primitive) => primitive.id);
    if (resource.id === id) return ids;
    return ids.includes(id) ? ids.slice(ids.indexOf(id)) : [];
  });
}
