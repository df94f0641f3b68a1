/** Breaks or repairs everything that one machine's checks and proxies need from the network. */
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { writtenPrimitives } from "../checks/documented-rules.js";
import { type Health, serversOf } from "../world/health-checks.js";
import type { World } from "../world/world.js";

/**
 * Sets the health of everything that the node's checks and proxies test. `lagMs` is the time until the machine begins
 * to notice.
 */
export function setDependencyHealth<State>(world: World<State>, node: NodeName, health: Health, lagMs?: Millis): void {
  const { disk, resources } = world.machine(node);
  const configuration = disk.revisions.at(-1)?.configuration;
  for (const { id, agent, meta } of configuration ? writtenPrimitives(configuration) : []) {
    if (agent === "ocf:quorate:check" || meta.check) resources.checks.setHealth(id, health, lagMs);
    if (agent === "ocf:quorate:haproxy" || agent === "ocf:quorate:lvs")
      resources.checks.setHealth(serversOf(id), health, lagMs);
  }
}
