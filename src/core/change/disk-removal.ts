/** Finds the changes that take a disk, or its protection, away from a service that uses it. */

import { allResources, type Configuration } from "../cib/configuration.js";
import { nameInCommand } from "../cib/setups/resource-names.js";
import { findSetup, listSetups, type StoredSetup, setupContaining } from "../cib/setups/setups.js";
import type { ResourceId } from "../model/names.js";
import { shellLine } from "../model/shell.js";
import type { Impact } from "./consequence.js";

/**
 * Refuses to delete a mount or DRBD beneath a unit that keeps running. The unmount would kill the unit's processes, and
 * their restart would write to the directory that the disk has covered.
 */
export function disksRemovedInUse(
  before: Configuration,
  after: Configuration,
  isActive: (id: ResourceId) => boolean,
): Impact {
  const remaining = new Set(allResources(after).map(({ id }) => id));
  return listSetups(before).flatMap((setup): Impact => {
    const { name, server } = setup;
    const next = findSetup(after, name);
    // A renamed part leaves the number as it is.
    if (!server || !next?.server || disksOf(next).length >= disksOf(setup).length) return [];
    const removed = disksOf(setup).filter((id) => !remaining.has(id));
    if (removed.length === 0 || !isActive(server.id)) return [];
    const stop = shellLine(["crm", "--wait", "resource", "stop", nameInCommand(before, server.id, "serving")]);
    const reason = `${server.agent.type} is running, and would lose the data of ${removed.join(", ")}. First run \`${stop}\``;
    return [{ kind: "broken-setup", setup: name, reason, severity: "dangerous" }];
  });
}

/** Returns whether the resource is a mount or the DRBD resource of a set-up. */
export function isDiskOfSetup(configuration: Configuration, id: ResourceId): boolean {
  const setup = setupContaining(configuration, id);
  return setup !== undefined && disksOf(setup).includes(id);
}

function disksOf({ mounts, drbd }: StoredSetup): ResourceId[] {
  return [...mounts, ...(drbd ? [drbd] : [])].map(({ id }) => id);
}
