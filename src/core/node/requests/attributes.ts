/** Requests that set transient node attributes. */

import { isPrivateAttribute } from "../../cib/private-attributes.js";
import { isDrainProgress } from "../../handover/reports.js";
import type { NodeName } from "../../model/names.js";
import type { Refusal } from "../../model/refusal.js";
import { cause } from "../../model/trace.js";
import type { RequestOf, RequestOrigin } from "../../protocol/client-api.js";
import { replyToClient } from "../context/reply.js";
import { cancelDampening, dampenChange } from "../controller/attribute-dampening.js";
import { requestRevalidation } from "../controller/revalidation.js";
import { changeStatus } from "../replication/broadcast.js";
import { isNode, nodeNotFound, refuseUnreachable } from "./common.js";
import { recordRequest } from "./deduplication.js";
import type { StepContext } from "./state.js";

/**
 * Returns true if the request needs neither a journal entry nor a scheduler run: it repeats the current values, as
 * agents do at every monitor, or it has a delay and was passed to dampening.
 */
export function absorbAttributeUpdate(context: StepContext, request: RequestOf<"set-status-attributes">): boolean {
  const { node, set, remove, delayMs } = request;
  const attributes = context.state.status.nodes[node]?.attributes;
  if (!attributes || !isNode(context, node)) return false;
  if (delayMs) {
    dampenChange(context, request, delayMs);
    return true;
  }
  cancelDampening(context, request);
  return (
    Object.entries(set).every(([name, value]) => Object.hasOwn(attributes, name) && attributes[name] === value) &&
    remove.every((name) => !Object.hasOwn(attributes, name))
  );
}

export function setAttributes(
  context: StepContext,
  client: RequestOrigin,
  request: RequestOf<"set-status-attributes">,
): Refusal | undefined {
  const { node, set, remove } = request;
  if (!isNode(context, node)) return nodeNotFound(node);
  // Other attributes are accepted, because an agent may set them for a missing peer during a stop, which must not fail.
  const unreachable = "standby" in set || "maintenance" in set ? refuseUnreachable(context, node) : undefined;
  if (unreachable) return unreachable;
  const current = context.state.status.nodes[node]?.attributes ?? {};
  const changedNames = [...Object.keys(set), ...remove.filter((name) => Object.hasOwn(current, name))];
  changeStatus(context, [{ kind: "attributes", node, set, remove }, ...recordRequest(request)], {
    kind: "reply",
    to: client,
    message: "",
    isOwnAttribute: client.node === node,
  });
  if (!changedNames.every((name) => isPrivateAttribute(name) || isDrainProgress(name, current[name], set[name])))
    requestRevalidation(context, cause("attributes", [node], `attributes changed on ${node}`));
  return undefined;
}

/**
 * Replies to an update that `absorbAttributeUpdate` has absorbed. A node is the authority on its own attributes, so
 * agents that repeat a value at every monitor cost no round trip.
 */
export function confirmAttributes(context: StepContext, client: RequestOrigin, node: NodeName): void {
  if (client.node === node) replyToClient(context, client, { kind: "done", message: "" });
  else changeStatus(context, [], { kind: "reply", to: client, message: "" });
}
