/**
 * Derives what a change deletes from the configurations before and after it. The nodes do this for their history, and a
 * prediction for its change. It runs for up to 100 revisions at once, so it does not resolve them or evaluate rules.
 */

import {
  allResources,
  type Configuration,
  type Group,
  type Primitive,
  primitivesOf,
  type Resource,
} from "../../cib/configuration.js";
import { adjacentPairs } from "../../cib/constraints/resource-set.js";
import { configuredOptions } from "../../cib/operations/configured-operations.js";
import { effectiveValues } from "../../cib/options/attribute-sets.js";
import { readOption } from "../../cib/options/option.js";
import { CLONE_META } from "../../cib/options/registry.js";
import type { DeletedPrimitive, Deletion, StopOrder, StopOrderSide } from "../../cib/revisions/deletion.js";
import { parseBoolean } from "../../model/boolean.js";
import { areIdentical, memoizeRecent } from "../../model/records.js";
import type { ResourceLookup } from "./compile/context.js";
import { inEachDirection, type OrderLinkSide, writtenLinks } from "./compile/order-links.js";

const LAST_OPERATIONS = ["stop", "demote", "notify"];

/** Returns the deletion that the change makes, or none if it removes neither a primitive nor an order. */
export function deletionsBetween(before: Configuration, after: Configuration): readonly Deletion[] {
  if (areIdentical(orderedSections(before), orderedSections(after))) return [];
  const kept = new Set(after.resources.flatMap(primitivesOf).map(({ id }) => id));
  const primitives = before.resources.flatMap((top) =>
    primitivesOf(top).flatMap((each) => (kept.has(each.id) ? [] : describePrimitive(before, top, each))),
  );
  const keptOrders = new Set(stopOrders(after).map(orderKey));
  const orders = stopOrders(before).filter((order) => !keptOrders.has(orderKey(order)));
  return primitives.length + orders.length > 0 ? [{ primitives, orders }] : [];
}

function orderKey({ first, then }: StopOrder): string {
  return `${first.action} ${first.primitives.join()} ${then.action} ${then.primitives.join()}`;
}

function describePrimitive(configuration: Configuration, top: Resource, { id }: Primitive): DeletedPrimitive {
  const operations = LAST_OPERATIONS.flatMap((name) => {
    const { timeout, "on-fail": onFail } = configuredOptions(configuration, id, name);
    return timeout || onFail ? [{ name, ...(timeout && { timeout }), ...(onFail && { onFail }) }] : [];
  });
  if (top.kind !== "clone") return { id, operations };
  const meta = { ...effectiveValues(configuration.rscDefaults), ...effectiveValues(top.meta) };
  const notify = readOption(CLONE_META, meta, "notify");
  return { id, operations, clone: { id: top.id, notify, promotable: readOption(CLONE_META, meta, "promotable") } };
}

/** Returns the orders between stops and demotes that the groups and constraints of a configuration imply. */
export const stopOrders = memoizeRecent(orderedSections, (configuration: Configuration): readonly StopOrder[] => {
  const groups = configuration.resources.flatMap((top) => {
    if (top.kind === "group") return groupOrders(top, "stop");
    if (top.kind !== "clone" || top.child.kind !== "group") return [];
    return [...groupOrders(top.child, "stop"), ...groupOrders(top.child, "demote")];
  });
  return [...groups, ...constraintOrders(configuration)];
});

function orderedSections({ resources, constraints, tags }: Configuration): readonly unknown[] {
  return [resources, constraints, tags];
}

function groupOrders({ id, members, meta }: Group, action: StopOrderSide["action"]): StopOrder[] {
  if (parseBoolean(effectiveValues(meta).ordered ?? "") === false) return [];
  return adjacentPairs(members).map(([earlier, later]) => ({
    id,
    first: { primitives: [later.id], action },
    then: { primitives: [earlier.id], action },
    mandatory: true,
  }));
}

function constraintOrders(configuration: Configuration): StopOrder[] {
  const constraints = configuration.constraints.filter((each) => each.kind === "order" || each.kind === "order-set");
  if (constraints.length === 0) return [];
  const lookUp = resourceLookup(configuration);
  return constraints.flatMap((constraint) =>
    writtenLinks(lookUp, constraint)
      .flatMap(inEachDirection)
      .flatMap((link) => {
        const first = toStopSide(link.first);
        const then = toStopSide(link.then);
        return first && then ? [{ id: constraint.id, first, then, mandatory: link.kind === "Mandatory" }] : [];
      }),
  );
}

function toStopSide({ resources, action }: OrderLinkSide<Resource>): StopOrderSide | undefined {
  if (action !== "stop" && action !== "demote") return undefined;
  return { primitives: resources.flatMap(primitivesOf).map(({ id }) => id), action };
}

/** Returns the equivalent of `resourcesNamed` for a configuration that has not been resolved. */
function resourceLookup(configuration: Configuration): ResourceLookup<Resource> {
  const resources = allResources(configuration);
  const byId = new Map(resources.map((each) => [each.id, each]));
  const named = (id: string) =>
    byId.get(id) ?? resources.filter((each) => each.kind === "primitive" && each.template === id);
  return (id) => (configuration.tags?.find((tag) => tag.id === id)?.members ?? [id]).flatMap(named);
}
