/**
 * The marks of a node whose daemon is to stop. They are transient attributes, so they outlast a change of DC, and end
 * with that run of the daemon. The scheduler reads only `shutdown`. See "Stops" in docs/internals/changes.md.
 */
import { type NodeName, sortedKeys } from "../model/names.js";
import { getOwn } from "../model/records.js";
import type { ClusterStatus } from "./status.js";
import type { StatusChange } from "./status-changes.js";

export const STOP_ATTRIBUTE = "#stop-request";

const REQUEST_PHASES = ["requested", "held", "ready"] as const;

/**
 * - `signalled`: the daemon has got a signal, as from `systemctl stop`. Only this phase cannot be withdrawn.
 * - `requested`: the node leaves together with the others, once all stopping nodes are empty.
 * - `held`: the command runs on this node, and needs its daemon to see the result. It becomes `ready` instead of leaving.
 * - `ready`: the node waits for the signal of that command.
 */
export type StopPhase = "signalled" | (typeof REQUEST_PHASES)[number];

export function parseRequestPhase(value: string | undefined): StopPhase | undefined {
  return REQUEST_PHASES.find((phase) => phase === value);
}

/** Returns undefined unless the node is a member that is stopping. */
export function stopPhaseOf({ nodes }: ClusterStatus, node: NodeName): StopPhase | undefined {
  const status = getOwn(nodes, node);
  if (status?.state !== "member" || status.attributes.shutdown === undefined) return undefined;
  return parseRequestPhase(status.attributes[STOP_ATTRIBUTE]) ?? "signalled";
}

export function stoppingMembers(status: ClusterStatus): NodeName[] {
  return sortedKeys(status.nodes).filter((node) => stopPhaseOf(status, node));
}

export function isWithdrawable(status: ClusterStatus, node: NodeName): boolean {
  return (stopPhaseOf(status, node) ?? "signalled") !== "signalled";
}

/** Returns the changes that mark the members among `nodes` for a request. `now` is in milliseconds since 1970. */
export function requestStops(
  status: ClusterStatus,
  nodes: readonly NodeName[],
  held: NodeName | undefined,
  now: number,
): StatusChange[] {
  return nodes
    .filter((node) => getOwn(status.nodes, node)?.state === "member" && stopPhaseOf(status, node) !== "signalled")
    .map((node) => markStop(node, node === held ? "held" : "requested", now));
}

export function markStop(node: NodeName, phase: StopPhase, now: number): StatusChange {
  const shutdown = String(Math.floor(now / 1000));
  return phase === "signalled"
    ? { kind: "attributes", node, set: { shutdown }, remove: [STOP_ATTRIBUTE] }
    : { kind: "attributes", node, set: { shutdown, [STOP_ATTRIBUTE]: phase }, remove: [] };
}

export function withdrawStops(status: ClusterStatus, nodes: readonly NodeName[]): StatusChange[] {
  return nodes
    .filter((node) => isWithdrawable(status, node))
    .map((node) => ({ kind: "attributes", node, set: {}, remove: ["shutdown", STOP_ATTRIBUTE] }));
}
