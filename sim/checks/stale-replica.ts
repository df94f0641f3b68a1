/** A retry loses no data (S13): a replica that was banned while its primary served is not promoted in its place. */
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import { OcfRc } from "../../src/core/model/ocf.js";
import type { World } from "../world/world.js";
import { Violation } from "./violation.js";

/** Time for a monitor, a stop and a failed start, or for the first retries. */
const PHASE_MS: Millis = 25_000;
const POLL_MS: Millis = 500;
/** More starts than a phase has time for. */
const MANY = 1000;

/**
 * Gets the replicas of a promotable primitive banned, repairs them, and then breaks the primary. Its failures must not
 * expire. Ends all its faults, but leaves the bans. Throws a `Violation`.
 */
export function checkStaleReplicas<State>(world: World<State>, resource: ResourceId): undefined {
  const { nodes } = world.options;
  const isPromotedOn = (node: NodeName) => world.machine(node).resources.promoted.has(resource);
  const replicaFaults = nodes.filter((node) => !isPromotedOn(node)).map((node) => breakOn(world, resource, node));
  world.runFor(PHASE_MS);
  const stale = replicaFaults.filter(({ times }) => times < MANY).map(({ node }) => node);
  for (const fault of replicaFaults) fault.times = 0;
  if (stale.length === 0) return world.skip("stale replicas", "no replica has failed to start");

  const primaryFaults = nodes.filter(isPromotedOn).map((node) => breakOn(world, resource, node));
  for (const end = world.now + PHASE_MS; world.now < end; world.runFor(POLL_MS)) {
    const node = stale.find(isPromotedOn);
    if (node) throw new Violation("S13: a banned replica was promoted", { resource, node });
  }
  for (const fault of primaryFaults) fault.times = 0;
}

/** Kills the resource on the node, and returns the fault that keeps it from starting there. */
function breakOn<State>(world: World<State>, resource: ResourceId, node: NodeName) {
  const failure = { kind: "fails", rc: OcfRc.error, leavesRunning: false } as const;
  const fault = { resource, operation: "start", node, times: MANY, failure };
  world.agentFaults.push(fault);
  if (world.holders(resource).includes(node)) world.killResource(node, resource, "silent");
  return fault;
}
