/** Finds all that mounts the device of a new mount, or would: on any node, at a boot, or as another resource. */

import { deepEqual } from "../model/deep-equal.js";
import type { NodeName } from "../model/names.js";
import { getOwn } from "../model/records.js";
import { shellQuote } from "../model/shell.js";
import { blockDeviceOf, isOfOneKernel, tagsOf } from "./devices.js";
import type { ConfiguredMount, DiskTrial, NewMount } from "./disk-trials.js";
import type { BlockDevice, BootMount, DeviceNumber, DiskFacts, MountEntry } from "./facts.js";
import type { DiskFinding } from "./findings.js";

/** The spellings of a tag, in /etc/fstab and for the agent. The second group is its value. */
const TAG_SPELLINGS: readonly RegExp[] = [
  /^(?:--)?(UUID|LABEL|PARTUUID|PARTLABEL)[= ]"?(.*?)"?$/i,
  /^\/dev\/disk\/by-(uuid|label|partuuid|partlabel)\/(.*)$/,
  /^-([UL]) *(.*)$/,
];

export function findSecondMounts(
  trial: DiskTrial,
  mount: NewMount,
  facts: ReadonlyMap<NodeName, DiskFacts>,
): DiskFinding[] {
  const known = trial.runners.flatMap((node) => {
    const own = facts.get(node);
    return (own && blockDeviceOf(own, mount.device)) ?? [];
  });
  const findings: DiskFinding[] = [];
  const refuse = (nodes: readonly NodeName[], problem: string, remedy: string) =>
    findings.push({ kind: "mounted-twice", nodes, problem, remedy });

  for (const [node, own] of facts) {
    const device = blockDeviceOf(own, mount.device);
    const isRunner = trial.runners.includes(node);
    if (!isRunner && device && known.length > 0 && known.every((each) => isAnotherDisk(each, device))) continue;
    const isIt = (entry: MountEntry) => namesDevice(entry.device, entry.number, mount, device, isRunner ? known : []);
    const ofCluster = listClusterMounts(trial, node, own).map(({ number }) => number);
    for (const { directory } of own.mounted.filter((entry) => isIt(entry) && !ofCluster.includes(entry.number)))
      refuse(
        [node],
        `${mount.device} is mounted on ${directory}`,
        `Stop its users, and run \`umount ${shellQuote(directory)}\``,
      );
    for (const entry of own.bootMounts.filter(isIt)) {
      if (entry.isAutomatic) refuse([node], `${originOf(entry)} would mount ${mount.device} at a boot`, cureOf(entry));
      else if (entry.unit)
        refuse([node], `the resource of ${entry.unit} mounts ${mount.device} too`, "Delete it first");
    }
  }

  const hasDevice = (other: ConfiguredMount) =>
    mapperName(other.device) === mapperName(mount.device) ||
    [...facts].some(
      ([node, own]) =>
        trial.runners.includes(node) &&
        namesDevice(other.device, getOwn(own.numbers, other.device), mount, blockDeviceOf(own, mount.device), known),
    );
  for (const { id, directory } of trial.configured.filter((other) => other.id !== mount.id && hasDevice(other)))
    refuse(
      mount.newOn,
      `the resource ${id} mounts ${mount.device} too, on ${directory}`,
      "Give a disk to one resource only",
    );
  for (const { id, activeOn } of mount.unordered.filter(hasDevice))
    refuse(
      activeOn,
      `${id} has mounted ${mount.device}, and might unmount it only after the new mount`,
      `First run \`crm --wait resource stop ${shellQuote(id)}\``,
    );
  return findings;
}

/** Returns the entries that a resource of the cluster has mounted on the node. */
export function listClusterMounts({ present }: DiskTrial, node: NodeName, facts: DiskFacts): MountEntry[] {
  const paths = present.flatMap(({ directory, activeOn }) =>
    activeOn.includes(node) ? (getOwn(facts.realPaths, directory) ?? directory) : [],
  );
  return facts.mounted.filter(({ directory }) => paths.includes(directory));
}

export function originOf({ unit }: BootMount): string {
  return unit ? `the unit ${unit}` : "/etc/fstab";
}

export function cureOf({ unit, directory }: BootMount): string {
  if (unit) return `Run \`systemctl disable ${shellQuote(unit)}\``;
  return `Remove the line for ${directory}, and run \`systemctl daemon-reload\``;
}

/**
 * Returns whether `name`, which has this `number` on a node, means the device of the mount. `device` is the node's own
 * view of that. Where the node cannot read it yet, the tags that `others` have read count.
 */
export function namesDevice(
  name: string,
  number: DeviceNumber | undefined,
  mount: NewMount,
  device: BlockDevice | undefined,
  others: readonly BlockDevice[],
): boolean {
  if (mapperName(name) === mapperName(mount.device)) return true;
  if (device && number !== undefined && [device.number, ...device.relatives].includes(number)) return true;
  const tag = parseTag(name);
  if (!tag) return false;
  if (deepEqual(tag, parseTag(mount.device))) return true;
  const readers = device?.content.kind === "file-system" ? [device] : others;
  return readers.some((each) => getOwn(tagsOf(each), tag.name)?.toLowerCase() === tag.value);
}

/** Returns the other name of a logical volume, so that the two match even while it is inactive. */
function mapperName(name: string): string {
  const [, group, volume] = /^\/dev\/(?!mapper\/)([^/]+)\/([^/]+)$/.exec(name) ?? [];
  return group && volume ? `/dev/mapper/${group.replaceAll("-", "--")}-${volume.replaceAll("-", "--")}` : name;
}

function parseTag(text: string): { readonly name: string; readonly value: string } | undefined {
  const [, name, value] = TAG_SPELLINGS.map((spelling) => spelling.exec(text)).find(Boolean) ?? [];
  if (name === undefined || value === undefined) return undefined;
  return { name: getOwn({ U: "UUID", L: "LABEL" }, name) ?? name.toUpperCase(), value: value.toLowerCase() };
}

/** A node that only votes may have a disk of its own under the same name. */
function isAnotherDisk(one: BlockDevice, other: BlockDevice): boolean {
  if (isOfOneKernel([one, other])) return false;
  const differ = (a: string | undefined, b: string | undefined) => Boolean(a && b && a !== b);
  return differ(one.serials.join(), other.serials.join()) || differ(tagsOf(one).UUID, tagsOf(other).UUID);
}
