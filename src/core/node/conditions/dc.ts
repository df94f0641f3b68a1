/** The DC stores the conditions that a member reports. */

import { conditionsChange } from "../../cib/status-changes.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { NodeName } from "../../model/names.js";
import type { MessageOf } from "../../protocol/peer-messages.js";
import { finishRound, storeReadiness } from "../readiness/dc.js";
import { changeStatus } from "../replication/broadcast.js";
import { storeCheckResults } from "./check-results.js";
import type { StepContext } from "./state.js";

export function storeConditions(
  context: StepContext,
  node: NodeName,
  { problems, addresses, checks, alerts = [], probes = {}, round }: MessageOf<"conditions">,
): void {
  const status = context.state.status.nodes[node];
  if (context.dc.phase === "gathering" || !status) return;
  storeReadiness(context, node, status, { readiness: problems, addresses });
  storeCheckResults(context, node, checks);
  if (!deepEqual(status.conditions?.alerts ?? [], alerts))
    changeStatus(context, [conditionsChange(context.state.status, node, { alerts })], { kind: "nothing" });
  if (!deepEqual(status.conditions?.probes ?? {}, probes))
    changeStatus(context, [conditionsChange(context.state.status, node, { probes })], { kind: "nothing" });
  finishRound(context, node, round);
}
