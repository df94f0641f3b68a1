/** Why an instance is placed on its node, or promoted there: what it follows, or how that node beat the runner-up. */
import { causeCode } from "../../model/trace.js";
import { type Assignment, type Context, type ExplanationPoint, formatList, selects } from "./context.js";
import { describeDependency } from "./relations.js";
import { isDependency, Trial } from "./trial.js";
import { describeTie, evaluateCandidate } from "./why-not.js";

export function whyHere(context: Context, at: Assignment): readonly ExplanationPoint[] {
  const leader = followedPrimary(context, at);
  if (leader) return [leader];
  const { kind, resource } = context.observed(at.instance);
  if (kind === "anonymous" && resource.clone && !at.promoted) {
    const { id, cloneMax } = resource.clone;
    const running = new Trial(context).matching({ variables: context.model.instancesOf(resource.id) }).length;
    if (running < cloneMax || running === context.model.problem.nodeCount)
      return [{ code: causeCode("clone-everywhere"), text: `clone ${id} runs on every eligible node` }];
  }
  if (kind === "unique" && resource.clone && !at.promoted && context.variable(at.instance).current?.node !== at.node) {
    return [
      {
        code: causeCode("clone-has-room"),
        text: `clone ${resource.clone.id} has room for an instance on ${context.nodeName(at.node)}`,
      },
    ];
  }
  return compareNodes(context, at);
}

/** The mandatory colocation that leaves the instance no choice. Its group takes precedence over constraints. */
function followedPrimary(context: Context, at: Assignment): ExplanationPoint | undefined {
  const solution = new Trial(context);
  const relations = context.relationsOf(at.instance);
  for (const relation of relations.toSorted(
    (a, b) => Number(b.source.kind === "group") - Number(a.source.kind === "group"),
  )) {
    if (relation.kind !== "colocation" || relation.classes || !isDependency(relation)) continue;
    if (!selects(relation.dependent, at) || (at.promoted && !relation.dependent.role)) continue;
    const primaries = solution.matching(relation.primary);
    const [instance] = solution.matching(relation.primary, at.node);
    if (instance === undefined || (primaries.length > 1 && relation.source.kind !== "group")) continue;
    const primary = { instance, node: at.node, promoted: relation.primary.role === "promoted" };
    const points = () => (context.variable(instance).fixed ? [] : whyHere(context, primary));
    return { ...describeDependency(context, relation), next: context.detailed ? { instance, points } : undefined };
  }
  return undefined;
}

function compareNodes(context: Context, at: Assignment): readonly ExplanationPoint[] {
  const verdicts = alternatives(context, at).map((other) => ({
    node: other.node,
    ...evaluateCandidate(context, other),
  }));
  const open = verdicts.filter(({ kind, lost }) => kind === "tie" || lost > 0).sort((a, b) => a.lost - b.lost);
  // A node with a better score needs an explanation even if another one is the runner-up.
  const better = verdicts.filter(({ lost }) => lost < 0).flatMap(({ points }) => points());
  const [runnerUp] = open;
  if (!runnerUp) {
    const text = `no other node can ${at.promoted ? "promote" : "run"} ${context.name(at.instance)}`;
    const excluded = verdicts
      .filter(({ kind }) => context.explainsExclusions || kind !== "forbidden")
      .flatMap(({ points }) => points());
    return verdicts.every(({ kind }) => kind === "forbidden")
      ? [{ code: "only-candidate", text }, ...excluded]
      : excluded;
  }
  if (runnerUp.lost > 0) return [...better, ...runnerUp.points()];
  const tied = open.filter(({ kind }) => kind === "tie").map(({ node }) => context.nodeName(node));
  return [...better, describeTie(context, at, formatList(tied))];
}

/** The assignments that could have been chosen instead. */
function alternatives(context: Context, { instance, node, promoted }: Assignment): Assignment[] {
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
