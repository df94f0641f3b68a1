/** Scores: the table that `crm resource scores` prints, and the comparison of a trial with the solution. */

import { publicText } from "../../../model/public-text.js";
import { formatScore, INFINITY } from "../../../model/score.js";
import { causeCode } from "../../../model/trace.js";
import type { Source, Term } from "../compile/model.js";
import { type Colocation, MANDATORY_SCORE } from "../solve/problem.js";
import { type Assignment, ExplainContext, type ExplainedRun, type ExplanationPoint, withSuffix } from "./context.js";
import { describeColocation, selectorName } from "./relations.js";
import { describeSource, describeTerm, removalCommand, sourceId } from "./sources.js";
import { Trial } from "./trial.js";

/**
 * Returns one line per instance, node and role, with the terms of the score. Colocations are not part of these scores.
 */
export function scoreLines(run: ExplainedRun): string[] {
  const context = new ExplainContext(run, false);
  return run.model.observation.instances.flatMap(({ index: instance, resource }) => {
    const roles = resource.clone?.promotable ? [false, true] : [false];
    return context
      .nodesFor(instance)
      .flatMap((node) => roles.map((promoted) => scoreLine(context, { instance, node, promoted })));
  });
}

function scoreLine(context: ExplainContext, assignment: Assignment): string {
  const terms = scoreTerms(context, assignment).filter(({ score }) => score !== 0);
  const parts = terms.map(({ source, score }) => `${describeSource(source)}: ${formatScore(score)}`).join(", ");
  const kind = assignment.promoted ? "promotion score" : "score";
  const subject = `${context.name(assignment.instance)} ${kind} on ${context.nodeName(assignment.node)}`;
  return `${subject}: ${formatScore(context.score(assignment) ?? -INFINITY)}${parts && ` (${parts})`}`;
}

/**
 * Returns the score terms of an assignment. `subject.promoted` is true only for the terms that apply to the promotion.
 */
export function scoreTerms(
  { model }: ExplainContext,
  assignment: Assignment,
): (Term & { readonly subject: Assignment })[] {
  const running = model.termsOf(assignment.instance, assignment.node, false);
  const terms = assignment.promoted ? model.termsOf(assignment.instance, assignment.node, true) : running;
  return terms.map((term, index) => ({ ...term, subject: { ...assignment, promoted: index >= running.length } }));
}

/** Returns by how much the solution's score exceeds that of a trial. */
export function scoreLost(context: ExplainContext, trial: Trial): number {
  const total = (placement: Trial) =>
    trial.changed(placement).reduce((sum, assignment) => sum + (context.score(assignment) ?? 0), 0) +
    advisoryTerms(context, placement, trial).reduce((sum, { relation }) => sum + relation.score, 0);
  return total(new Trial(context)) - total(trial);
}

/** The most terms to list in one comparison. A large group has a stickiness term for each member. */
const MAX_TERMS = 5;

interface ScoredPoint extends ExplanationPoint {
  readonly instance: number;
  readonly score: number;
  /** Equal for terms that cancel out, such as a rule that gives both nodes the same score. */
  readonly key: string;
}

/**
 * Returns the terms that favor the solution over a trial, largest first. A detailed explanation adds those that do not.
 */
export function scoreDifferences(context: ExplainContext, trial: Trial): ExplanationPoint[] {
  const actual = scoredPoints(context, new Trial(context), trial);
  const tried = scoredPoints(context, trial, trial);
  const differences = [
    ...subtractPoints(actual, tried),
    ...subtractPoints(tried, actual).map((point) => ({ ...point, score: -point.score })),
  ].sort((a, b) => Math.abs(b.score) - Math.abs(a.score));
  const outweighed = context.detailed ? differences.filter(({ score }) => score < 0) : [];
  const shown = [
    ...differences.filter(({ score }) => score > 0).slice(0, MAX_TERMS),
    ...outweighed
      .slice(0, MAX_TERMS)
      .map(({ code: _code, command: _command, ...point }) => withSuffix(point, publicText`, but that is outweighed`)),
  ];
  // Say why the scores of another resource count.
  const links = trial.arrivals.flatMap(({ via, replaces, instance }) =>
    via?.source.kind === "constraint" &&
    shown.some((point) => point.instance === replaces || point.instance === instance)
      ? { text: describeColocation(context, via) }
      : [],
  );
  return [...shown, ...links];
}

function subtractPoints(points: readonly ScoredPoint[], others: readonly ScoredPoint[]): ScoredPoint[] {
  const keys = new Set(others.map(({ key }) => key));
  return points.filter(({ key }) => !keys.has(key));
}

function scoredPoints(context: ExplainContext, placement: Trial, trial: Trial): ScoredPoint[] {
  const keyOf = (assignment: Assignment, { source, score }: Term) =>
    `${context.name(assignment.instance)} ${assignment.promoted} ${describeSource(source)} ${score}`;
  const instancePoints = trial
    .changed(placement)
    .flatMap((assignment) => scoreTerms(context, assignment))
    .map((term) => ({
      ...describeTerm(context, term.subject, term),
      instance: term.subject.instance,
      score: term.score,
      key: keyOf(term.subject, term),
    }));
  const advisory = advisoryTerms(context, placement, trial).map(({ relation, at: assignment }) => {
    const { source, score, primary } = relation;
    const other = selectorName(context, primary);
    const effect = publicText`gives ${context.name(assignment.instance)} a score of ${score} for running with ${other}`;
    const text = publicText`${describeSource(source)} ${effect} on ${context.nodeName(assignment.node)}`;
    return {
      code: causeCode("colocation-score", sourceId(source), score),
      text,
      command: removalCommand(context, source),
      instance: assignment.instance,
      score,
      key: `${describeSource(source)} ${effect}`,
    };
  });
  return [...instancePoints, ...advisory];
}

/** Returns the advisory colocations that add to the score of `placement`, among those that `trial` can affect. */
function advisoryTerms(
  context: ExplainContext,
  placement: Trial,
  trial: Trial,
): { relation: Colocation<Source>; at: Assignment }[] {
  const relations = new Set([...trial.changes.keys()].flatMap((instance) => context.relationsOf(instance)));
  return [...relations].flatMap((relation) => {
    if (relation.kind !== "colocation" || Math.abs(relation.score) >= MANDATORY_SCORE) return [];
    const dependents = placement
      .matching(relation.dependent)
      .flatMap((instance) => placement.assignment(instance) ?? []);
    return dependents
      .filter(({ node }) => placement.hasPrimary(relation, node))
      .map((assignment) => ({ relation, at: assignment }));
  });
}
