/** The building blocks of explanations, and indexed read access to the scheduler run that they describe. */

import type { Constraint } from "../../../cib/configuration.js";
import { at } from "../../../model/collections.js";
import type { Name, NodeName, ResourceId } from "../../../model/names.js";
import { joinPublic, type Public, type PublicText, publicText } from "../../../model/public-text.js";
import type { Model, Source } from "../compile/model.js";
import type { LifeCycleStep, Plan } from "../diff/plan.js";
import type { TransitionGraph } from "../graph.js";
import type { ObservedInstance } from "../observe/observation.js";
import type { NodeAndRole, Relation, Selector, Solution, Variable } from "../solve/problem.js";

/** The part of a `SchedulerRun` that explanations read. */
export interface ExplainedRun {
  readonly model: Model;
  readonly solution: Solution;
  readonly plan: Plan;
  readonly graph: TransitionGraph;
}

/** One reason in the explanation of a placement or an action. */
export interface ExplanationPoint {
  /** A clause that names its subject and can follow "because". */
  readonly text: PublicText;
  /** The same clause with an agent's output or an attribute's value, for readers who may see those. */
  readonly privateText?: string | undefined;
  /** The cause code for trace events (model/trace.ts). */
  readonly code?: string | undefined;
  /** The command that removes the cause. */
  readonly command?: string | undefined;
  /** The command helps only after the administrator has repaired what failed. */
  readonly needsRepair?: boolean;
  /** The point explains the present placement, but a requested move would overcome it. */
  readonly yieldsToMove?: boolean;
  /** Set if the cause lies with another instance. */
  readonly next?: FollowUp | undefined;
}

export function fullText({ text, privateText }: ExplanationPoint): string {
  return privateText ?? text;
}

export function withSuffix<T extends ExplanationPoint>(point: T, suffix: PublicText): T {
  const { text, privateText } = point;
  return { ...point, text: publicText`${text}${suffix}`, privateText: privateText && privateText + suffix };
}

/** A further question about `instance`, on `node` if it concerns one. `points` answers it. */
interface FollowUp {
  readonly instance: number;
  readonly node?: number;
  readonly points: () => readonly ExplanationPoint[];
}

/** An instance with a node and role that it has or could have. */
export interface Assignment extends NodeAndRole {
  readonly instance: number;
}

/** Enough to ask about every node of the largest supported cluster. */
const MAX_SOLVER_RUNS = 32;

/** Indexed read access to one scheduler run. Instances and nodes are array indexes. */
export class ExplainContext {
  readonly model: Model;

  private constraints: ReadonlyMap<string, Constraint> | undefined;
  private readonly byNode: (readonly number[])[] = [];
  private relations: Relation<Source>[][] | undefined;

  /**
   * A `detailed` explanation answers an operator's question and may run the solver again. The DC's never does.
   * `explainsExclusions` adds what rules out each other node when only one is eligible.
   */
  constructor(
    readonly run: ExplainedRun,
    readonly detailed: boolean,
    private solverRunsLeft = detailed ? MAX_SOLVER_RUNS : 0,
    readonly explainsExclusions = detailed,
  ) {
    this.model = run.model;
  }

  /** Returns whether the solver may run once more. Counts the run. */
  takeSolverRun(): boolean {
    return this.solverRunsLeft-- > 0;
  }

  observed(instance: number): ObservedInstance {
    return at(this.model.observation.instances, instance);
  }

  variable(instance: number): Variable {
    return at(this.model.problem.variables, instance);
  }

  placed(instance: number): NodeAndRole | undefined {
    return this.run.solution.placement[instance];
  }

  placedOn(node: number): readonly number[] {
    this.byNode[node] ??= [...this.run.solution.placement.keys()].filter((each) => this.placed(each)?.node === node);
    return this.byNode[node];
  }

  steps(instance: number): readonly LifeCycleStep[] {
    return this.run.plan.steps[instance] ?? [];
  }

  /** Returns the instance's name in explanations. The instances of an anonymous clone share their name. */
  name(instance: number): ResourceId {
    const { kind, resource, historyId } = this.observed(instance);
    return kind === "anonymous" ? resource.id : historyId;
  }

  nodeName(node: number): NodeName {
    return at(this.model.observation.nodes, node).name;
  }

  /** Returns the nodes on which an instance could run: all, or the one to which an anonymous instance belongs. */
  nodesFor(instance: number): readonly number[] {
    const { node } = this.observed(instance);
    return node === undefined ? this.model.observation.nodes.map(({ index }) => index) : [node];
  }

  /** Returns the instance that would take over on `node`: the same one, except in an anonymous clone. */
  counterpart(instance: number, node: number): number {
    const { kind, resource } = this.observed(instance);
    if (kind !== "anonymous") return instance;
    return this.model.observation.instancesOf.get(resource.id)?.[node]?.index ?? instance;
  }

  /** Returns the score of an assignment, or undefined if it is banned. */
  score({ instance, node, promoted }: Assignment): number | undefined {
    return this.variable(instance).candidates.find((each) => each.node === node && each.promoted === promoted)?.score;
  }

  /** Returns the configured constraint behind a source, if it is one. */
  constraint(source: Source): Constraint | undefined {
    this.constraints ??= new Map(this.model.input.configuration.constraints.map((each) => [each.id, each]));
    return source.kind === "constraint" ? this.constraints.get(source.id) : undefined;
  }

  /** Returns the relations in which an instance takes part, on either side. */
  relationsOf(instance: number): readonly Relation<Source>[] {
    this.relations ??= indexRelations(this.model);
    return this.relations[instance] ?? [];
  }
}

function indexRelations({ problem }: Model): Relation<Source>[][] {
  const index = problem.variables.map((): Relation<Source>[] => []);
  for (const relation of problem.relations)
    for (const variable of participants(relation)) index[variable]?.push(relation);
  return index;
}

function participants(relation: Relation<Source>): Iterable<number> {
  if (relation.kind === "capacity") return relation.demands.keys();
  if (relation.kind === "limit") return relation.members.variables;
  return new Set([...relation.dependent.variables, ...relation.primary.variables]);
}

/** Returns whether a value is active in the role that the selector asks for. */
export function hasRole({ role }: Selector, value: NodeAndRole | undefined): value is NodeAndRole {
  return value !== undefined && (role === undefined || value.promoted === (role === "promoted"));
}

export function selects(selector: Selector, assignment: Assignment): boolean {
  return selector.variables.includes(assignment.instance) && hasRole(selector, assignment);
}

const MAX_LISTED = 5;

/** Returns the items as `a, b and c`, without duplicates. A long list ends in `and 7 more`. */
export function formatList<T extends string>(
  items: readonly T[] & Public<readonly T[]>,
  conjunction: "and" | "or" = "and",
): PublicText {
  const distinct = [...new Set(items as readonly Name[])];
  const shown =
    distinct.length > MAX_LISTED + 1
      ? [...distinct.slice(0, MAX_LISTED), publicText`${distinct.length - MAX_LISTED} more`]
      : distinct;
  if (shown.length < 2) return joinPublic(shown, "");
  return publicText`${joinPublic(shown.slice(0, -1), ", ")} ${conjunction} ${shown.at(-1)}`;
}

/** How many links of a dependency chain are shown before skipping to the root cause. */
const MAX_CHAIN_LINKS = 3;

/**
 * Follows each point to its root cause, depth first, and drops repetitions. Instances for which `explainedElsewhere`
 * holds are not followed.
 */
export function withRootCauses(
  points: readonly ExplanationPoint[],
  explainedElsewhere = (_: number) => false,
): ExplanationPoint[] {
  const seen = new Set<string>();
  const isNew = (key: string) => seen.size < seen.add(key).size;
  const result: ExplanationPoint[] = [];
  const stack = points.map((point) => ({ point, depth: 0 })).reverse();
  for (let top = stack.pop(); top; top = stack.pop()) {
    const { command, next, ...point } = top.point;
    const text = fullText(point);
    const follow = next && !explainedElsewhere(next.instance) && isNew(`${next.node} ${text}`);
    const causes = follow ? next.points() : [];
    if (isNew(text) && (causes.length === 0 || top.depth < MAX_CHAIN_LINKS)) {
      // The remedy for a chain is at its root: do not suggest deleting a constraint that only passes the problem on.
      result.push({ ...point, command: causes.length === 0 && command && isNew(command) ? command : undefined });
    }
    // A point also covers the shorter one that consists of its first clause.
    seen.add(text.replace(/, .*/, ""));
    for (const point of causes.toReversed()) stack.push({ point, depth: top.depth + 1 });
  }
  return result;
}
