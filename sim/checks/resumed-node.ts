/**
 * A virtual machine resumes after another node has taken over its leased address. The invariants check that it does not
 * renew its old lease (S1). This check adds that the node which now serves the address keeps it.
 */
import type { Millis } from "../../src/core/model/duration.js";
import type { ResourceId } from "../../src/core/model/names.js";
import type { ClusterState } from "../../src/core/protocol/client-api.js";
import { Random } from "../random.js";
import type { World } from "../world/world.js";
import { scopeOf } from "./exemptions.js";
import { Violation } from "./violation.js";

const OBSERVATION_MS: Millis = 10_000;
const SAMPLE_MS: Millis = 5;

/** Pauses the holder of an address in a new world. Does nothing if no address is leased. Throws a `Violation`. */
export function checkResumedNode<State>(world: World<State>): void {
  const { seed, tokenMs } = world.options;
  const random = new Random(seed, "resumed node");
  world.runFor(random.between(8000, 9000));
  const resource = [...world.invariants.leased].find((each) => world.holders(each).length === 1);
  const [node] = resource === undefined ? [] : world.holders(resource);
  if (resource === undefined || node === undefined) return;
  const state = world.stateOf(node);
  if (state?.membership.quorum.twoNode && !isInAvailabilityMode(state, resource)) return;
  // A fenced machine would never resume.
  for (const { id } of world.invariants.configuration.resources) world.devices.behaviour(id).mode = "fails";
  world.pause(node);
  world.runFor(random.between(2, 12) * tokenMs);
  const successor = world.machines.find(({ resources }) => resources.serves(resource));
  if (!successor || !world.machine(node).clock.isPaused) return;
  // In maintenance the DC stops nothing, so only the lease silences the old holder.
  if (random.chance(0.3)) {
    const edit = { kind: "property", set: { "maintenance-mode": "true" }, remove: [] } as const;
    world.request(successor.name, "maintenance", { kind: "edit", edit, comment: "maintenance" });
    world.runFor(tokenMs);
  }
  world.resume(node);

  // Once the old instance is gone, the scheduler may move the address back.
  const end = world.now + OBSERVATION_MS;
  while (world.now < end && world.machine(node).resources.active.has(resource)) {
    if (successor.resources.active.get(resource) !== "started" || !successor.resources.answers(resource))
      throw new Violation("S9: a resumed node displaced its successor", { resource, node, successor: successor.name });
    world.runFor(SAMPLE_MS);
  }
  world.runFor(Math.max(0, end - world.now));
}

/** With two_node, nothing is leased. Only availability mode decides which holder stays, and not for routed addresses. */
function isInAvailabilityMode({ revision, membership, status }: ClusterState, resource: ResourceId): boolean {
  const { settings } = scopeOf({ configuration: revision.configuration, membership, status });
  return settings.primitives.some(({ id, availability }) => id === resource && availability !== undefined);
}
