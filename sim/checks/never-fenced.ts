/** For runs in which only the configuration is at fault (S13). */
import type { World } from "../world/world.js";
import { dcStates } from "./convergence.js";
import { Violation } from "./violation.js";

/** Throws a `Violation` if the cluster has tried to fence a node. */
export function checkNeverFenced<State>(world: World<State>): undefined {
  const targets = dcStates(world).flatMap(({ status }) => status.fencing.map(({ target }) => target));
  if (targets.length > 0) throw new Violation("S13: a change of the configuration got a node fenced", { targets });
}
