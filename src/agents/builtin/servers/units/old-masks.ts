/**
 * Remembers the masks that a node had when it was upgraded from version 0.5 or earlier. Those versions started a proxy
 * directly if its unit was masked. The proxy must keep its failover, so such a mask keeps that meaning for the resources
 * that existed then, until it is removed or made again.
 *
 * The directory `old-masks` in the agents' persistent directory has a file for each such resource, with one line
 * `TIME PATH` for each mask. The directory itself shows that the node has been examined.
 */

import { existsSync, lstatSync, mkdirSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { primitiveId, type ResourceId } from "../../../../core/model/names.js";
import type { ProxyRelease } from "../../../../core/protocol/host-io.js";
import { readKeptFile, writeKeptFile } from "../../../kept-files.js";
import { localUnitDirectory, runtimeUnitDirectory } from "../../../systemd/unit-name.js";
import type { AgentCall } from "../../agent.js";

const RECORDS = "old-masks";

/**
 * Records the masks of these units, by resource, unless an earlier call has examined the node. Returns the resources
 * that got a record.
 */
export function recordOldMasks(
  persistent: string,
  units: () => ReadonlyMap<ResourceId, readonly string[]>,
): ResourceId[] {
  const directory = join(persistent, RECORDS);
  if (existsSync(directory)) return [];
  const draft = `${directory}.new`;
  rmSync(draft, { recursive: true, force: true });
  mkdirSync(draft, { recursive: true, mode: 0o700 });
  const recorded: ResourceId[] = [];
  for (const [resource, names] of units()) {
    const masks = names.flatMap(identifyMasks);
    if (masks.length === 0) continue;
    writeFileSync(join(draft, resource), `${masks.join("\n")}\n`, { mode: 0o600, flush: true });
    recorded.push(resource);
  }
  renameSync(draft, directory);
  return recorded;
}

/** Returns whether the unit has only masks under which the resource could already start before the upgrade. */
export function hasOldMask({ environment, instance }: AgentCall, unit: string): boolean {
  if (!environment.QUORATE_KEEP) return false;
  const recorded = readKeptFile(join(environment.QUORATE_KEEP, RECORDS, primitiveId(instance)))?.split("\n") ?? [];
  const masks = identifyMasks(unit);
  return masks.length > 0 && masks.every((mask) => recorded.includes(mask));
}

/** Removes the record of a deleted resource, or gives it to its successor. */
export async function releaseOldMasks(persistent: string, resource: ResourceId, release: ProxyRelease): Promise<void> {
  const file = join(persistent, RECORDS, resource);
  const text = readKeptFile(file);
  if (text === undefined) return;
  const copied = release.kind === "pass-on" && writeKeptFile(join(persistent, RECORDS, release.successor), text);
  await Promise.all([copied, writeKeptFile(file, undefined)]);
}

/** A mask is a link to /dev/null or an empty file (systemd.unit(5)). Its time tells it from a later one. */
function identifyMasks(unit: string): string[] {
  return [localUnitDirectory(), runtimeUnitDirectory()].flatMap((directory) => {
    const path = join(directory, unit);
    const isMask = statSync(path, { throwIfNoEntry: false })?.size === 0;
    return isMask ? `${Math.floor(lstatSync(path).mtimeMs)} ${path}` : [];
  });
}
