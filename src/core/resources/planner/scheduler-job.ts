/**
 * Scheduler jobs: computations that can take a long time on a large cluster.
 *
 * The DC emits a self-contained job and keeps handling messages. The host calls `runSchedulerJob` on another thread and
 * passes the result back as an input. If the cluster changes in the meantime, the DC submits a new job.
 */

import type { MergedRevision, MergeSides } from "../../cib/revisions/revision-merge.js";
import type { Refusal } from "../../model/refusal.js";
import { assertWithinLimits } from "../scheduler/checked-view.js";
import type { ScheduleInput } from "../scheduler/input.js";
import type { OneShotMove } from "../scheduler/move-request.js";
import { type Schedule, schedule } from "../scheduler/schedule.js";
import { mergeChecked } from "./checked-merge.js";
import { checkMove } from "./move-check.js";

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
