/** Scores: the table that `crm resource scores` prints, and the comparison of a trial with the solution. */

import { formatScore, INFINITY } from "../../model/score.js";
import { causeCode } from "../../model/trace.js";
import type { Source, Term } from "../compile/model.js";
import { type Colocation, MANDATORY_SCORE } from "../solve/problem.js";
import { type Assignment, Context, type ExplainedRun, type ExplanationPoint } from "./context.js";
import { describeColocation, selectorName } from "./relations.js";
import { describeSource, describeTerm, removalCommand, sourceId } from "./sources.js";
import { Trial } from "./trial.js";

/** One line per instance, node and role, with the terms of the score. Colocations are not part of these scores. */
export function scoreLines(run: ExplainedRun): string[] {
  const context = new Context(run, false);
  return run.model.observation.instances.flatMap(({ index: instance, resource }) => {
    const roles = resource.clone?.promotable ? [false, true] : [false];
    return context
      .nodesFor(instance)
      .flatMap((node) => roles.map((promoted) => scoreLine(context, { instance, node, promoted })));
  });
}

function scoreLine(context: Context, at: Assignment): string {
  const terms = scoreTerms(context, at).filter(({ score }) => score !== 0);
  const parts = terms.map(({ source, score }) => `${describeSource(source)}: ${formatScore(score)}`).join(", ");
  const kind = at.promoted ? "promotion score" : "score";
  const subject = `${context.name(at.instance)} ${kind} on ${context.nodeName(at.node)}`;
  return `${subject}: ${formatScore(context.score(at) ?? -INFINITY)}${parts && ` (${parts})`}`;
}

/** The terms of an assignment. `subject` is promoted only for those that apply to the promotion. */
export function scoreTerms({ model }: Context, at: Assignment): (Term & { readonly subject: Assignment })[] {
  const running = model.termsOf(at.instance, at.node, false);
  const all = at.promoted ? model.termsOf(at.instance, at.node, true) : running;
  return all.map((term, index) => ({ ...term, subject: { ...at, promoted: index >= running.length } }));
}

/** By how much the solution's score exceeds that of a trial. */
export function scoreLost(context: Context, trial: Trial): number {
  const total = (side: Trial) =>
    trial.changed(side).reduce((sum, at) => sum + (context.score(at) ?? 0), 0) +
    advisoryTerms(context, side, trial).reduce((sum, { relation }) => sum + relation.score, 0);
  return total(new Trial(context)) - total(trial);
}

/** A large group has a stickiness term for each member. */
const MAX_TERMS = 5;

interface ScoredPoint extends ExplanationPoint {
  readonly instance: number;
  readonly score: number;
  /** Equal for terms that cancel out, such as a rule that gives both nodes the same score. */
  readonly key: string;
}

/** The terms that favor the solution over a trial, largest first. A detailed explanation adds those that do not. */
export function scoreDifferences(context: Context, trial: Trial): ExplanationPoint[] {
  const actual = scoredPoints(context, new Trial(context), trial);
  const tried = scoredPoints(context, trial, trial);
  const differences = [
    ...without(actual, tried),
    ...without(tried, actual).map((point) => ({ ...point, score: -point.score })),
  ].sort((a, b) => Math.abs(b.score) - Math.abs(a.score));
  const outweighed = context.detailed ? differences.filter(({ score }) => score < 0) : [];
  const shown = [
    ...differences.filter(({ score }) => score > 0).slice(0, MAX_TERMS),
    ...outweighed
      .slice(0, MAX_TERMS)
      .map(({ text, instance }) => ({ text: `${text}, but that is outweighed`, instance })),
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

function without(points: readonly ScoredPoint[], others: readonly ScoredPoint[]): ScoredPoint[] {
  const keys = new Set(others.map(({ key }) => key));
  return points.filter(({ key }) => !keys.has(key));
}

function scoredPoints(context: Context, side: Trial, trial: Trial): ScoredPoint[] {
  const keyOf = (at: Assignment, { source, score }: Term) =>
    `${context.name(at.instance)} ${at.promoted} ${describeSource(source)} ${score}`;
  const own = trial
    .changed(side)
    .flatMap((at) => scoreTerms(context, at))
    .map((term) => ({
      ...describeTerm(context, term.subject, term),
      instance: term.subject.instance,
      score: term.score,
      key: keyOf(term.subject, term),
    }));
  const advisory = advisoryTerms(context, side, trial).map(({ relation, at }) => {
    const { source, score, primary } = relation;
    const other = selectorName(context, primary);
    const effect = `gives ${context.name(at.instance)} a score of ${score} for running with ${other}`;
    const text = `${describeSource(source)} ${effect} on ${context.nodeName(at.node)}`;
    return {
      code: causeCode("colocation-score", sourceId(source), score),
      text,
      command: removalCommand(context, source),
      instance: at.instance,
      score,
      key: `${describeSource(source)} ${effect}`,
    };
  });
  return [...own, ...advisory];
}

/** The advisory colocations that score on `side`, among those that `trial` can affect. */
function advisoryTerms(
  context: Context,
  side: Trial,
  trial: Trial,
): { relation: Colocation<Source>; at: Assignment }[] {
  const relations = new Set([...trial.changes.keys()].flatMap((instance) => context.relationsOf(instance)));
  return [...relations].flatMap((relation) => {
    if (relation.kind !== "colocation" || Math.abs(relation.score) >= MANDATORY_SCORE) return [];
    const dependents = side.matching(relation.dependent).flatMap((instance) => side.assignment(instance) ?? []);
    return dependents.filter(({ node }) => side.hasPrimary(relation, node)).map((at) => ({ relation, at }));
  });
}
