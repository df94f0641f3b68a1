/** The problems of nodes whose daemon is stopping. */

import { describeImpact } from "../../core/change/consequence.js";
import { blockedStops } from "../../core/change/predict.js";
import { isWithdrawable, stopPhaseOf, stoppingMembers } from "../../core/cib/node-stops.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { shellLine } from "../../core/model/shell.js";
import { forecast } from "../../core/services/forecast.js";
import type { StatusModel } from "../model.js";
import { advise, causedByWork, type HealthProblem, nodeProblem } from "../problems/problem.js";

export function stopProblems({ state, now }: StatusModel): HealthProblem[] {
  const { status } = state;
  const stopping = stoppingMembers(status);
  if (stopping.length === 0 || status.imported) return [];
  const blocks = unlessThrown(() => blockedStops(forecast(state, [], now))) ?? [];
  const withdrawable = stopping.filter((node) => isWithdrawable(status, node));
  const withdrawal = `to withdraw the stop, run \`${shellLine(["crm", "cluster", "start", ...withdrawable])}\``;
  return stopping.map((node) => {
    const own = describeImpact(blocks.filter((each) => each.node === node));
    const steps = [
      ...own,
      ...(stopPhaseOf(status, node) === "ready" ? [`to finish the stop, run \`crm cluster stop\` on ${node}`] : []),
      ...(withdrawable.includes(node) ? [withdrawal] : []),
    ];
    const problem = advise(
      nodeProblem(`stopping node: ${node}${own.length > 0 ? " (blocked)" : ""}`, node),
      steps.join("; ") || "its daemon exits when its resources have stopped or moved",
    );
    return own.length > 0 ? problem : causedByWork(problem);
  });
}
