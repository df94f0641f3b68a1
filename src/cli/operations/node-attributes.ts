/** Builds the requests that set and remove node attributes. */

import type { Values } from "../../core/cib/configuration.js";
import { definedNames, effectiveValues } from "../../core/cib/options/attribute-sets.js";
import { hasStandby, STANDBY_COMMENT, STANDBY_DRAIN } from "../../core/cib/standby.js";
import type { Millis } from "../../core/model/duration.js";
import type { NodeName } from "../../core/model/names.js";
import type { ClusterState, Request } from "../../core/protocol/client-api.js";

export interface Standby {
  /** The standby is transient. Otherwise it is stored in the configuration. */
  readonly reboot: boolean;
  readonly drainMs?: Millis | undefined;
  /** An empty comment removes the one that a repeated standby would keep. */
  readonly comment?: string | undefined;
}

/**
 * Returns the requests that put a node in standby; the last one sets `standby`. They remove the limit of an earlier
 * standby, and its comment unless that standby still lasts. `line` is recorded in the history.
 */
export function standbyRequests(state: ClusterState, node: NodeName, standby: Standby, line: string): Request[] {
  const { reboot, drainMs, comment } = standby;
  const { permanent, transient, effective } = storedAttributes(state, node);
  const keepsComment = comment === undefined && hasStandby(effective);
  const replaced = keepsComment ? [STANDBY_DRAIN] : [STANDBY_DRAIN, STANDBY_COMMENT];
  const set = {
    standby: "on",
    ...(drainMs !== undefined && { [STANDBY_DRAIN]: String(drainMs / 1000) }),
    ...(comment && { [STANDBY_COMMENT]: comment }),
  };
  const outdated = replaced.filter((name) => name in (reboot ? transient : permanent) && !(name in set));
  // A transient value hides a permanent one, which is still needed for the standby that remains after a reboot.
  const others = replaced.filter((name) => (reboot ? name in permanent && !(name in set) : name in transient));
  const request = (isTransient: boolean, values: Values, remove: readonly string[]): Request =>
    isTransient
      ? { kind: "set-status-attributes", node, set: values, remove }
      : permanentAttributeRequest(node, values, remove, line);
  return [...(others.length > 0 ? [request(!reboot, {}, others)] : []), request(reboot, set, outdated)];
}

/** Returns the requests that end a node's standby, and remove its limit and its comment. */
export function onlineRequests(state: ClusterState, node: NodeName, line: string): Request[] {
  return removeAttributeRequests(state, node, "standby", line, [STANDBY_DRAIN, STANDBY_COMMENT]);
}

export function storedAttributes({ revision, status }: ClusterState, node: NodeName) {
  const permanent = effectiveValues(revision.configuration.nodes[node]?.attributes);
  const transient = status.nodes[node]?.attributes ?? {};
  return { permanent, transient, effective: { ...permanent, ...transient } };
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
 * least one, and the DC decides whether anything changes. `companions` are removed too, where they exist.
 */
export function removeAttributeRequests(
  state: ClusterState,
  node: NodeName,
  name: string,
  comment: string,
  companions: readonly string[] = [],
): Request[] {
  const permanent = definedNames(state.revision.configuration.nodes[node]?.attributes);
  const transient = Object.keys(state.status.nodes[node]?.attributes ?? {});
  const isIn = (names: readonly string[]) => [name, ...companions].some((each) => names.includes(each));
  const removal = (names: readonly string[]) => [name, ...companions.filter((each) => names.includes(each))];
  const requests: Request[] = [];
  if (isIn(permanent) || !transient.includes(name))
    requests.push(permanentAttributeRequest(node, {}, removal(permanent), comment));
  if (isIn(transient) || !state.quorate)
    requests.push({ kind: "set-status-attributes", node, set: {}, remove: removal(transient) });
  return requests;
}
