/**
 * Lowers order constraints and their sets (Pacemaker Explained, "Ordering Properties"). A mandatory order also
 * restricts placement, so that the solver does not count on an instance that could never start.
 */
import type { OrderConstraint, OrderSetConstraint } from "../../cib/configuration.js";
import { INFINITY } from "../../model/score.js";
import type { ObservedInstance } from "../observe/observation.js";
import { primitivesIn, type ResourceSettings } from "../resolve/settings.js";
import type { Relation, Selector } from "../solve/problem.js";
import {
  type Context,
  expandSets,
  indexes,
  instancesIn,
  isPromoted,
  leadingPrimitives,
  resourcesNamed,
  trailingPrimitives,
} from "./context.js";
import type { Order, Serialization } from "./model.js";
import { type OrderLink, type OrderLinkSide, orderLinks } from "./order-links.js";
import type { Source } from "./source.js";

/** At least `needed` of these instances must have performed the first action. */
interface Prerequisite {
  readonly instances: readonly ObservedInstance[];
  readonly needed: number;
  /** Any of the instances will do, so the restart of one does not disturb the dependents. */
  readonly redundant: boolean;
}

export interface CompiledOrders {
  readonly orders: readonly Order[];
  readonly relations: readonly Relation<Source>[];
  readonly serializations: readonly Serialization[];
}

export function compileOrders(context: Context): CompiledOrders {
  const constraints = context.input.configuration.constraints.flatMap((constraint) =>
    constraint.kind === "order" || constraint.kind === "order-set" ? constraint : [],
  );
  const links = orderLinks(context, constraints);
  return {
    orders: links.flatMap((link) => buildOrders(context, link)),
    relations: links.flatMap((link) => buildRelations(context, link)),
    serializations: constraints.flatMap((constraint) => buildSerializations(context, constraint)),
  };
}

function activates({ action }: OrderLinkSide): boolean {
  return action === "start" || action === "promote";
}

function instancesOf(context: Context, resources: readonly ResourceSettings[]): ObservedInstance[] {
  return [...new Set(resources.flatMap((resource) => instancesIn(context, resource)))];
}

/** All uncloned primitives are needed, but only one instance of a clone (Pacemaker Explained, "Clone Constraints"). */
function prerequisites(context: Context, first: OrderLinkSide, members: typeof primitivesIn): Prerequisite[] {
  if (!activates(first)) return [{ instances: instancesOf(context, first.resources), needed: 0, redundant: false }];
  if (first.any) {
    const instances = instancesOf(
      context,
      first.resources.flatMap((resource) => primitivesIn(resource).slice(-1)),
    );
    return [{ instances, needed: 1, redundant: true }];
  }
  const primitives = first.resources.flatMap((resource) => members(resource));
  const uncloned = instancesOf(
    context,
    primitives.filter(({ clone }) => !clone),
  );
  const found: Prerequisite[] =
    uncloned.length > 0 ? [{ instances: uncloned, needed: uncloned.length, redundant: false }] : [];
  for (const primitive of primitives) {
    if (!primitive.clone) continue;
    const minimum = first.action === "start" ? primitive.clone.cloneMin : 0;
    found.push({ instances: instancesIn(context, primitive), needed: Math.max(1, minimum), redundant: minimum > 0 });
  }
  return found;
}

function buildOrders(context: Context, link: OrderLink): Order[] {
  const { first, then, source } = link;
  const mandatory = link.kind === "Mandatory";
  const dependents = instancesOf(context, then.resources);
  const nodes = link.interleaved ? [...context.settings.nodes.keys()] : [undefined];
  return prerequisites(context, first, primitivesIn).flatMap(({ instances, needed, redundant }) =>
    nodes.map((node) => ({
      first: { instances: possibleOn(instances, node), action: first.action, node },
      then: { instances: possibleOn(dependents, node), action: then.action, node },
      mandatory,
      needed,
      restarts: mandatory && link.symmetrical && !redundant && activates(first) && activates(then),
      source,
    })),
  );
}

function possibleOn(instances: readonly ObservedInstance[], node: number | undefined): number[] {
  return indexes(node === undefined ? instances : instances.filter((instance) => (instance.node ?? node) === node));
}

/** Under an asymmetrical order an instance that has already performed its action no longer needs the first side. */
function buildRelations(context: Context, link: OrderLink): Relation<Source>[] {
  const { first, then, source } = link;
  if (link.kind !== "Mandatory" || !activates(first) || !activates(then)) return [];
  const done = then.action === "promote" ? isPromoted : ({ active }: ObservedInstance) => active.length > 0;
  const waiting = link.symmetrical
    ? instancesOf(context, then.resources.flatMap(leadingPrimitives))
    : instancesOf(context, then.resources).filter((instance) => !done(instance));
  if (waiting.length === 0) return [];
  const dependent = select(waiting, then);
  return prerequisites(context, first, trailingPrimitives).map(({ instances, needed }) => {
    const primary = select(instances, first);
    return link.interleaved
      ? { kind: "colocation", dependent, primary, score: INFINITY, influence: true, source }
      : { kind: "requirement", dependent, primary, minimum: needed, source };
  });
}

function select(instances: readonly ObservedInstance[], { action }: OrderLinkSide): Selector {
  return { variables: indexes(instances), role: action === "promote" ? "promoted" : undefined };
}

/** The members of a sequential set exclude each other; an unordered set only excludes the other sets. */
function buildSerializations(context: Context, constraint: OrderConstraint | OrderSetConstraint): Serialization[] {
  const { id, orderKind } = constraint;
  const serialize = (members: readonly (readonly ResourceSettings[])[]): Serialization => ({
    members: members.map((resources) => indexes(instancesOf(context, resources))),
    source: { kind: "constraint", id },
  });
  if (constraint.kind === "order") {
    if (orderKind !== "Serialize") return [];
    return [serialize([resourcesNamed(context, constraint.first), resourcesNamed(context, constraint.then)])];
  }
  const sets = expandSets(context, constraint.sets);
  const within = sets
    .filter(({ kind, sequential }) => (kind ?? orderKind) === "Serialize" && sequential !== false)
    .map(({ members }) => serialize(members.map((member) => [member])));
  return orderKind === "Serialize" && sets.length > 1
    ? [...within, serialize(sets.map(({ members }) => members))]
    : within;
}
