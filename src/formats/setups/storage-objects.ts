/** The resources and constraints that keep a service with its data. Debian's agents do the work. */

import {
  allResources,
  type Clone,
  type Configuration,
  type Constraint,
  type OperationConfig,
  type Primitive,
} from "../../core/cib/configuration.js";
import { effectiveValues, optionsOf } from "../../core/cib/options/attribute-sets.js";
import { DRBD_AGENT, MOUNT_AGENT, needPrefix, nodePrefix } from "../../core/cib/setups/storage.js";
import { parseBoolean } from "../../core/model/boolean.js";
import { at } from "../../core/model/collections.js";
import { buildClone, colocation, newPrimitive, type Owner, startOrder, withValues } from "./parts.js";
import { type Mount, readMount, type StorageSettings } from "./storage-options.js";

/**
 * The default timeout is too short to replay a journal or to flush a large cache, and a stop that times out gets the node
 * fenced.
 */
const MOUNT_OPERATIONS: readonly OperationConfig[] = [
  { name: "start", interval: 0, options: { timeout: "120s" } },
  { name: "stop", interval: 0, options: { timeout: "120s" } },
  { name: "monitor", interval: 20_000, options: { timeout: "60s" } },
];

/** The monitors of the two roles need different intervals. */
const DRBD_OPERATIONS: readonly OperationConfig[] = [
  { name: "start", interval: 0, options: { timeout: "240s" } },
  ...["promote", "demote", "notify", "stop"].map((name) => ({ name, interval: 0, options: { timeout: "120s" } })),
  { name: "monitor", interval: 19_000, options: { timeout: "60s", role: "Promoted" } },
  { name: "monitor", interval: 21_000, options: { timeout: "60s", role: "Unpromoted" } },
];

const DRBD_CLONE = { promotable: "true", "promoted-max": "1", "clone-max": "2", notify: "true" };

/**
 * Returns a primitive for each mount. The ids follow the order of the directories, so the first id outlasts every change.
 * The group therefore unmounts all that it had before it mounts anything on another node.
 */
export function buildMounts(owner: Owner, wanted: readonly Mount[]): Primitive[] {
  const existing = owner.stored?.mounts ?? [];
  const previous = wanted.map(({ directory }) => existing.find((each) => readMount(each).directory === directory));
  const keepsDirectories = wanted.length === existing.length && previous.every(Boolean);
  const freeIds = wanted
    .map((_, index) => `${owner.name}-mount${index === 0 ? "" : index + 1}`)
    .filter((id) => !existing.some((each) => each.id === id));
  return wanted.map(({ device, directory, type = "", options }, index) => {
    const initial = { operations: MOUNT_OPERATIONS };
    const base =
      (keepsDirectories ? previous[index] : existing[index]) ??
      newPrimitive(owner, at(freeIds, index - existing.length), MOUNT_AGENT, initial);
    // Without a type, the agent would run fsck. It does not for the types that have a journal.
    const { params } = previous[index] ?? { params: optionsOf(type ? {} : { run_fsck: "no" }) };
    return { ...base, params: withValues(params, { device, directory, fstype: type, options }) };
  });
}

export function buildDrbd(owner: Owner, resource: string): Clone {
  const base =
    owner.stored?.drbd ?? newPrimitive(owner, `${owner.name}-drbd`, DRBD_AGENT, { operations: DRBD_OPERATIONS });
  const child = { ...base, params: withValues(base.params, { drbd_resource: resource }) };
  return buildClone(owner, `${child.id}-clone`, child, optionsOf(DRBD_CLONE));
}

/** Returns the constraints that start the needed resources, then promote DRBD, and then start the group, on one node. */
export function storageConstraints(
  name: string,
  { needs, nodes }: StorageSettings,
  group: string,
  drbd: string | undefined,
  current: Configuration,
): Constraint[] {
  const ofNeeds = needs.flatMap((need): Constraint[] => {
    const id = needPrefix(name) + need;
    const [together, order] = follow(group, need, isPromotable(current, need), id, `${id}-first`);
    const promotion = drbd && ({ ...order, id: `${id}-before-drbd`, then: drbd, thenAction: "promote" } as const);
    return [together, order, ...(promotion ? [promotion] : [])];
  });
  // The other nodes may lack the agents, the unit and the disk, so they are not probed either.
  const ofNodes = nodes.flatMap((node) =>
    [group, ...(drbd ? [drbd] : [])].map((resource): Constraint => {
      const id = `${nodePrefix(name)}${node}${resource === group ? "" : "-drbd"}`;
      return { kind: "location", id, resource, node, score: 0, discovery: "exclusive" };
    }),
  );
  const ofDrbd = drbd ? follow(group, drbd, true, `${name}-with-drbd`, `${name}-after-drbd`) : [];
  return [...ofNeeds, ...ofDrbd, ...ofNodes];
}

/** Returns the colocation and the order by which `group` runs only after `primary`, on the same node. */
function follow(group: string, primary: string, mustBePromoted: boolean, colocationId: string, orderId: string) {
  return [
    { ...colocation(colocationId, group, primary), ...(mustBePromoted && { withRole: "Promoted" as const }) },
    { ...startOrder(orderId, primary, group, "Mandatory"), ...(mustBePromoted && { firstAction: "promote" as const }) },
  ] as const;
}

function isPromotable(configuration: Configuration, id: string): boolean {
  const resource = allResources(configuration).find((each) => each.id === id);
  return resource?.kind === "clone" && parseBoolean(effectiveValues(resource.meta).promotable ?? "") === true;
}
