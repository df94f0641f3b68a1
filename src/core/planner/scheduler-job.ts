/**
 * Scheduler jobs: computations that can take a long time on a large cluster.
 *
 * The DC emits a self-contained job and keeps handling messages. The host calls `runSchedulerJob` on another thread and
 * passes the result back as an input. If the cluster changes in the meantime, the DC submits a new job.
 */
import type { MergedRevision, MergeSides } from "../cib/revisions/revision-merge.js";
import { whyCommand } from "../cib/setups/resource-names.js";
import type { OneShotRequest } from "../cib/status.js";
import type { NodeName, ResourceId } from "../model/names.js";
import type { Refusal } from "../model/refusal.js";
import { assertWithinLimits } from "../scheduler/checked-view.js";
import { activeNodeNames, currentView } from "../scheduler/current.js";
import { placementReasons } from "../scheduler/explain/explain.js";
import { type ScheduleInput, withStatus } from "../scheduler/input.js";
import { runScheduler } from "../scheduler/pipeline.js";
import { type Schedule, schedule, verificationError } from "../scheduler/schedule.js";
import { applyGraph } from "./apply-graph.js";
import { mergeChecked } from "./checked-merge.js";

export type OneShotMove = Extract<OneShotRequest, { kind: "move" }>;

export type SchedulerJob =
  /** Compute the next transition. With `saveAs`, the host keeps the input under that name if it leads to actions. */
  | { readonly kind: "decide"; readonly input: ScheduleInput; readonly saveAs?: string }
  /** Check that a move request would succeed and would not be undone by the next run. */
  | { readonly kind: "check-move"; readonly input: ScheduleInput; readonly move: OneShotMove }
  /** See `mergeChecked`. */
  | { readonly kind: "merge"; readonly input: ScheduleInput; readonly sides: MergeSides; readonly isServing: boolean };

export type SchedulerResult =
  /** The scheduler threw, timed out or ran out of memory. */
  | { readonly kind: "failed"; readonly error: string }
  | { readonly kind: "decided"; readonly decision: TransitionPlan }
  | { readonly kind: "move-checked"; readonly refusal?: Refusal }
  | { readonly kind: "merged"; readonly merged: MergedRevision };

export type TransitionPlan = Omit<Schedule, "placements">;

/**
 * Returns the result of a job: a decision, the verdict on a move, or a merged revision. May throw. The daemon turns an
 * exception into a `failed` result; in the simulator it fails the test.
 */
export function runSchedulerJob(job: SchedulerJob): SchedulerResult {
  assertWithinLimits(job.input);
  switch (job.kind) {
    case "decide": {
      const { placements: _, ...decision } = schedule(job.input);
      return { kind: "decided", decision };
    }
    case "check-move": {
      const refusal = checkMove(job.input, job.move);
      return { kind: "move-checked", ...(refusal ? { refusal } : {}) };
    }
    case "merge":
      return { kind: "merged", merged: mergeChecked(job.sides, job.input, job.isServing) };
  }
}

/** Refuses a move that is impossible, or that the next scheduler run would undo unless a constraint is added. */
function checkMove(input: ScheduleInput, move: OneShotMove): Refusal | undefined {
  const id = move.resource;
  // As in `addOneShotRequest`, the request replaces an earlier move of the resource.
  const oneShotRequests = input.status.oneShotRequests.filter(
    (other) => other.kind !== "move" || other.resource !== id,
  );
  let run = runScheduler(withStatus(input, { oneShotRequests: [...oneShotRequests, move] }));
  if (run.model.instances.some(({ fixed }) => fixed?.kind === "draining"))
    run = runScheduler(applyGraph(run.input, run.graph).input);
  const movedInput = withStatus(applyGraph(run.input, run.graph).input, { oneShotRequests });
  const nodesAfterMove = activeNodes(movedInput, id);
  if (
    move.to !== undefined
      ? !nodesAfterMove.includes(move.to)
      : move.from !== undefined && nodesAfterMove.includes(move.from)
  ) {
    const goal = move.to === undefined ? `leave ${move.from}` : `run on ${move.to}`;
    // The request's own infinite score would make the target look tied with a node that a constraint prefers.
    const explainedRun = move.to === undefined ? run : runScheduler(input);
    const reason =
      verificationError(run) ??
      (placementReasons(explainedRun, id, move.to).join("; ") || "no other node scores higher");
    const details = whyCommand(input.configuration, id, move.to);
    return { code: "unsafe", message: `${id} cannot ${goal} now: ${reason}. For remedies, run: ${details}` };
  }
  const nodesAfterNextRun = activeNodes(applyGraph(movedInput, runScheduler(movedInput).graph).input, id);
  if (nodesAfterNextRun.join(" ") === nodesAfterMove.join(" ")) return undefined;
  const message = `${id} would move straight back to ${nodesAfterNextRun.join(" ")}, which the configuration prefers: add --pin to keep it on the new node`;
  return { code: "unsafe", message };
}

function activeNodes(input: ScheduleInput, id: ResourceId): NodeName[] {
  const view = currentView(input).resources.find((resource) => resource.id === id);
  return view ? activeNodeNames(view) : [];
}
