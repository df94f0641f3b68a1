/**
 * S12 for a holder that is too slow to renew its lease, and fast enough to stay a member. Its address moves to a sound
 * node. It stays if all nodes are slow, or if the move would restart a unit. If only the standbys are slow, it stays
 * too, and the holder is not called slow.
 */

import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { Fault } from "../faults/fault.js";
import type { FaultInjector } from "../faults/injector.js";
import { Random } from "../random.js";
import type { World } from "../world/world.js";
import type { ClientService } from "./client-service.js";
import { dcStates } from "./convergence.js";
import { checkNeverFenced } from "./never-fenced.js";
import { awaitServedAddress } from "./served-address.js";
import { Violation } from "./violation.js";

const ROUNDS = 12;
/** Two lapses show the fault, and two more may pass during the move. */
const MAX_OUTAGES = 5;
const SAMPLE_MS: Millis = 20;

/** Slows down the holder of the first address in a new world. Throws a `Violation`. */
export function checkSlowHolder<State>(world: World<State>, faults: FaultInjector<State>): undefined {
  const served = awaitServedAddress(world);
  if (!served) return world.skip("slow-holder", "no address is served");
  const { clients, holder, hasUnit } = served;

  const random = new Random(world.options.seed, "slow holder");
  const { nodes, tokenMs } = world.options;
  const slowStandbys = nodes.flatMap((node): Fault | [] => (node === holder ? [] : { kind: "frozen", node }));
  const slowness = random.pickWeighted<Fault[]>([
    [2, [{ kind: "frozen", node: holder }]],
    [2, [{ kind: "bad-gate", node: holder, broken: false, delayMs: 0.7 * tokenMs }]],
    [1, nodes.map((node) => ({ kind: "frozen", node }))],
    [2, slowStandbys],
  ]);
  const reached = watchRounds(world, faults, slowness, clients);

  checkNeverFenced(world);
  const servers = reached.filter((node) => node !== undefined);
  const moves = servers.filter((node, index) => node !== (servers[index - 1] ?? holder)).length;
  const outages = reached.length - servers.length;
  const isHolderSound = slowness === slowStandbys;
  if (isHolderSound && dcStates(world)[0]?.status.nodes[holder]?.conditions?.slowness === "lapsing")
    throw new Violation("S11: a sound holder is called slow", { holder });
  const mustStay = hasUnit || isHolderSound || slowness.length === nodes.length;
  if (moves > (mustStay ? 0 : 1)) throw new Violation("S13: slowness has caused a needless move", { holder, moves });
  if (!mustStay && outages > MAX_OUTAGES)
    throw new Violation("S12: a slow holder keeps the address", { holder, outages });
}

/** Injects the faults again and again, and returns each change of the node that clients reach. Undefined is an outage. */
function watchRounds<State>(
  world: World<State>,
  faults: FaultInjector<State>,
  slowness: readonly Fault[],
  clients: ClientService<State>,
): (NodeName | undefined)[] {
  const reached = [clients.reachedNode()];
  const watch = (tokens: number) => {
    for (const end = world.now + tokens * world.options.tokenMs; world.now < end;) {
      world.runFor(Math.min(SAMPLE_MS, end - world.now + 1));
      if (clients.reachedNode() !== reached.at(-1)) reached.push(clients.reachedNode());
    }
  };
  for (let round = 0; round < ROUNDS; round++) {
    for (const fault of slowness) faults.begin(fault);
    watch(0.72);
    for (const fault of slowness) faults.end(fault);
    watch(2.15);
  }
  return reached;
}
