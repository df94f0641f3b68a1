/** Liveness beside a lossy node (S9): a majority whose members reach each other keeps quorum and its resources. */
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { FaultInjector } from "../faults/injector.js";
import { lossyNode } from "../faults/plan.js";
import { Random } from "../random.js";
import type { World } from "../world/world.js";
import { dcStates } from "./convergence.js";
import { haveMajority } from "./excuses.js";
import { Violation } from "./violation.js";

const LOSS_TOKENS = 20;
/** The lossy node rejoins within this time, which must not disturb the others either. */
const RECOVERY_TOKENS = 5;
const SAMPLE_MS: Millis = 10;

/**
 * Makes one node of a new world lose many of its packets. Does nothing unless the others have a majority of the votes.
 * Throws a `Violation`.
 */
export function checkSoundMajority<State>(world: World<State>): undefined {
  const { seed, nodes, tokenMs } = world.options;
  const random = new Random(seed, "sound majority");
  world.runFor(random.between(8000, 9000));
  const dc = dcStates(world).find(({ quorate }) => quorate);
  if (!dc) throw new Violation("S9: a cluster without faults has no quorum", {});
  const fault = lossyNode(random.chance(0.5) ? dc.self : random.pick(nodes), random);
  const sound = nodes.filter((node) => node !== fault.node);
  if (!haveMajority(world, sound)) return world.skip("sound-majority", "the others have no majority");

  const observe = (durationMs: Millis) => {
    for (let elapsed = 0; elapsed < durationMs; elapsed += SAMPLE_MS) {
      const seen = world.trace.length;
      world.runFor(SAMPLE_MS);
      const problem = sound.map((node) => findProblem(world, node, seen)).find((each) => each !== undefined);
      if (problem) throw new Violation("S9: a lossy node disturbed the sound majority", { fault, problem });
    }
  };
  const faults = new FaultInjector(world);
  faults.begin(fault);
  observe(LOSS_TOKENS * tokenMs);
  faults.end(fault);
  observe(RECOVERY_TOKENS * tokenMs);
}

/**
 * Returns a message if the node was fenced, or lost quorum or a lease, and otherwise undefined. `seen` is the number of
 * trace lines that have been examined before.
 */
function findProblem<State>(world: World<State>, node: NodeName, seen: number): string | undefined {
  const { powered, resources } = world.machine(node);
  if (!powered) return `${node} was fenced`;
  if (world.trace.slice(seen).some((line) => line.node === node && line.name === "quorum.inquorate"))
    return `${node} lost quorum`;
  for (const [resource, activity] of resources.active)
    if (activity === "started" && !resources.answers(resource)) return `the lease of ${resource} lapsed on ${node}`;
  return undefined;
}
