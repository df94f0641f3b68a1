/** The wording of relations between instances: colocations, requirements, clone limits and capacities. */
import { type PublicText, publicText } from "../../../model/public-text.js";
import { causeCode } from "../../../model/trace.js";
import type { Source } from "../compile/model.js";
import type { Capacity, Colocation, Limit, Relation, Selector } from "../solve/problem.js";
import { type Assignment, type ExplainContext, type ExplanationPoint, formatList, selects } from "./context.js";
import { describeSource, removalCommand, sourceId } from "./sources.js";
import { type DependencyRelation, isDependency, Trial, totalDemand } from "./trial.js";

/** Returns a name for the selected instances, such as `db` or `promoted db`. */
export function selectorName(context: ExplainContext, { variables, role }: Selector): PublicText {
  const names = variables.map((each) =>
    variables.length > 1 ? context.observed(each).resource.id : context.name(each),
  );
  return publicText`${role ? publicText`${role} ` : ""}${formatList(names, "or") || "a resource without instances"}`;
}

/** Returns a phrase such as `web follows vip in group g` or `constraint c keeps vip with db`. */
export function describeColocation(context: ExplainContext, relation: Colocation<Source>): PublicText {
  const dependent = selectorName(context, relation.dependent);
  const primary = selectorName(context, relation.primary);
  if (relation.source.kind === "group")
    return publicText`${dependent} follows ${primary} in group ${relation.source.id}`;
  // An order between interleaved clones is compiled to a colocation.
  if (context.constraint(relation.source)?.kind.startsWith("order"))
    return publicText`${describeSource(relation.source)} makes ${dependent} depend on the local instance of ${primary}`;
  const preposition = relation.score > 0 ? "with" : "away from";
  const scope = relation.classes ? " (by node attribute)" : "";
  return publicText`${describeSource(relation.source)} keeps ${dependent} ${preposition} ${primary}${scope}`;
}

/** Describes the primary that a dependent needs, and its planned state. `missingOn` is the node that lacks it. */
export function describeDependency(
  context: ExplainContext,
  relation: DependencyRelation,
  missingOn?: number,
): ExplanationPoint {
  const { source, dependent, primary } = relation;
  const command = removalCommand(context, source);
  const primaries = new Set(primary.variables.map((each) => context.name(each)));
  const code = causeCode("depends-on", primary.role, [...primaries], sourceId(source));
  const needsSameNode = relation.kind === "colocation" && !relation.classes;
  const plannedState = describeOutcome(context, primary, needsSameNode ? missingOn : undefined);
  if (source.kind === "group") {
    const [name, other] = [dependent, primary].map(({ variables }) => selectorName(context, { variables }));
    return { code, text: publicText`${name} is in group ${source.id} after ${other}, which ${plannedState}` };
  }
  const other = selectorName(context, { variables: primary.variables });
  const outcome = primary.role ? publicText`and ${other} ${plannedState}` : publicText`which ${plannedState}`;
  if (relation.kind === "colocation")
    return { code, text: publicText`${describeColocation(context, relation)}, ${outcome}`, command };
  const needed = publicText`${relation.minimum > 1 ? publicText`${relation.minimum} instances of ` : ""}${selectorName(context, primary)}`;
  const rule = publicText`${describeSource(source)} makes ${selectorName(context, dependent)} depend on ${needed}`;
  return { code, text: publicText`${rule}, ${outcome}`, command };
}

/** Returns a phrase for where the selected instances end up, such as `runs on lb1` or `will be promoted on lb2`. */
function describeOutcome(context: ExplainContext, { variables, role }: Selector, missingOn?: number): PublicText {
  const placed = new Trial(context).matching({ variables, role });
  const state = role ? publicText`be ${role}` : "run";
  if (placed.length === 0) {
    const [only] = variables.length === 1 ? variables.flatMap((each) => context.observed(each).node ?? []) : [];
    if (only !== undefined) return publicText`will not ${state} on ${context.nodeName(only)}`;
    if (role) return publicText`will not ${state}`;
    return variables.some((each) => context.observed(each).active.length > 0)
      ? publicText`will stop`
      : publicText`is stopped`;
  }
  if (placed.length > 1 && missingOn !== undefined)
    return publicText`will not ${state} on ${context.nodeName(missingOn)}`;
  const steps = placed.flatMap((each) => context.steps(each));
  const future = publicText`${steps.some(({ blocked }) => blocked) ? "should" : "will"} ${state}`;
  return publicText`${steps.length > 0 ? future : role ? publicText`is ${role}` : "runs"} on ${placedOn(context, placed)}`;
}

function placedOn(context: ExplainContext, instances: readonly number[]): PublicText {
  return formatList(instances.flatMap((each) => context.placed(each) ?? []).map(({ node }) => context.nodeName(node)));
}

/** Says how an assignment of a trial violates a relation. */
export function describeViolation(
  context: ExplainContext,
  trial: Trial,
  assignment: Assignment,
  relation: Relation<Source>,
): ExplanationPoint {
  if (relation.kind === "limit") return describeLimit(relation);
  if (relation.kind === "capacity") return describeShortage(context, trial, relation, assignment.node);
  if (relation.kind === "requirement" || isDependency(relation)) return describeDependency(context, relation);
  const variables = trial.avoided(relation, assignment);
  const { role } = selects(relation.dependent, assignment) ? relation.primary : relation.dependent;
  const other = selectorName(context, { variables, role });
  const together = variables.some((each) => trial.changes.has(each));
  const plannedState = together ? "would have to move with it" : describeOutcome(context, { variables });
  const outranks = variables.some(
    (each) => context.variable(each).priority > context.variable(assignment.instance).priority,
  );
  const rule = publicText`${describeSource(relation.source)} keeps ${context.name(assignment.instance)} away from ${other}`;
  return {
    text: publicText`${rule}, which ${outranks ? "has a higher priority and " : ""}${plannedState}`,
    command: removalCommand(context, relation.source),
  };
}

export function describeLimit({ source, members, total, perNode }: Limit<Source>): ExplanationPoint {
  if (source.kind !== "clone") return { text: publicText`${describeSource(source)} limits the number of instances` };
  const max = total ?? perNode;
  const instances = publicText`${members.role ? "promoted " : ""}instance${max === 1 ? "" : "s"}`;
  const scope = total === undefined ? " per node" : "";
  return {
    code: causeCode(source.option, source.id, max),
    text: publicText`clone ${source.id} allows ${max === 0 ? "no" : publicText`only ${max}`} ${instances}${scope} (${source.option})`,
  };
}

function describeShortage(
  context: ExplainContext,
  trial: Trial,
  capacity: Capacity<Source>,
  node: number,
): ExplanationPoint {
  const consumers = trial.consumers(capacity, node);
  const arriving = consumers.filter((each) => trial.changes.has(each));
  const present = consumers.filter((each) => !trial.changes.has(each));
  const names = (instances: readonly number[]) => formatList(instances.map((each) => context.name(each)));
  const free = Math.max(0, (capacity.available[node] ?? 0) - totalDemand(capacity, present));
  const arrivingPriority = Math.max(...arriving.map((each) => context.variable(each).priority));
  const rank = present.every((each) => context.variable(each).priority > arrivingPriority) ? "higher-priority " : "";
  const others = present.length > 0 ? publicText` after ${rank}${names(present)}` : "";
  const amounts = publicText`${totalDemand(capacity, arriving)} needed, ${free} free${others}`;
  return {
    text: publicText`${context.nodeName(node)} lacks ${describeSource(capacity.source)} for ${names(arriving)} (${amounts})`,
  };
}
