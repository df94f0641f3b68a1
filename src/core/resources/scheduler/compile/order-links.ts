/** Expands order constraints, with their sets, interleaving and symmetry, to one-way links between resources. */
import type { OrderAction, OrderConstraint, OrderSetConstraint } from "../../../cib/configuration.js";
import { adjacentPairs, firstInOrder, lastInOrder } from "../../../cib/constraints/resource-set.js";
import type { ResourceSettings } from "../resolve/settings.js";
import { type CompileContext, cloneOf, expandSetsWith, type ResourceLookup, resourcesNamed } from "./context.js";
import type { Source } from "./source.js";

export const OPPOSITE_ACTION = { start: "stop", stop: "start", promote: "demote", demote: "promote" } as const;

export interface OrderLinkSide<R = ResourceSettings> {
  readonly resources: readonly R[];
  readonly action: OrderAction;
  /** `require-all=false`: when this side comes first, one of its resources is enough. */
  readonly any?: boolean;
}

/** An order between resources, in one direction. */
export interface OrderLink<R = ResourceSettings> {
  readonly first: OrderLinkSide<R>;
  readonly then: OrderLinkSide<R>;
  readonly kind: OrderConstraint["orderKind"];
  readonly symmetrical: boolean;
  readonly interleaved?: boolean;
  readonly source: Source;
}

/**
 * Returns the links of the order constraints, including the reverse of each symmetrical one. `kind=Serialize` has no
 * direction, and yields no links.
 */
export function orderLinks(
  context: CompileContext,
  constraints: readonly (OrderConstraint | OrderSetConstraint)[],
): OrderLink[] {
  const lookUp: ResourceLookup<ResourceSettings> = (id) => resourcesNamed(context, id);
  return constraints
    .flatMap((each) => writtenLinks(lookUp, each))
    .flatMap(splitInterleaved)
    .flatMap(inEachDirection);
}

/** Returns the links of a constraint in the direction in which it is written. A side may be empty. */
export function writtenLinks<R>(
  lookUp: ResourceLookup<R>,
  constraint: OrderConstraint | OrderSetConstraint,
): OrderLink<R>[] {
  const links = constraint.kind === "order" ? [plainLink(lookUp, constraint)] : setLinks(lookUp, constraint);
  return links.filter(({ kind }) => kind !== "Serialize");
}

/** Returns the link, and its reverse if it is symmetrical. A link with an empty side yields none. */
export function inEachDirection<R>(link: OrderLink<R>): OrderLink<R>[] {
  if (link.first.resources.length === 0 || link.then.resources.length === 0) return [];
  return link.symmetrical ? [link, reverseLink(link)] : [link];
}

function plainLink<R>(lookUp: ResourceLookup<R>, constraint: OrderConstraint): OrderLink<R> {
  const { id, orderKind: kind, symmetrical, firstAction, thenAction } = constraint;
  const first = buildSide(lookUp(constraint.first), firstAction, constraint.requireAll === false);
  const then = buildSide(lookUp(constraint.then), thenAction);
  return { first, then, kind, symmetrical, source: { kind: "constraint", id } };
}

/**
 * Returns the links within and between the sets of an order.
 *
 * See Pacemaker Explained, "Ordering Sets of Resources"; Pacemaker Explained, "Resource Set OR Logic".
 */
function setLinks<R>(
  lookUp: ResourceLookup<R>,
  { id, orderKind, symmetrical, sets }: OrderSetConstraint,
): OrderLink<R>[] {
  const source: Source = { kind: "constraint", id };
  const link = (first: OrderLinkSide<R>, then: OrderLinkSide<R>, kind = orderKind): OrderLink<R> => ({
    first,
    then,
    kind,
    symmetrical,
    source,
  });
  const expanded = expandSetsWith(lookUp, sets);
  const within = expanded
    .filter(({ sequential }) => sequential !== false)
    .flatMap(({ members, action, kind }) =>
      adjacentPairs(members).map(([first, then]) => link(buildSide([first], action), buildSide([then], action), kind)),
    );
  const between = adjacentPairs(expanded).map(([set, next]) => {
    const any = set.requireAll === false;
    return link(
      buildSide(any ? set.members : lastInOrder(set), set.action, any),
      buildSide(firstInOrder(next), next.action),
    );
  });
  return [...within, ...between];
}

function buildSide<R>(resources: readonly R[], action: OrderAction = "start", any = false): OrderLinkSide<R> {
  return { resources, action, any };
}

/** Separates the pairs of clones that are ordered node by node (Pacemaker Explained, "Clone Options"). */
function splitInterleaved(link: OrderLink): OrderLink[] {
  const { first, then } = link;
  const canInterleaveFirst = (resource: ResourceSettings) => !first.any && cloneOf(resource)?.cloneMin === 0;
  const interleaves = (resource: ResourceSettings) => cloneOf(resource)?.interleave === true;
  if (!then.resources.some(interleaves)) return [link];
  const filterSide = (
    original: OrderLinkSide,
    predicate: typeof canInterleaveFirst,
    expected: boolean,
  ): OrderLinkSide => ({
    ...original,
    resources: original.resources.filter((resource) => predicate(resource) === expected),
  });
  return [
    {
      ...link,
      first: filterSide(first, canInterleaveFirst, true),
      then: filterSide(then, interleaves, true),
      interleaved: true,
    },
    { ...link, first: filterSide(first, canInterleaveFirst, true), then: filterSide(then, interleaves, false) },
    { ...link, first: filterSide(first, canInterleaveFirst, false) },
  ];
}

export function activates({ action }: OrderLinkSide<unknown>): boolean {
  return action === "start" || action === "promote";
}

/**
 * Returns the reverse of a symmetrical link (Pacemaker Explained, "Symmetric and asymmetric ordering"). The reverse of
 * an order between stops or demotions only sorts the starts: neither resource needs the other (observed with
 * `crm_simulate`).
 */
function reverseLink<R>(link: OrderLink<R>): OrderLink<R> {
  const opposite = ({ resources, action }: OrderLinkSide<R>): OrderLinkSide<R> => ({
    resources,
    action: OPPOSITE_ACTION[action],
  });
  const kind = activates(link.first) || activates(link.then) ? link.kind : "Optional";
  return { ...link, kind, first: opposite(link.then), then: opposite(link.first) };
}
