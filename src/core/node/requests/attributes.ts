/** Requests that set transient node attributes. */

import { isDrainProgress } from "../../addresses/handover/reports.js";
import { isPrivateAttribute } from "../../cib/private-attributes.js";
import { withEndOfStandby } from "../../cib/standby.js";
import type { NodeName } from "../../model/names.js";
import type { Refusal } from "../../model/refusal.js";
import { cause } from "../../model/trace.js";
import type { Request, RequestOf, RequestOrigin } from "../../protocol/client-api.js";
import { replyToClient } from "../context/reply.js";
import { attributeChangeError, cancelDampening, dampenChange } from "../controller/attribute-dampening.js";
import { requestRevalidation } from "../controller/revalidation.js";
import { findRelayObstacle } from "../peers/compatibility.js";
import { changeStatus } from "../replication/broadcast.js";
import { isNode, nodeNotFound, refuseUnreachable } from "./common.js";
import { recordRequest } from "./deduplication.js";
import type { StepContext } from "./state.js";

/** Returns why a request must not change these node attributes, or undefined if it may, or changes none. */
export function findAttributeError(context: StepContext, request: Request): string | undefined {
  // The node itself applies some attributes, so one that is too old would ignore them.
  if (request.kind === "edit" && request.edit.kind === "node-attribute")
    return findRelayObstacle(context, request.edit.node, request);
  if (request.kind !== "set-status-attributes") return undefined;
  const { otherNodes = [], ...single } = request;
  if (otherNodes.length > 0 && request.delayMs) return "a change of several nodes cannot be delayed";
  return [request.node, ...otherNodes]
    .map((node) => attributeChangeError(context, { ...single, node }) ?? findRelayObstacle(context, node, single))
    .find(Boolean);
}

/**
 * Returns true if the request needs neither a journal entry nor a scheduler run: it repeats the current values, as
 * agents do at every monitor, or it has a delay and was passed to dampening.
 */
export function absorbAttributeUpdate(context: StepContext, request: RequestOf<"set-status-attributes">): boolean {
  const { node, set, remove, delayMs } = request;
  const attributes = context.state.status.nodes[node]?.attributes;
  if (!attributes || !isNode(context, node) || request.otherNodes) return false;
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
  const { node, set, remove, otherNodes = [] } = withEndOfStandby(request);
  const nodes = [node, ...otherNodes];
  const unknown = nodes.find((each) => !isNode(context, each));
  if (unknown !== undefined) return nodeNotFound(unknown);
  // Other attributes are accepted, because an agent may set them for a missing peer during a stop, which must not fail.
  const needsMember = "standby" in set || "maintenance" in set;
  const unreachable = needsMember ? nodes.map((each) => refuseUnreachable(context, each)).find(Boolean) : undefined;
  if (unreachable) return unreachable;
  const current = context.state.status.nodes[node]?.attributes ?? {};
  const changedNames = [...Object.keys(set), ...remove.filter((name) => Object.hasOwn(current, name))];
  const changes = nodes.map((each) => ({ kind: "attributes", node: each, set, remove }) as const);
  changeStatus(context, [...changes, ...recordRequest(request)], {
    kind: "reply",
    to: client,
    message: "",
    isOwnAttribute: client.node === node,
  });
  const isIrrelevant = (name: string) => isPrivateAttribute(name) || isDrainProgress(name, current[name], set[name]);
  if (otherNodes.length > 0 || !changedNames.every(isIrrelevant))
    requestRevalidation(context, cause("attributes", nodes, `attributes changed on ${nodes.join(", ")}`));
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
