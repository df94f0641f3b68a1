/** Tries a move with the scheduler, and says what is in its way. The DC runs this as a job (scheduler-job.ts). */

import { isCliConstraint } from "../../cib/constraints/cli-constraints.js";
import { clearCommand, whyCommand } from "../../cib/setups/resource-names.js";
import type { NodeName } from "../../model/names.js";
import { mapValues } from "../../model/records.js";
import type { Refusal } from "../../model/refusal.js";
import { needsPromotion } from "../scheduler/compile/context.js";
import { supersededDrillConstraints } from "../scheduler/compile/superseded-drills.js";
import { type ClusterView, currentView } from "../scheduler/current.js";
import { type ExplanationPoint, fullText } from "../scheduler/explain/context.js";
import { moveObstacles } from "../scheduler/explain/explain.js";
import { type ScheduleInput, withStatus } from "../scheduler/input.js";
import { holdersOf, type OneShotMove } from "../scheduler/move-request.js";
import { runScheduler, type SchedulerRun } from "../scheduler/pipeline.js";
import { primitivesIn } from "../scheduler/resolve/settings.js";
import { verificationError } from "../scheduler/schedule.js";
import { applyGraph } from "./apply-graph.js";

/** Refuses a move that is impossible, or that the next scheduler run would undo unless a constraint is added. */
export function checkMove(original: ScheduleInput, move: OneShotMove): Refusal | undefined {
  const id = move.resource;
  // The request replaces an earlier move of the resource.
  const oneShotRequests = original.status.oneShotRequests.filter(
    (other) => other.kind !== "move" || other.resource !== id,
  );
  const requests = { oneShotRequests: [...oneShotRequests, move] };
  // The DC removes these constraints once it has accepted the move.
  const superseded = supersededDrillConstraints(currentView(withStatus(original, requests))).map((each) => each.id);
  const constraints = original.configuration.constraints.filter((each) => !superseded.includes(each.id));
  const input = { ...original, configuration: { ...original.configuration, constraints } };
  let run = runScheduler(withStatus(input, requests));
  if (run.model.instances.some(({ fixed }) => fixed?.kind === "draining"))
    run = runScheduler(applyGraph(run.input, run.graph).input);
  const before = currentView(input);
  const moved = currentView(withStatus(applyGraph(run.input, run.graph).input, { oneShotRequests }));
  if (!hasMoved(before, moved, move)) {
    // The request's own infinite score would make the target look tied with a node that a constraint prefers.
    const explainedRun = move.to === undefined ? run : runScheduler(input);
    return { code: "unsafe", message: describeDefeat(explainedRun, move, verificationError(run)) };
  }

  const nextRun = runScheduler(withExchangedScores(before, moved));
  const holders = holdersOf(currentView(applyGraph(nextRun.input, nextRun.graph).input), id).join(" ");
  if (holders === holdersOf(moved, id).join(" ")) return undefined;
  const reasons = joinPoints(moveObstacles(nextRun, id, holdersOf(moved, id)));
  const message = `${id} would move straight back to ${holders}, which the configuration prefers${reasons && ` (${reasons})`}: add --pin to keep it on the new node`;
  return { code: "unsafe", message };
}

/** Returns whether the resource is where the move wants it. One that only stops, or is only demoted, has not moved. */
export function hasMoved(before: ClusterView, after: ClusterView, { resource, to, from = "" }: OneShotMove): boolean {
  const holders = holdersOf(after, resource);
  if (to !== undefined) return holders.includes(to);
  return !holders.includes(from) && (holders.length > 0 || holdersOf(before, resource).length === 0);
}

/** Returns the error for a move that does not happen. `run` must show what is in its way. */
export function describeDefeat(run: SchedulerRun, { resource, to, from }: OneShotMove, cause?: string): string {
  const { configuration } = run.input;
  const settings = run.settings.resourcesById.get(resource);
  const verb = settings && needsPromotion(settings) ? "be promoted" : "run";
  const goal = to === undefined ? `leave ${from}` : `${verb} on ${to}`;
  // On the node that it must leave, the only obstacle is the request itself.
  const targets = to === undefined ? run.settings.nodes.flatMap(({ name }) => (name === from ? [] : name)) : [to];
  const obstacles = cause === undefined ? moveObstacles(run, resource, targets) : [];
  const reason = cause ?? (joinPoints(obstacles) || "no other node scores higher");
  // Only a pin or a ban is safe to remove without a closer look.
  const clearings = configuration.constraints
    .filter(isCliConstraint)
    .map((each) => clearCommand(configuration, each.resource))
    .filter((clearing) => obstacles.some(({ command }) => command === clearing));
  const advice =
    clearings.length > 0
      ? `To end the earlier move or ban, run: ${[...new Set(clearings)].join("; ")}`
      : `For remedies, run: ${whyCommand(configuration, resource, to)}`;
  return `${resource} cannot ${goal} now: ${reason}. ${advice}`;
}

function joinPoints(points: readonly ExplanationPoint[]): string {
  return [...new Set(points.map(fullText))].join("; ");
}

/**
 * Returns the input after a move, in which each new primary has exchanged its promotion score with the former one.
 * Agents give the primary the highest score, so the old scores would predict a return that does not happen.
 */
function withExchangedScores(before: ClusterView, after: ClusterView): ScheduleInput {
  const scores = new Map<NodeName, Record<string, string>>();
  for (const clone of after.settings.resources.filter(needsPromotion)) {
    const former = holdersOf(before, clone.id);
    const present = holdersOf(after, clone.id);
    const demoted = former.find((node) => !present.includes(node));
    const promoted = present.find((node) => !former.includes(node));
    if (demoted === undefined || promoted === undefined) continue;
    for (const { id } of primitivesIn(clone)) {
      const name = `master-${id}`;
      const oldScore = before.settings.nodesByName.get(demoted)?.attributes[name];
      const newScore = before.settings.nodesByName.get(promoted)?.attributes[name];
      if (oldScore === undefined || newScore === undefined) continue;
      scores.set(promoted, { ...scores.get(promoted), [name]: oldScore });
      scores.set(demoted, { ...scores.get(demoted), [name]: newScore });
    }
  }
  const nodes = mapValues(after.input.status.nodes, (node, name) => ({
    ...node,
    attributes: { ...node.attributes, ...scores.get(name) },
  }));
  return withStatus(after.input, { nodes });
}
