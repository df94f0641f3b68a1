/** Why an instance is placed on its node, or promoted there: what it follows, or how that node beat the runner-up. */
import { publicText } from "../../../model/public-text.js";
import { causeCode } from "../../../model/trace.js";
import { type Assignment, type ExplainContext, type ExplanationPoint, selects } from "./context.js";
import { describeDependency } from "./relations.js";
import { isDependency, Trial } from "./trial.js";
import { describeTie, evaluateCandidate } from "./why-not.js";

export function whyHere(context: ExplainContext, assignment: Assignment): readonly ExplanationPoint[] {
  const followed = followedPrimary(context, assignment);
  if (followed) return [followed];
  const { kind, resource } = context.observed(assignment.instance);
  if (kind === "anonymous" && resource.clone && !assignment.promoted) {
    const { id, cloneMax } = resource.clone;
    const running = new Trial(context).matching({ variables: context.model.instancesOf(resource.id) }).length;
    if (running < cloneMax || running === context.model.problem.nodeCount)
      return [{ code: causeCode("clone-everywhere"), text: publicText`clone ${id} runs on every eligible node` }];
  }
  const isArriving = context.variable(assignment.instance).current?.node !== assignment.node;
  if (kind === "unique" && resource.clone && !assignment.promoted && isArriving) {
    const text = publicText`clone ${resource.clone.id} has room for an instance on ${context.nodeName(assignment.node)}`;
    return [{ code: causeCode("clone-has-room"), text }];
  }
  return compareNodes(context, assignment);
}

/** Returns the mandatory colocation that leaves the instance no choice. Its group takes precedence over constraints. */
function followedPrimary(context: ExplainContext, assignment: Assignment): ExplanationPoint | undefined {
  const solution = new Trial(context);
  const relations = context.relationsOf(assignment.instance);
  for (const relation of relations.toSorted(
    (a, b) => Number(b.source.kind === "group") - Number(a.source.kind === "group"),
  )) {
    if (relation.kind !== "colocation" || relation.classes || !isDependency(relation)) continue;
    if (!selects(relation.dependent, assignment) || (assignment.promoted && !relation.dependent.role)) continue;
    const primaries = solution.matching(relation.primary);
    const [instance] = solution.matching(relation.primary, assignment.node);
    if (instance === undefined || (primaries.length > 1 && relation.source.kind !== "group")) continue;
    const primary = { instance, node: assignment.node, promoted: relation.primary.role === "promoted" };
    const points = () => (context.variable(instance).fixed ? [] : whyHere(context, primary));
    return { ...describeDependency(context, relation), next: context.detailed ? { instance, points } : undefined };
  }
  return undefined;
}

function compareNodes(context: ExplainContext, assignment: Assignment): readonly ExplanationPoint[] {
  const rejections = alternatives(context, assignment).map((other) => ({
    node: other.node,
    ...evaluateCandidate(context, other),
  }));
  const eligible = rejections.filter(({ kind, lost }) => kind === "tie" || lost > 0).sort((a, b) => a.lost - b.lost);
  // A node with a better score needs an explanation even if another one is the runner-up.
  const better = rejections.filter(({ lost }) => lost < 0).flatMap(({ points }) => points());
  const [runnerUp] = eligible;
  if (!runnerUp) {
    const text = publicText`no other node can ${assignment.promoted ? "promote" : "run"} ${context.name(assignment.instance)}`;
    const excluded = rejections
      .filter(({ kind }) => context.explainsExclusions || kind !== "forbidden")
      .flatMap(({ points }) => points());
    return rejections.every(({ kind }) => kind === "forbidden")
      ? [{ code: "only-candidate", text }, ...excluded]
      : excluded;
  }
  if (runnerUp.lost > 0) return [...better, ...runnerUp.points()];
  const tied = eligible.filter(({ kind }) => kind === "tie").map(({ node }) => context.nodeName(node));
  return [...better, describeTie(context, assignment, tied)];
}

/** Returns the assignments that could have been chosen instead. */
function alternatives(context: ExplainContext, { instance, node, promoted }: Assignment): Assignment[] {
  const { kind, resource } = context.observed(instance);
  if (kind === "unique" && promoted) {
    const solution = new Trial(context);
    const siblings = context.model.instancesOf(resource.id).flatMap((each) => solution.assignment(each) ?? []);
    return siblings.filter((each) => !each.promoted).map((each) => ({ ...each, promoted }));
  }
  return context.model.observation.nodes
    .map(({ index }) => ({ instance: context.counterpart(instance, index), node: index, promoted }))
    .filter((other) => {
      const placed = context.placed(other.instance);
      return other.instance === instance ? other.node !== node : !placed || (promoted && !placed.promoted);
    });
}
