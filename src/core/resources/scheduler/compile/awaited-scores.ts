/**
 * Quorate rule: while a newly started instance of a promotable clone has no promotion score, the resources that it is
 * ordered after keep their nodes. Many agents set the score only in a later monitor. A move would restart the clone and
 * delete the scores, so a move that depends on a promotion could otherwise be undone and repeated without end.
 */
import { at } from "../../../model/collections.js";
import type { Millis } from "../../../model/duration.js";
import { INFINITY } from "../../../model/score.js";
import type { CompileContext } from "./context.js";
import { recordsOn } from "./history.js";
import type { CompiledInstance } from "./instances.js";
import type { InstanceOrder } from "./model.js";
import { preferNode } from "./preference.js";

/** Some agents never set a score. */
const SCORE_WAIT_MS: Millis = 300_000;
/** Outweighs any ordinary preference, but not a ban or a requested move. */
const HOLD_SCORE = INFINITY / 2;

/**
 * Returns the instances, with a preference to stay for those whose move would restart an instance that awaits its
 * promotion score. `recheckAt` is the wall-clock time (ms) at which the first wait that holds a resource ends.
 */
export function withAwaitedScores(
  context: CompileContext,
  original: readonly CompiledInstance[],
  orders: readonly InstanceOrder[],
): { readonly instances: readonly CompiledInstance[]; readonly recheckAt: number | undefined } {
  const waits = context.input.status.imported ? [] : original.flatMap((each) => findWait(context, each) ?? []);
  const held = prerequisitesOf(
    waits.map(({ index }) => index),
    orders,
  ).filter((index) => at(original, index).observed.kind === "primitive" && at(original, index).current);
  if (held.length === 0) return { instances: original, recheckAt: undefined };
  const instances = [...original];
  // The members of a group add up their scores, which must stay finite.
  const score = Math.floor(HOLD_SCORE / held.length);
  for (const index of held) {
    const instance = at(original, index);
    const hold = preferNode({ kind: "awaited-score" }, instance.current?.node, score);
    instances[index] = { ...instance, preferences: [...instance.preferences, hold] };
  }
  return { instances, recheckAt: Math.min(...waits.map(({ until }) => until)) };
}

function findWait(context: CompileContext, { observed, current, preferences }: CompiledInstance) {
  if (!observed.resource.clone?.promotable || !current || current.role === "Promoted" || current.failure)
    return undefined;
  const agentScore = preferences.find(({ source }) => source.kind === "promotion-score");
  if (agentScore?.scoreOn(current.node) !== undefined) return undefined;
  const start = recordsOn(context, observed, current.node).find(({ operation }) => operation === "start");
  const until = start && start.lastRcChange + SCORE_WAIT_MS;
  return until !== undefined && until > context.input.now ? { index: observed.index, until } : undefined;
}

/** Returns the instances whose restart would restart one of `dependents`, directly or indirectly. */
function prerequisitesOf(dependents: readonly number[], orders: readonly InstanceOrder[]): number[] {
  const reached = new Set(dependents);
  // A set visits the elements that are added while it is iterated.
  for (const index of reached)
    for (const { first, then, mandatory } of orders)
      if (mandatory && first.action === "start" && then.action === "start" && then.instances.includes(index))
        for (const earlier of first.instances) reached.add(earlier);
  return [...reached];
}
