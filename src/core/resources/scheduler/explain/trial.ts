/**
 * Trials: the solution with a few instances placed differently. Checking a trial shows which constraints an
 * alternative would violate and which scores it would lose, at a cost that depends only on the instances it changes.
 */
import type { Source } from "../compile/model.js";
import {
  type Capacity,
  type Colocation,
  type Limit,
  MANDATORY_SCORE,
  type NodeAndRole,
  type Relation,
  type Requirement,
  type Selector,
} from "../solve/problem.js";
import { type Assignment, type ExplainContext, hasRole, selects } from "./context.js";

export type DependencyRelation = Colocation<Source> | Requirement<Source>;

export class Trial {
  /** The instances that differ from the solution. Undefined means stopped. */
  readonly changes = new Map<number, NodeAndRole | undefined>();
  /** The assignment that is tried, followed by those of the instances that would have to come along. */
  readonly arrivals: Arrival[] = [];

  constructor(private readonly context: ExplainContext) {}

  value(instance: number): NodeAndRole | undefined {
    return this.changes.has(instance) ? this.changes.get(instance) : this.context.placed(instance);
  }

  assignment(instance: number): Assignment | undefined {
    const value = this.value(instance);
    return value && { instance, node: value.node, promoted: value.promoted };
  }

  /**
   * Returns the assignments that the instances changed by this trial have in `placement`, by default in this trial
   * itself.
   */
  changed(placement: Trial = this): Assignment[] {
    return [...this.changes.keys()].flatMap((instance) => placement.assignment(instance) ?? []);
  }

  /** Returns the instances that a selector matches, on any node or on those of the same class as `node`. */
  matching(selector: Selector, node?: number, classes?: readonly number[]): number[] {
    return selector.variables.filter((instance) => {
      const value = this.value(instance);
      if (!hasRole(selector, value)) return false;
      return node === undefined || (classes ? classes[value.node] === classes[node] : value.node === node);
    });
  }

  hasPrimary({ primary, classes }: Colocation<Source>, node: number): boolean {
    return this.matching(primary, node, classes).length > 0;
  }

  /** Returns the mandatory relations that forbid an assignment of this trial. */
  violatedBy(assignment: Assignment): Relation<Source>[] {
    return this.context.relationsOf(assignment.instance).filter((relation) => this.violates(relation, assignment));
  }

  /** Returns the violated relations in which the assignment lacks a primary. */
  unmetDependencies(assignment: Assignment): DependencyRelation[] {
    const relations = this.context.relationsOf(assignment.instance);
    return relations.filter(
      (each): each is DependencyRelation => isDependency(each) && this.violates(each, assignment),
    );
  }

  /** Returns the instances that use a capacity on a node. */
  consumers({ demands }: Capacity<Source>, node: number): number[] {
    const staying = this.context.placedOn(node).filter((each) => !this.changes.has(each));
    const arriving = [...this.changes.keys()].filter((each) => this.value(each)?.node === node);
    return [...staying, ...arriving].filter((each) => (demands.get(each) ?? 0) > 0);
  }

  private violates(relation: Relation<Source>, assignment: Assignment): boolean {
    const { instance, node } = assignment;
    switch (relation.kind) {
      case "colocation":
        if (isDependency(relation)) return selects(relation.dependent, assignment) && !this.hasPrimary(relation, node);
        return relation.score <= -MANDATORY_SCORE && this.avoided(relation, assignment).length > 0;
      case "requirement":
        return selects(relation.dependent, assignment) && this.matching(relation.primary).length < relation.minimum;
      case "limit":
        return selects(relation.members, assignment) && this.exceeds(relation, node);
      case "capacity":
        if ((relation.demands.get(instance) ?? 0) <= 0) return false;
        return totalDemand(relation, this.consumers(relation, node)) > (relation.available[node] ?? 0);
    }
  }

  /** Returns the instances on the other side of a colocation that share a node with the assignment. */
  avoided({ dependent, primary, classes }: Colocation<Source>, assignment: Assignment): number[] {
    const other = selects(dependent, assignment) ? primary : selects(primary, assignment) ? dependent : undefined;
    return other ? this.matching(other, assignment.node, classes).filter((each) => each !== assignment.instance) : [];
  }

  private exceeds({ members, total = Infinity, perNode = Infinity }: Limit<Source>, node: number): boolean {
    return this.matching(members).length > total || this.matching(members, node).length > perNode;
  }
}

export interface Arrival extends Assignment {
  /** The instance that gives up its place or its promotion. It is the arriving one itself, except in a clone. */
  readonly replaces: number;
  /** The colocation that makes it come along. */
  readonly via?: Colocation<Source>;
}

export function isDependency(relation: Relation<Source>): boolean {
  return relation.kind === "requirement" || (relation.kind === "colocation" && relation.score >= MANDATORY_SCORE);
}

export function totalDemand({ demands }: Capacity<Source>, instances: readonly number[]): number {
  return instances.reduce((sum, instance) => sum + (demands.get(instance) ?? 0), 0);
}

/** Makes an assignment and moves everything along that mandatory colocations tie to it, except its own primaries. */
export function tryAssignment(context: ExplainContext, assignment: Assignment, replaces = assignment.instance): Trial {
  const trial = new Trial(context);
  addArrival(trial, { ...assignment, replaces });
  if (trial.unmetDependencies(assignment).length > 0) return trial;
  for (const arrival of trial.arrivals) {
    for (const via of context.relationsOf(arrival.replaces)) {
      if (via.kind !== "colocation" || !isDependency(via)) continue;
      for (const other of findRequiredCompanions(trial, via, arrival)) {
        const instance = context.counterpart(other.instance, arrival.node);
        addArrival(trial, { instance, node: arrival.node, promoted: other.promoted, replaces: other.instance, via });
      }
    }
  }
  return trial;
}

/** Returns the dependents that lose their primary through an arrival, or the only primary of an arriving dependent. */
function findRequiredCompanions(trial: Trial, via: Colocation<Source>, arrival: Arrival): Assignment[] {
  const unchanged = (selector: Selector) =>
    trial.matching(selector).flatMap((each) => (trial.changes.has(each) ? [] : (trial.assignment(each) ?? [])));
  if (selects(via.primary, { ...arrival, instance: arrival.replaces }))
    return unchanged(via.dependent).filter(({ node }) => !trial.hasPrimary(via, node));
  if (!selects(via.dependent, arrival) || trial.hasPrimary(via, arrival.node)) return [];
  const primaries = unchanged(via.primary);
  return primaries.length === 1 ? primaries : [];
}

function addArrival(trial: Trial, arrival: Arrival): void {
  const previous = trial.value(arrival.replaces);
  const swapsRoles = previous && arrival.promoted && trial.value(arrival.instance) !== undefined;
  trial.changes.set(arrival.replaces, swapsRoles ? { node: previous.node, promoted: false } : undefined);
  trial.changes.set(arrival.instance, arrival);
  trial.arrivals.push(arrival);
}
