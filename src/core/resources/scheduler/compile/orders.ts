/**
 * Compiles order constraints and their sets (Pacemaker Explained, "Ordering Properties"). A mandatory order also
 * restricts placement, so that the solver does not count on an instance that could never start.
 */
import type { OrderConstraint, OrderSetConstraint } from "../../../cib/configuration.js";
import { INFINITY } from "../../../model/score.js";
import type { ObservedInstance } from "../observe/observation.js";
import { primitivesIn, type ResourceSettings } from "../resolve/settings.js";
import type { Relation, Selector } from "../solve/problem.js";
import {
  type CompileContext,
  expandSets,
  instanceIndexes,
  instancesIn,
  isPromoted,
  leadingPrimitives,
  resourcesNamed,
  trailingPrimitives,
} from "./context.js";
import { leadingInstances, type RelationContext } from "./group-members.js";
import type { InstanceOrder, Serialization, ServedAddress } from "./model.js";
import { activates, type OrderLink, type OrderLinkSide, orderLinks } from "./order-links.js";
import type { Source } from "./source.js";

/** At least `needed` of these instances must have performed the first action. */
interface Prerequisite {
  readonly instances: readonly ObservedInstance[];
  readonly needed: number;
  /** Any of the instances will do, so the restart of one does not disturb the dependents. */
  readonly redundant: boolean;
}

export interface CompiledOrders {
  readonly orders: readonly InstanceOrder[];
  readonly relations: readonly Relation<Source>[];
  readonly serializations: readonly Serialization[];
}

export function compileOrders(context: RelationContext, served: readonly ServedAddress[]): CompiledOrders {
  const constraints = context.input.configuration.constraints.flatMap((constraint) =>
    constraint.kind === "order" || constraint.kind === "order-set" ? constraint : [],
  );
  const links = orderLinks(context, constraints);
  return {
    orders: links.flatMap((link) => buildOrders(context, link, link.interleaved || ordersServedAddress(link, served))),
    relations: links.flatMap((link) => buildRelations(context, link)),
    serializations: constraints.flatMap((constraint) => buildSerializations(context, constraint)),
  };
}

function instancesOf(context: CompileContext, resources: readonly ResourceSettings[]): ObservedInstance[] {
  return [...new Set(resources.flatMap((resource) => instancesIn(context, resource)))];
}

/**
 * Returns the sets of instances on the first side of an order, each with how many are needed. All uncloned primitives
 * are needed, but only one instance of a clone (Pacemaker Explained, "Clone Constraints").
 */
function prerequisites(
  context: CompileContext,
  first: OrderLinkSide,
  selectMembers: typeof primitivesIn,
): Prerequisite[] {
  if (!activates(first)) return [{ instances: instancesOf(context, first.resources), needed: 0, redundant: false }];
  if (first.any) {
    const instances = instancesOf(
      context,
      first.resources.flatMap((resource) => primitivesIn(resource).slice(-1)),
    );
    return [{ instances, needed: 1, redundant: true }];
  }
  const primitives = first.resources.flatMap((resource) => selectMembers(resource));
  const uncloned = instancesOf(
    context,
    primitives.filter(({ clone }) => !clone),
  );
  const result: Prerequisite[] =
    uncloned.length > 0 ? [{ instances: uncloned, needed: uncloned.length, redundant: false }] : [];
  for (const primitive of primitives) {
    if (!primitive.clone) continue;
    const minimum = first.action === "start" ? primitive.clone.cloneMin : 0;
    result.push({ instances: instancesIn(context, primitive), needed: Math.max(1, minimum), redundant: minimum > 0 });
  }
  return result;
}

/**
 * Returns whether the link is between clones and the addresses that they serve. Quorate rule: a served address is
 * ordered only with the replica on its own node, so it does not wait for the restart of the replica that it has left.
 */
function ordersServedAddress({ first, then }: OrderLink, served: readonly ServedAddress[]): boolean {
  if (first.action !== then.action || (first.action !== "start" && first.action !== "stop")) return false;
  const [clones, addresses] = first.action === "start" ? [first, then] : [then, first];
  const isServedBy = (resource: ResourceSettings, primitive: ResourceSettings) =>
    served.some(
      ({ address, clone, mandatory }) =>
        mandatory && clone === resource && clone.cloneMin === 0 && address.resource === primitive,
    );
  return clones.resources.every((clone) =>
    addresses.resources.flatMap(leadingPrimitives).every((primitive) => isServedBy(clone, primitive)),
  );
}

function buildOrders(context: CompileContext, link: OrderLink, perNode: boolean): InstanceOrder[] {
  const { first, then, source } = link;
  const mandatory = link.kind === "Mandatory";
  const dependents = instancesOf(context, then.resources);
  const nodes = perNode ? [...context.settings.nodes.keys()] : [undefined];
  return prerequisites(context, first, primitivesIn).flatMap(({ instances, needed, redundant }) =>
    nodes.map((node) => ({
      first: { instances: instancesPossibleOn(instances, node), action: first.action, node },
      then: { instances: instancesPossibleOn(dependents, node), action: then.action, node },
      mandatory,
      needed,
      restarts: mandatory && link.symmetrical && !redundant && activates(first) && activates(then),
      source,
    })),
  );
}

function instancesPossibleOn(instances: readonly ObservedInstance[], node: number | undefined): number[] {
  return instanceIndexes(
    node === undefined ? instances : instances.filter((instance) => (instance.node ?? node) === node),
  );
}

/**
 * Returns the placement relations that a mandatory order implies. Under an asymmetrical order an instance that has
 * already performed its action no longer needs the first side.
 */
function buildRelations(context: RelationContext, link: OrderLink): Relation<Source>[] {
  const { first, then, source } = link;
  if (link.kind !== "Mandatory" || !activates(first) || !activates(then)) return [];
  const hasPerformedAction =
    then.action === "promote" ? isPromoted : ({ active }: ObservedInstance) => active.length > 0;
  const waiting = link.symmetrical
    ? [...new Set(then.resources.flatMap((resource) => leadingInstances(context, resource)))]
    : instancesOf(context, then.resources).filter((instance) => !hasPerformedAction(instance));
  if (waiting.length === 0) return [];
  const dependent = buildSelector(waiting, then);
  return prerequisites(context, first, trailingPrimitives).map(({ instances, needed }) => {
    const primary = buildSelector(instances, first);
    return link.interleaved
      ? { kind: "colocation", dependent, primary, score: INFINITY, influence: true, source }
      : { kind: "requirement", dependent, primary, minimum: needed, source };
  });
}

function buildSelector(instances: readonly ObservedInstance[], { action }: OrderLinkSide): Selector {
  return { variables: instanceIndexes(instances), role: action === "promote" ? "promoted" : undefined };
}

/**
 * Returns the serializations of a constraint with `kind=Serialize`. The members of a sequential set exclude each other;
 * an unordered set only excludes the other sets.
 */
function buildSerializations(
  context: CompileContext,
  constraint: OrderConstraint | OrderSetConstraint,
): Serialization[] {
  const { orderKind } = constraint;
  const serialize = (members: readonly (readonly ResourceSettings[])[]): Serialization => ({
    members: members.map((resources) => instanceIndexes(instancesOf(context, resources))),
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
