/**
 * A virtual machine resumes after another node has taken over its leased address. The invariants check that it does not
 * renew its old lease (S1). This check adds that the node which now serves the address keeps it.
 */
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import { INFINITY } from "../../src/core/model/score.js";
import { Random } from "../random.js";
import type { World } from "../world/world.js";
import { dependenciesOf, follow, isAvailabilityMode, proofOfStop, writtenPrimitives } from "./documented-rules.js";
import { Violation } from "./violation.js";

const OBSERVATION_MS: Millis = 10_000;
/** Covers a lease without a gate, the votes of a witness, and the start of other resources. */
const TAKEOVER_MS: Millis = 15_000;
const SAMPLE_MS: Millis = 5;

/** Pauses the holder of an address in a new world. Does nothing if no address is leased. Throws a `Violation`. */
export function checkResumedNode<State>(world: World<State>): undefined {
  const { seed, tokenMs } = world.options;
  const random = new Random(seed, "resumed node");
  world.runFor(random.between(8000, 9000));
  const resource = [...world.invariants.leased].find((each) => world.holders(each).length === 1);
  const [node] = resource === undefined ? [] : world.holders(resource);
  if (resource === undefined || node === undefined) return world.skip("resumed-node", "no leased address runs");
  // With two_node, nothing is leased. Only availability mode decides which holder stays, and not for routed addresses.
  const cluster = { configuration: world.invariants.configuration, membership: world.membership };
  const isRouted = writtenPrimitives(cluster.configuration).some(
    ({ id, agent }) => id === resource && agent === "ocf:quorate:routed-vip",
  );
  if (cluster.membership.quorum.twoNode && (isRouted || !isAvailabilityMode(cluster)))
    return world.skip("resumed-node", "two_node rules out leases");
  // A fenced machine would never resume.
  for (const { id } of world.invariants.configuration.resources) world.devices.behaviour(id).mode = "fails";
  world.pause(node);
  world.runFor(random.between(2, 12) * tokenMs);
  // A successor counts only once the provider has switched (providers/resume-before-the-switch.scn).
  const findSuccessor = () =>
    world.machines.find(
      ({ name, resources }) => resources.serves(resource) && world.segment.isDeliveredTo(name, resource),
    );
  const isDue = isTakeoverDue(world, resource, node);
  const deadline = world.now + TAKEOVER_MS;
  while (isDue && !findSuccessor() && world.now < deadline) world.runFor(tokenMs);
  const successor = findSuccessor();
  if (!successor && isDue) throw new Violation("S9: no node took over from a paused one", { resource, node });
  if (!successor) return world.skip("resumed-node", "no takeover is due");
  if (!world.machine(node).clock.isPaused) return world.skip("resumed-node", "the paused node was fenced");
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

/**
 * Returns whether the others keep quorum, and neither a ban nor a resource that needs fencing can hold up the address.
 */
function isTakeoverDue<State>(world: World<State>, resource: ResourceId, lost: NodeName): boolean {
  const { membership, invariants, options } = world;
  const { configuration } = invariants;
  const { twoNode, witness } = membership.quorum;
  const hasQuorum = twoNode || witness !== undefined || options.nodes.filter((node) => node !== lost).length > 1;
  const needed = follow(dependenciesOf(configuration), "primary", [resource]);
  const primitives = writtenPrimitives(configuration).filter(({ id }) => needed.has(id));
  const isBanned = configuration.constraints.some(
    (each) =>
      (each.kind === "location" || each.kind === "colocation") &&
      each.score === -INFINITY &&
      primitives.some(({ path }) => path.includes(each.resource)),
  );
  const needsFencing = primitives.some((each) => proofOfStop({ configuration, membership }, each) === "fencing");
  return hasQuorum && !isBanned && !needsFencing;
}
