/** The DC copies into the status which members have a hung executor, so that the scheduler can avoid them. */

import { conditionsChange } from "../../cib/status-changes.js";
import { memberNames } from "../../cluster/membership/view.js";
import { cause } from "../../model/trace.js";
import { hasHungExecutor } from "../peers/fault-reports.js";
import { changeStatus } from "../replication/broadcast.js";
import type { StepContext } from "./state.js";

export function trackHungExecutors(context: StepContext): void {
  if (context.state.dc?.phase !== "ready") return;
  for (const node of memberNames(context.dc.view)) {
    const { status } = context.state;
    const isExecutorHung = hasHungExecutor(context.state, node);
    if (!status.nodes[node] || isExecutorHung === (status.nodes[node].conditions?.isExecutorHung ?? false)) continue;
    changeStatus(context, [conditionsChange(status, node, { isExecutorHung })], { kind: "nothing" });
    const text = `the executor on ${node} ${isExecutorHung ? "does not respond" : "responds again"}`;
    context.abortTransition(cause("executor", [node, isExecutorHung ? "hung" : "responds"], text));
  }
}
