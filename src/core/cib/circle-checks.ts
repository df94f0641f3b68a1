/**
 * Rejects cycles of mandatory ordering or colocation constraints, which cannot be satisfied. The error names the
 * constraint that closes the cycle. Tags are not expanded.
 */
import type { ResourceId } from "../model/names.js";
import { INFINITY } from "../model/score.js";
import {
  allResources,
  type ColocationSetConstraint,
  type Configuration,
  type Constraint,
  type OrderSetConstraint,
} from "./configuration.js";
import type { Known } from "./constraint-checks.js";
import { type Arrow, findCircle } from "./cycle.js";
import type { Issues } from "./issue.js";
import { firstInOrder, followedIn, followersIn, lastInOrder, neighbours } from "./resource-set.js";

export function checkCircles(issues: Issues, configuration: Configuration, known: Known): void {
  const ordered = findCircle([...structureArrows(configuration), ...configuration.constraints.flatMap(orderArrows)]);
  if (ordered) issues.keyError(["constraints", ordered.id], circleMessage("orders", ordered.names));
  const colocated = findCircle(configuration.constraints.flatMap((each) => colocationArrows(each, known)));
  if (colocated) issues.keyError(["constraints", colocated.id], circleMessage("colocations", colocated.names));
}

function circleMessage(what: string, names: readonly string[]): string {
  const plain = names
    .filter((name) => !name.endsWith(" set"))
    .map((name) => name.replace(/ (begin|end)$/, ""))
    .filter((name, index, all) => name !== all[index - 1]);
  return `these ${what} lead in a circle: ${plain.join(" -> ")}`;
}

/** Implicit ordering: each resource has a `begin` and an `end` vertex, with its members in sequence between them. */
function structureArrows(configuration: Configuration): Arrow[] {
  return allResources(configuration).flatMap((resource) => {
    const inner = resource.kind === "group" ? resource.members : resource.kind === "clone" ? [resource.child] : [];
    const stations = [begin(resource.id), ...inner.flatMap(({ id }) => [begin(id), end(id)]), end(resource.id)];
    return stations.slice(1).map((to, index) => ({ from: stations[index] ?? to, to }));
  });
}

/** A symmetrical ordering of stops is equivalent to the reverse ordering of starts. */
function orderArrows(constraint: Constraint): readonly Arrow[] {
  if (constraint.kind === "order-set") return orderSetArrows(constraint);
  if (constraint.kind !== "order" || constraint.orderKind !== "Mandatory") return [];
  const { id, first, then } = constraint;
  const actions = `${constraint.firstAction} ${constraint.thenAction}`;
  if (actions === "start start") return [{ from: end(first), to: begin(then), id }];
  return actions === "stop stop" && constraint.symmetrical ? [{ from: end(then), to: begin(first), id }] : [];
}

/** Handles sets of start actions. A barrier vertex between two sets keeps the number of edges linear. */
function orderSetArrows({ id, orderKind, sets }: OrderSetConstraint): readonly Arrow[] {
  const starting = sets.every(({ action }) => action === undefined || action === "start");
  if (!starting) return [];
  const within = sets.flatMap((set) =>
    set.sequential !== false && (set.kind ?? orderKind) === "Mandatory"
      ? neighbours(set.members).map(([first, then]) => ({ from: end(first), to: begin(then), id }))
      : [],
  );
  if (orderKind !== "Mandatory") return within;
  const between = neighbours(sets).flatMap(([set, next], index) => {
    if (set.requireAll === false) return [];
    const station = `${id} ${index} set`;
    return [
      ...lastInOrder(set).map((first) => ({ from: end(first), to: station, id })),
      ...firstInOrder(next).map((then) => ({ from: station, to: begin(then), id })),
    ];
  });
  return [...within, ...between];
}

function begin(id: ResourceId): string {
  return `${id} begin`;
}

function end(id: ResourceId): string {
  return `${id} end`;
}

function colocationArrows(constraint: Constraint, known: Known): readonly Arrow[] {
  if (constraint.kind === "colocation-set") return colocationSetArrows(constraint, known);
  if (constraint.kind !== "colocation" || constraint.score < INFINITY) return [];
  return colocationArrow(constraint.id, constraint.resource, constraint.with, known);
}

/** A group member or cloned resource is represented by its top-level resource. */
function colocationArrow(id: string, dependent: ResourceId, primary: ResourceId, known: Known): readonly Arrow[] {
  const [from, to] = [known.topOf.get(dependent), known.topOf.get(primary)];
  return from === undefined || to === undefined || from === to ? [] : [{ from, to, id }];
}

/** Edges lead from each dependent to its primary, both within a set and between adjacent sets. */
function colocationSetArrows({ id, score, sets }: ColocationSetConstraint, known: Known): readonly Arrow[] {
  const within = sets.flatMap((set) => {
    if (set.sequential === false || (set.score ?? score) < INFINITY) return [];
    return neighbours(set.members).flatMap(([earlier, later]) =>
      set.ordering === "listed"
        ? colocationArrow(id, earlier, later, known)
        : colocationArrow(id, later, earlier, known),
    );
  });
  if (score < INFINITY) return within;
  const between = neighbours(sets).flatMap(([set, next]) =>
    followersIn(set).flatMap((one) => followedIn(next).flatMap((other) => colocationArrow(id, one, other, known))),
  );
  return [...within, ...between];
}
