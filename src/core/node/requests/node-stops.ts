/** The requests that stop the daemons of several members together, and that withdraw such a stop. */

import { requestStops, stopPhaseOf, withdrawStops } from "../../cib/node-stops.js";
import type { Refusal } from "../../model/refusal.js";
import { cause } from "../../model/trace.js";
import type { RequestOf, RequestOrigin } from "../../protocol/client-api.js";
import { abortTransition } from "../controller/abort.js";
import { findRelayObstacle } from "../peers/compatibility.js";
import { strandedBy } from "../quorum/departures.js";
import { changeStatus } from "../replication/broadcast.js";
import { isNode, nodeNotFound } from "./common.js";
import type { StepContext } from "./state.js";

export function stopNodes(
  context: StepContext,
  client: RequestOrigin,
  request: RequestOf<"stop-nodes">,
): Refusal | undefined {
  const { status } = context.state;
  const unknown = request.nodes.find((node) => !isNode(context, node));
  if (unknown !== undefined) return nodeNotFound(unknown);
  const nodes = request.nodes.filter((node) => status.nodes[node]?.state === "member");
  const obstacle = nodes.map((node) => findRelayObstacle(context, node, request)).find(Boolean);
  if (obstacle) return { code: "invalid", message: obstacle };
  // Its watchdog would reset a node that stays behind without quorum.
  const others = nodes.filter((node) => node !== client.node);
  const held = strandedBy(context, others, 0).includes(client.node) ? undefined : client.node;
  changeStatus(context, requestStops(status, nodes, held, context.now.wall), {
    kind: "reply",
    to: client,
    message: "",
  });
  abortTransition(context, cause("stop-requested", [nodes], `an administrator stops ${nodes.join(", ")}`));
  return undefined;
}

export function withdrawStop(
  context: StepContext,
  client: RequestOrigin,
  { nodes }: RequestOf<"withdraw-stop">,
): Refusal | undefined {
  const { status } = context.state;
  const withdrawals = withdrawStops(status, nodes);
  changeStatus(context, withdrawals, { kind: "reply", to: client, message: "" });
  const withdrawn = nodes.filter((node) => stopPhaseOf(status, node) && !stopPhaseOf(context.state.status, node));
  if (withdrawn.length > 0)
    abortTransition(context, cause("stop-withdrawn", [withdrawn], `the stop of ${withdrawn.join(", ")} was withdrawn`));
  return undefined;
}
