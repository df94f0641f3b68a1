/** Builds the requests that set and remove node attributes. */

import type { Values } from "../../core/cib/configuration.js";
import { definedNames } from "../../core/cib/options/attribute-sets.js";
import type { NodeName } from "../../core/model/names.js";
import type { ClusterState, Request } from "../../core/protocol/client-api.js";

/**
 * Returns the request that puts a node in standby. With `reboot`, the standby attribute is transient. Otherwise it is
 * stored in the configuration.
 */
export function standbyRequest(node: NodeName, reboot: boolean, comment: string): Request {
  const set = { standby: "on" };
  return reboot
    ? { kind: "set-status-attributes", node, set, remove: [] }
    : permanentAttributeRequest(node, set, [], comment);
}

export function permanentAttributeRequest(
  node: NodeName,
  set: Values,
  remove: readonly string[],
  comment: string,
): Request {
  return { kind: "edit", edit: { kind: "node-attribute", node, set, remove }, comment };
}

/**
 * Returns the requests that remove an attribute, permanent or transient. `state` may be stale, so there is always at
 * least one, and the DC decides whether anything changes.
 */
export function removeAttributeRequests(state: ClusterState, node: NodeName, name: string, comment: string): Request[] {
  const isPermanent = definedNames(state.revision.configuration.nodes[node]?.attributes).includes(name);
  const isTransient = Object.hasOwn(state.status.nodes[node]?.attributes ?? {}, name);
  const requests: Request[] = [];
  if (isPermanent || !isTransient) requests.push(permanentAttributeRequest(node, {}, [name], comment));
  if (isTransient || !state.quorate) requests.push({ kind: "set-status-attributes", node, set: {}, remove: [name] });
  return requests;
}
