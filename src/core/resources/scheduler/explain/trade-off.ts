/** Why other resources did not make room: forces an assignment, solves again, and reports what that would cost. */
import { joinPublic, type PublicText, publicText } from "../../../model/public-text.js";
import { solveAssuming } from "../solve/alternatives.js";
import { sameValue } from "../solve/network.js";
import type { Placement } from "../solve/problem.js";
import { type Assignment, type ExplainContext, type ExplanationPoint, formatList } from "./context.js";
import { scoreDifferences, scoreLost } from "./scores.js";
import { describeSource } from "./sources.js";
import { Trial } from "./trial.js";

/**
 * Returns what the assignment would cost, or which relations rule it out. The list is empty unless the explanation is
 * detailed, because solving again would delay a failover.
 */
export function explainTradeOff(context: ExplainContext, { instance, node, promoted }: Assignment): ExplanationPoint[] {
  if (!context.takeSolverRun()) return [];
  const role = promoted ? "promoted" : undefined;
  const alternative = solveAssuming(context.model.problem, { variables: [instance], role, node });
  const action = publicText`${promoted ? "promoting" : "running"} ${context.name(instance)} on ${context.nodeName(node)}`;
  if (alternative.kind === "unknown") return [];
  if (alternative.kind === "possible") return describeCost(context, alternative.placement, instance, action);
  const sources = new Set(alternative.relations.map(({ source }) => describeSource(source)));
  return sources.size > 1
    ? [{ text: publicText`${action} is ruled out by the combination of ${joinPublic([...sources], ", ")}` }]
    : [];
}

function describeCost(
  context: ExplainContext,
  placement: Placement,
  instance: number,
  action: PublicText,
): ExplanationPoint[] {
  const trial = new Trial(context);
  for (const [each, value] of placement.entries())
    if (!sameValue(value, context.placed(each))) trial.changes.set(each, value);
  const displacedInstances = findDisplaced(context, trial);
  if (displacedInstances.length > 0) {
    const names = formatList(displacedInstances.map((each) => context.name(each)));
    const state = displacedInstances.some((each) => !trial.value(each)) ? "stopped" : "unpromoted";
    const highest = Math.max(...displacedInstances.map((each) => context.variable(each).priority));
    const ownPriority = context.variable(instance).priority;
    const priorities = highest > ownPriority ? publicText` (priority ${highest} against ${ownPriority})` : "";
    return [{ text: publicText`${action} would leave ${names} ${state}${priorities}` }];
  }
  const moved = [...trial.changes.keys()].filter((each) => each !== instance).map((each) => context.name(each));
  if (moved.length === 0) return [];
  const text = publicText`${action} would also move ${formatList(moved)}`;
  if (scoreLost(context, trial) <= 0) return [{ text }];
  return [{ text: publicText`${text}, and lower the total score` }, ...scoreDifferences(context, trial)];
}

/** Returns the instances that a trial stops or demotes, unless another instance of the same clone takes over. */
function findDisplaced(context: ExplainContext, trial: Trial): number[] {
  const rank = (value: Placement[number]) => (value ? 1 + Number(value.promoted) : 0);
  const gain = (instance: number) => rank(trial.value(instance)) - rank(context.placed(instance));
  const balance = new Map<string, number>();
  for (const each of trial.changes.keys())
    balance.set(context.name(each), (balance.get(context.name(each)) ?? 0) + gain(each));
  return [...trial.changes.keys()].filter((each) => gain(each) < 0 && (balance.get(context.name(each)) ?? 0) < 0);
}
