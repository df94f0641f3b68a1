/**
 * Dependencies that keep the relations of the placement true while the transition runs. The solver only guarantees them
 * for the final state, and only if no step is blocked.
 */

import { primitiveId } from "../../../model/names.js";
import { memoize } from "../../../model/records.js";
import type { Model, Source } from "../compile/model.js";
import {
  type Capacity,
  type Colocation,
  type Limit,
  MANDATORY_SCORE,
  type Placement,
  type Selector,
} from "../solve/problem.js";
import { activityOn, findSteps, firstActivationStep, hasSteps, instanceAt, type StepsByInstance } from "./lookup.js";
import type { Dependency, LifeCycleStep } from "./plan.js";

interface PlannedPlacement {
  readonly model: Model;
  readonly placement: Placement;
  readonly steps: StepsByInstance;
}

export function placementDependencies(context: PlannedPlacement): Dependency[] {
  return context.model.problem.relations.flatMap((relation) => {
    if (relation.kind === "limit") return limitDependencies(context, relation);
    if (relation.kind === "capacity") return capacityDependencies(context, relation);
    if (relation.kind !== "colocation" || Math.abs(relation.score) < MANDATORY_SCORE) return [];
    const colocation = { ...relation, dependent: relation.bound ?? relation.dependent };
    if (!hasSteps(context.steps, colocation.dependent.variables)) return [];
    return relation.score > 0
      ? colocationDependencies(context, colocation)
      : antiColocationDependencies(context, colocation);
  });
}

/** Returns the steps after which an instance matches the selector. */
function arrivals({ steps, placement }: PlannedPlacement, { variables, role }: Selector): LifeCycleStep[] {
  if (role === "promoted") return findSteps(steps, variables, "promote");
  if (role === undefined) return findSteps(steps, variables, "start", "migrate_from");
  return findSteps(steps, variables, "start", "demote").filter(
    ({ instance }) => placement[instance]?.promoted === false,
  );
}

/** Returns the steps after which an instance no longer matches the selector. */
function departures({ model, steps }: PlannedPlacement, { variables, role }: Selector): LifeCycleStep[] {
  if (role === "unpromoted") return findSteps(steps, variables, "stop", "promote");
  if (role === undefined) return findSteps(steps, variables, "stop");
  return findSteps(steps, variables, "demote", "stop").filter(
    ({ operation, instance, node }) =>
      operation === "demote" || activityOn(instanceAt(model, instance), node)?.demoteFailed,
  );
}

/** Returns the node of each instance that matches the selector in the final placement. */
function placedNodes({ placement }: PlannedPlacement, { variables, role }: Selector): number[] {
  return variables.flatMap((index) => {
    const value = placement[index];
    return value && (role === undefined || value.promoted === (role === "promoted")) ? [value.node] : [];
  });
}

/**
 * Returns the dependencies of a mandatory colocation. A dependent does not start where its primary cannot (Pacemaker
 * Explained, "Mandatory Placement").
 */
function colocationDependencies(
  context: PlannedPlacement,
  { dependent, primary, classes }: Colocation<Source>,
): Dependency[] {
  // An instance that already runs without its primary is not promoted there either.
  const promotions = dependent.role === undefined ? findSteps(context.steps, dependent.variables, "promote") : [];
  const arriving = [...arrivals(context, dependent).filter(({ operation }) => operation !== "demote"), ...promotions];
  if (arriving.length === 0) return [];
  const classOf = (node: number) => classes?.[node] ?? node;
  const primaries = Map.groupBy(arrivals(context, primary), ({ node }) => classOf(node));
  const placed = Map.groupBy(placedNodes(context, primary), classOf);
  return [...Map.groupBy(arriving, ({ node }) => classOf(node))].map(([nodeClass, later]) => ({
    earlier: primaries.get(nodeClass) ?? [],
    later,
    ordering: "none",
    tolerance: (placed.get(nodeClass)?.length ?? 1) - 1,
    origin: { kind: "colocation" },
  }));
}

/**
 * Returns the dependencies of a mandatory anti-colocation. Quorate rule: instances that must not share a node do not
 * share it during the transition either.
 */
function antiColocationDependencies(
  context: PlannedPlacement,
  { dependent, primary, classes }: Colocation<Source>,
): Dependency[] {
  return [
    ...departBeforeArrival(context, departures(context, primary), arrivals(context, dependent), classes),
    ...departBeforeArrival(context, departures(context, dependent), arrivals(context, primary), classes),
  ];
}

/**
 * Returns the dependencies of a utilization attribute. Quorate rule: instances leave a node before others take up its
 * capacity.
 */
function capacityDependencies(context: PlannedPlacement, { demands }: Capacity<Source>): Dependency[] {
  const consumers = { variables: [...demands].flatMap(([index, demand]) => (demand > 0 ? [index] : [])) };
  return departBeforeArrival(context, departures(context, consumers), arrivals(context, consumers));
}

/** Returns dependencies that make the arriving steps wait for the departing ones, on each node or class of nodes. */
function departBeforeArrival(
  { steps }: PlannedPlacement,
  departing: LifeCycleStep[],
  arriving: LifeCycleStep[],
  classes?: readonly number[],
): Dependency[] {
  if (departing.length === 0) return [];
  const classOf = ({ node }: LifeCycleStep) => classes?.[node] ?? node;
  const departingFrom = Map.groupBy(departing, classOf);
  return [...Map.groupBy(arriving, classOf)].map(([nodeClass, later]) => ({
    earlier: departingFrom.get(nodeClass) ?? [],
    later: later.map((step) => firstActivationStep(steps, step)),
    ordering: "preferred",
    tolerance: 0,
    origin: { kind: "occupied" },
  }));
}

/**
 * Returns the dependencies that uphold `clone-max`, `promoted-max` and their limits per node throughout the transition
 * (Pacemaker Explained, "Clone Options").
 */
function limitDependencies(context: PlannedPlacement, { members, total, perNode }: Limit<Source>): Dependency[] {
  const { model, placement } = context;
  const earlier = departures(context, members.role === "promoted" ? withOrphans(model, members) : members);
  if (earlier.length === 0) return [];
  const origin = { kind: "occupied" } as const;
  const arriving = arrivals(context, members);
  if (members.role === "promoted") return [{ earlier, later: arriving, ordering: "mandatory", tolerance: 0, origin }];
  const acrossNodes: Dependency = {
    earlier: earlier.filter(({ instance }) => !placement[instance]),
    later: arriving.filter(({ instance }) => instanceAt(model, instance).active.length === 0),
    ordering: "preferred",
    tolerance: Math.max(0, (total ?? Infinity) - placedNodes(context, members).length),
    origin,
  };
  return [acrossNodes, ...(perNode === undefined ? [] : departBeforeArrival(context, earlier, arriving))];
}

/** Adds the former instances of the same primitive, which a change of `clone-max` or `globally-unique` has orphaned. */
function withOrphans(model: Model, members: Selector): Selector {
  const ids = new Set(members.variables.map((index) => instanceAt(model, index).resource.id));
  const orphans = orphansOf(model).filter(({ historyId }) => ids.has(primitiveId(historyId)));
  return { ...members, variables: [...members.variables, ...orphans.map(({ index }) => index)] };
}

const orphansOf = memoize(({ observation }: Model) => observation.instances.filter(({ kind }) => kind === "orphan"));
