/** Active instances that need an action, but that the cluster has to leave alone. */
import type { ExplainContext, ExplanationPoint } from "./context.js";
import { describeFailure, describeNode, describeRestriction } from "./sources.js";

/** Returns whether an active instance is blocked for a reason that the transition summary should report. */
export function isStuck(context: ExplainContext, instance: number): boolean {
  const fixed = context.model.instances[instance]?.fixed;
  if (!fixed || fixed.kind === "draining") return false;
  return context.observed(instance).active.some(({ node, failure }) => {
    if (failure || context.model.observation.nodes[node]?.unclean) return true;
    // A missing fence device holds every resource, so only those that would have to leave their node count.
    if (fixed.kind === "no-fence-device") return context.score({ instance, node, promoted: false }) === undefined;
    return fixed.kind !== "unmanaged";
  });
}

/** Describes the problem of an instance, then why the cluster leaves it alone. Empty unless the instance is fixed. */
export function whyLeftAlone(context: ExplainContext, instance: number): ExplanationPoint[] {
  const fixed = context.model.instances[instance]?.fixed;
  if (!fixed) return [];
  const problems = context
    .observed(instance)
    .active.flatMap(({ node, failure }) => [
      ...(failure ? [describeFailure(context, instance, node)] : []),
      ...(context.model.observation.nodes[node]?.unclean ? [describeNode(context, node, "unclean")] : []),
    ]);
  return [...problems, describeRestriction(context, instance, fixed)];
}
