/**
 * S9 and S13 for a node whose disk is frozen, or whose executor hangs. A short freeze moves and fences nothing. A long
 * one does not keep a leased address from a sound node.
 */

import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { Fault } from "../faults/fault.js";
import type { FaultInjector } from "../faults/injector.js";
import { Random } from "../random.js";
import type { World } from "../world/world.js";
import type { ClientService } from "./client-service.js";
import { checkNeverFenced } from "./never-fenced.js";
import { awaitServedAddress } from "./served-address.js";
import { Violation } from "./violation.js";

const SNAPSHOT_MS: Millis = 10_000;
/** The node must notice its hung executor, and its lease must end. */
const RECOVERY_MS: Millis = 25_000;
const SAMPLE_MS: Millis = 100;
const SICKNESSES = [["disk"], ["executor"], ["disk", "executor"]] as const;

/** Makes one node of a new world sick, and follows the first address. Throws a `Violation`. */
export function checkSickNode<State>(world: World<State>, faults: FaultInjector<State>): undefined {
  const served = awaitServedAddress(world);
  if (!served) return world.skip("sick-node", "no address is served");
  const { clients, holder, hasUnit } = served;

  const random = new Random(world.options.seed, "sick node");
  const { nodes } = world.options;
  const node = random.pick(nodes);
  const sickness = random.pick(SICKNESSES).map((component): Fault => ({ kind: "hang", node, component }));
  const canFailOver = nodes.length > 2 && node !== holder && !hasUnit;
  for (const fault of sickness) faults.begin(fault);
  if (canFailOver && random.chance(0.8)) requireFailover(world, clients, holder, random.between(0, 2 * SNAPSHOT_MS));
  else requireCalm(world, clients, holder, random.between(0, SNAPSHOT_MS));
  for (const fault of sickness) faults.end(fault);
  if (world.machine(holder).powered) checkNeverFenced(world);
  else world.boot(holder);
}

function requireCalm<State>(world: World<State>, clients: ClientService<State>, holder: NodeName, forMs: Millis): void {
  for (const end = world.now + forMs; world.now < end; world.runFor(SAMPLE_MS))
    if (clients.reachedNode() !== holder)
      throw new Violation("S13: a short freeze has disturbed the holder", { holder });
}

function requireFailover<State>(
  world: World<State>,
  clients: ClientService<State>,
  holder: NodeName,
  afterMs: Millis,
): void {
  world.runFor(afterMs);
  world.crash(holder);
  for (const end = world.now + RECOVERY_MS; clients.reachedNode() === undefined; world.runFor(SAMPLE_MS))
    if (world.now > end) throw new Violation("S9: a sick standby holds up the failover", { holder });
}
