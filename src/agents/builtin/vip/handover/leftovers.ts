/** Cleans up after drains whose state is lost. A container gets an empty /run when it restarts, but the kernel stays. */

import { unlessThrown } from "../../../../core/model/invariant.js";
import { Network } from "../network.js";
import { DrainFiles } from "./files.js";
import { listHeldPlacements, removeRoutes } from "./routes.js";
import { listLoadedDrains, removeRules } from "./rules.js";
import { resetConnections } from "./sockets.js";

/**
 * Resets the connections of all drains and removes their routes and rules, unless the agents' directory has the state of
 * a handover. Call it before any agent runs. Throws if the kernel refuses.
 */
export function removeOrphanedDrains(stateDirectory: string): void {
  if (new DrainFiles(stateDirectory).list("handover").length > 0) return;
  const held = listHeldPlacements();
  const network = new Network();
  // The connections of an address that has moved back are ordinary ones.
  const inactive = held.map(({ address }) => address).filter((address) => network.holders([address]).length === 0);
  unlessThrown(() => resetConnections(inactive));
  removeRoutes(held);
  // A kernel without nftables has no rules.
  const ids = unlessThrown(listLoadedDrains) ?? [];
  if (ids.length > 0) removeRules(ids);
}
