/** Finds the resources that block a node's stop (scheduler/departures.ts) until an administrator acts. */

import { stoppingMembers } from "../../cib/node-stops.js";
import { at } from "../../model/collections.js";
import { type NodeName, primitiveId, type ResourceId } from "../../model/names.js";
import { publicText } from "../../model/public-text.js";
import { observedView } from "../scheduler/current.js";
import { remainingInstances } from "../scheduler/departures.js";
import { ExplainContext, type ExplanationPoint } from "../scheduler/explain/context.js";
import { describeNode, describeRestriction } from "../scheduler/explain/sources.js";
import type { SchedulerRun } from "../scheduler/pipeline.js";

/** A resource that cannot stop on a stopping node until an administrator acts. */
export interface StopObstacle {
  readonly node: NodeName;
  readonly resource: ResourceId;
  /** The cause, and its cure if one is known. */
  readonly reason: string;
}

/** Returns the lasting obstacles of all stopping members. `run` must be one that leaves nothing more to do. */
export function findStopObstacles(run: SchedulerRun): StopObstacle[] {
  const { instances, nodes } = run.observation;
  const context = new ExplainContext(run, false);
  return stoppingMembers(run.input.status).flatMap((node) => {
    const remaining = new Set(
      remainingInstances(observedView(run), node).map(({ historyId }) => primitiveId(historyId)),
    );
    // All members of a group wait for the same one, so one obstacle stands for them.
    const byOrigin = new Map<number, StopObstacle>();
    for (const {
      index,
      resource: { id },
      active,
    } of instances) {
      const resource = primitiveId(id);
      const isHere = remaining.has(resource) && active.some((each) => at(nodes, each.node).name === node);
      const cause = isHere ? findLastingCause(context, index, []) : undefined;
      if (cause && (cause.origin === index || !byOrigin.has(cause.origin)))
        byOrigin.set(cause.origin, { node, resource, reason: withCure(cause) });
    }
    return [...byOrigin.values()];
  });
}

/** `origin` is the instance that holds the others up. */
type LastingCause = ExplanationPoint & { readonly origin: number };

/** Follows the orders to the instance that holds the others up. Returns undefined if that ends by itself. */
function findLastingCause(
  context: ExplainContext,
  instance: number,
  seen: readonly number[],
): LastingCause | undefined {
  const own = (point: ExplanationPoint) => ({ ...point, origin: instance });
  const behind = (other: number | undefined) => {
    if (other === undefined || seen.includes(other))
      return own({ text: publicText`its order constraints cannot be met` });
    const cause = findLastingCause(context, other, [...seen, instance]);
    if (!cause || seen.length > 0) return cause;
    return { ...cause, text: publicText`${context.name(other)} must stop first, but ${cause.text}` };
  };
  const { fixed } = at(context.model.instances, instance);
  if (fixed?.kind === "immovable") return behind(fixed.waitsFor);
  if (fixed) {
    const isPassing = fixed.kind === "migrating" || fixed.kind === "draining" || fixed.kind === "node";
    return isPassing ? undefined : own(describeRestriction(context, instance, fixed));
  }
  const { blocked } =
    at(context.run.plan.steps, instance).find(({ operation }) => operation === "demote" || operation === "stop") ?? {};
  if (blocked?.kind === "order") return behind(blocked.instance);
  if (blocked?.kind === "cycle") return behind(undefined);
  return blocked?.kind === "unfenced" ? own(describeNode(context, blocked.node, "unclean")) : undefined;
}

function withCure({ text, command, needsRepair }: ExplanationPoint): string {
  return command === undefined
    ? text
    : `${text}; ${needsRepair ? "repair that, and " : "to end that, "}run \`${command}\``;
}
