/**
 * Finds cycles of mandatory constraints, and names the constraint that closes each. An ordering cycle cannot be
 * satisfied and is an error. A colocation cycle can, and Pacemaker runs it, so it is a warning. Tags are not expanded.
 */
import type { ResourceId } from "../../model/names.js";
import { INFINITY } from "../../model/score.js";
import {
  allResources,
  type ColocationSetConstraint,
  type Configuration,
  type Constraint,
  type OrderSetConstraint,
} from "../configuration.js";
import { adjacentPairs, dependentsIn, firstInOrder, lastInOrder, primariesIn } from "../constraints/resource-set.js";
import type { KnownNames } from "./constraints.js";
import { type Edge, findCycle } from "./find-cycle.js";
import type { Issues } from "./issue.js";

export function checkCycles(issues: Issues, configuration: Configuration, known: KnownNames): void {
  const orderCycle = findCycle([...structureEdges(configuration), ...configuration.constraints.flatMap(orderEdges)]);
  if (orderCycle) issues.keyError(["constraints", orderCycle.id], cycleMessage("ordering", orderCycle.names));
  const colocationCycle = findCycle(configuration.constraints.flatMap((each) => colocationEdges(each, known)));
  if (colocationCycle) {
    const message = `${cycleMessage("colocation", colocationCycle.names)}; if one of them cannot run, none does`;
    issues.warning(["constraints", colocationCycle.id], message);
  }
}

function cycleMessage(kind: string, names: readonly string[]): string {
  const resourceIds = names
    .filter((name) => !name.endsWith(" set"))
    .map((name) => name.replace(/ (begin|end)$/, ""))
    .filter((name, index, all) => name !== all[index - 1]);
  return `${kind} constraints form a cycle: ${resourceIds.join(" -> ")}`;
}

/**
 * Returns the edges of the implicit ordering: each resource has a `begin` and an `end` vertex, with its members in
 * sequence between them.
 */
function structureEdges(configuration: Configuration): Edge[] {
  return allResources(configuration).flatMap((resource) => {
    const children = resource.kind === "group" ? resource.members : resource.kind === "clone" ? [resource.child] : [];
    const vertices = [
      beginVertex(resource.id),
      ...children.flatMap(({ id }) => [beginVertex(id), endVertex(id)]),
      endVertex(resource.id),
    ];
    return vertices.slice(1).map((to, index) => ({ from: vertices[index] ?? to, to }));
  });
}

/**
 * Returns the edges that a mandatory order adds to the graph of starts. A symmetrical ordering of stops is equivalent
 * to the reverse ordering of starts.
 */
function orderEdges(constraint: Constraint): readonly Edge[] {
  if (constraint.kind === "order-set") return orderSetEdges(constraint);
  if (constraint.kind !== "order" || constraint.orderKind !== "Mandatory") return [];
  const { id, first, then } = constraint;
  const actions = `${constraint.firstAction} ${constraint.thenAction}`;
  if (actions === "start start") return [{ from: endVertex(first), to: beginVertex(then), id }];
  return actions === "stop stop" && constraint.symmetrical
    ? [{ from: endVertex(then), to: beginVertex(first), id }]
    : [];
}

/** Handles sets of start actions. A barrier vertex between two sets keeps the number of edges linear. */
function orderSetEdges({ id, orderKind, sets }: OrderSetConstraint): readonly Edge[] {
  const hasOnlyStarts = sets.every(({ action }) => action === undefined || action === "start");
  if (!hasOnlyStarts) return [];
  const edgesWithinSets = sets.flatMap((set) =>
    set.sequential !== false && (set.kind ?? orderKind) === "Mandatory"
      ? adjacentPairs(set.members).map(([first, then]) => ({ from: endVertex(first), to: beginVertex(then), id }))
      : [],
  );
  if (orderKind !== "Mandatory") return edgesWithinSets;
  const edgesBetweenSets = adjacentPairs(sets).flatMap(([set, next], index) => {
    if (set.requireAll === false) return [];
    const barrier = `${id} ${index} set`;
    return [
      ...lastInOrder(set).map((first) => ({ from: endVertex(first), to: barrier, id })),
      ...firstInOrder(next).map((then) => ({ from: barrier, to: beginVertex(then), id })),
    ];
  });
  return [...edgesWithinSets, ...edgesBetweenSets];
}

function beginVertex(id: ResourceId): string {
  return `${id} begin`;
}

function endVertex(id: ResourceId): string {
  return `${id} end`;
}

function colocationEdges(constraint: Constraint, known: KnownNames): readonly Edge[] {
  if (constraint.kind === "colocation-set") return colocationSetEdges(constraint, known);
  if (constraint.kind !== "colocation" || constraint.score < INFINITY) return [];
  return colocationEdge(constraint.id, constraint.resource, constraint.with, known);
}

/**
 * Returns the edge from the dependent to the primary, or none if either is unknown or both are in one resource. A group
 * member or cloned resource is represented by its top-level resource.
 */
function colocationEdge(id: string, dependent: ResourceId, primary: ResourceId, known: KnownNames): readonly Edge[] {
  const from = known.topLevel.get(dependent);
  const to = known.topLevel.get(primary);
  return from === undefined || to === undefined || from === to ? [] : [{ from, to, id }];
}

/** Returns an edge from each dependent to its mandatory primary, both within a set and between adjacent sets. */
function colocationSetEdges({ id, score, sets }: ColocationSetConstraint, known: KnownNames): readonly Edge[] {
  const edgesWithinSets = sets.flatMap((set) => {
    if (set.sequential === false || (set.score ?? score) < INFINITY) return [];
    return adjacentPairs(set.members).flatMap(([earlier, later]) =>
      set.ordering === "listed" ? colocationEdge(id, earlier, later, known) : colocationEdge(id, later, earlier, known),
    );
  });
  if (score < INFINITY) return edgesWithinSets;
  const edgesBetweenSets = adjacentPairs(sets).flatMap(([set, next]) =>
    dependentsIn(set).flatMap((dependent) =>
      primariesIn(next).flatMap((primary) => colocationEdge(id, dependent, primary, known)),
    ),
  );
  return [...edgesWithinSets, ...edgesBetweenSets];
}
