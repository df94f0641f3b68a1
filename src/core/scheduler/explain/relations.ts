/** The wording of relations between instances: colocations, requirements, clone limits and capacities. */
import type { Source } from "../compile/model.js";
import type { Capacity, Colocation, Limit, Relation, Selector } from "../solve/problem.js";
import { type Assignment, type Context, listed, type Point } from "./context.js";
import { describeSource, removalCommand } from "./sources.js";
import { type Dependency, demandOf, isDependency, Trial } from "./trial.js";

/** `db`, or `promoted db`. */
export function selectorName(context: Context, { variables, role }: Selector): string {
  const names = variables.map((each) =>
    variables.length > 1 ? context.observed(each).resource.id : context.name(each),
  );
  return `${role ? `${role} ` : ""}${listed(names, "or") || "a resource without instances"}`;
}

/** `web is in group g with vip`, or `constraint c keeps vip with db`. */
export function describeColocation(context: Context, relation: Colocation<Source>): string {
  const dependent = selectorName(context, relation.dependent);
  const primary = selectorName(context, relation.primary);
  if (relation.source.kind === "group") return `${dependent} follows ${primary} in group ${relation.source.id}`;
  const bond = `${relation.score > 0 ? "with" : "away from"} ${primary}${relation.classes ? " (by node attribute)" : ""}`;
  return `${describeSource(relation.source)} keeps ${dependent} ${bond}`;
}

/** Says what a dependent needs, and what becomes of that primary. */
export function describeDependency(context: Context, relation: Dependency): Point {
  const { source, dependent, primary } = relation;
  const command = removalCommand(context, source);
  const fate = describeFate(context, primary);
  const name = selectorName(context, dependent);
  const other = selectorName(context, primary);
  if (source.kind === "group") return { text: `${name} is in group ${source.id} after ${other}, which ${fate}` };
  if (relation.kind === "colocation")
    return { text: `${describeColocation(context, relation)}, which ${fate}`, command };
  const count = relation.minimum > 1 ? `${relation.minimum} instances of ` : "";
  return { text: `${describeSource(source)} makes ${name} depend on ${count}${other}, which ${fate}`, command };
}

/** `runs on lb1`, `will run on lb2`, `will stop`... */
function describeFate(context: Context, selector: Selector): string {
  const placed = new Trial(context).matching(selector);
  if (placed.length === 0) {
    if (selector.role) return "will not have that role on any node";
    return selector.variables.some((each) => context.observed(each).active.length > 0) ? "will stop" : "is stopped";
  }
  const changes = selector.variables.some((each) => context.steps(each).length > 0);
  return `${changes ? "will run" : "runs"} on ${placedOn(context, placed)}`;
}

function placedOn(context: Context, instances: readonly number[]): string {
  return listed(instances.flatMap((each) => context.placed(each) ?? []).map(({ node }) => context.nodeName(node)));
}

/** Says how an assignment of a trial violates a relation. */
export function describeViolation(context: Context, trial: Trial, at: Assignment, relation: Relation<Source>): Point {
  if (relation.kind === "limit") return describeLimit(context, relation, at.node);
  if (relation.kind === "capacity") return describeShortage(context, trial, relation, at.node);
  if (relation.kind === "requirement" || isDependency(relation)) return describeDependency(context, relation);
  const variables = trial.avoided(relation, at);
  const other = selectorName(context, { variables });
  const together = variables.some((each) => trial.changes.has(each));
  const fate = together ? "would have to move with it" : describeFate(context, { variables });
  return {
    text: `${describeSource(relation.source)} keeps ${context.name(at.instance)} away from ${other}, which ${fate}`,
    command: removalCommand(context, relation.source),
  };
}

export function describeLimit(context: Context, limit: Limit<Source>, node: number): Point {
  const { source, members, total = Infinity, perNode } = limit;
  const holders = new Trial(context).matching(members);
  const isFull = perNode === undefined || holders.length >= total;
  const [max, where] = isFull ? [total, placedOn(context, holders)] : [perNode, context.nodeName(node)];
  const option = source.kind === "clone" ? `${source.id} has ${source.option}=${max}` : describeSource(source);
  return { text: max === 0 ? option : `${option}, which is used up on ${where}` };
}

function describeShortage(context: Context, trial: Trial, capacity: Capacity<Source>, node: number): Point {
  const consumers = trial.consumers(capacity, node);
  const arriving = consumers.filter((each) => trial.changes.has(each));
  const present = consumers.filter((each) => !trial.changes.has(each));
  const names = (instances: readonly number[]) => listed(instances.map((each) => context.name(each)));
  const free = Math.max(0, (capacity.available[node] ?? 0) - demandOf(capacity, present));
  const amounts = `${demandOf(capacity, arriving)} needed, ${free} free${present.length > 0 ? ` after ${names(present)}` : ""}`;
  return {
    text: `${context.nodeName(node)} lacks ${describeSource(capacity.source)} for ${names(arriving)} (${amounts})`,
  };
}
