/** Asks the scheduler why a resource that should run is stopped. */
import { extractSchedulerInput } from "../../core/client/scheduler-input.js";
import type { ResourceId } from "../../core/model/names.js";
import { fullText } from "../../core/scheduler/explain/context.js";
import { explainState } from "../../core/scheduler/explain/explain.js";
import { runScheduler, type SchedulerRun } from "../../core/scheduler/pipeline.js";
import type { StatusModel } from "../model.js";

/**
 * The returned function gives the first reason and a next step, or undefined if the scheduler fails. The scheduler runs
 * at its first call.
 */
export function stopExplainer({ state, now }: StatusModel): (resource: ResourceId) => string | undefined {
  let run: SchedulerRun | undefined;
  return (resource) => {
    try {
      run ??= runScheduler(extractSchedulerInput(state, now));
      const points = explainState(run, resource).find(({ heading }) => heading.endsWith("stays stopped."))?.points;
      const point = points?.find(({ command }) => command !== undefined) ?? points?.[0];
      return point && `${fullText(point)}: run \`${point.command ?? `crm why ${resource}`}\``;
    } catch {
      return undefined;
    }
  };
}
