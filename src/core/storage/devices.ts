/** Judges the device of a new mount: its name, its content, and whether all nodes see the same one. */

import { at } from "../model/collections.js";
import { deepEqual } from "../model/deep-equal.js";
import type { NodeName } from "../model/names.js";
import { getOwn } from "../model/records.js";
import { shellQuote } from "../model/shell.js";
import type { DiskTrial, NewMount } from "./disk-trials.js";
import type { BlockDevice, DiskFacts } from "./facts.js";
import type { DiskFinding } from "./findings.js";

/** The kernel gives out these names in the order in which it finds the devices. */
const UNSTABLE_NAME =
  /^\/dev\/((s|h|v|xv)d[a-z]+\d*|(nvme\d+n|mmcblk|loop|nbd|rbd|pmem|zd|dm-)\d+(p\d+)?|md1\d\d(p\d+)?|(block|disk\/by-diskseq)\/.*)$/;

/** The device to mount instead of one with this signature. */
const UPPER_DEVICES: Readonly<Record<string, string>> = {
  crypto_LUKS: "the opened device in /dev/mapper, and the resource that opens it with the option needs",
  LVM2_member: "a logical volume, and the resource that activates it with the option needs",
  linux_raid_member: "the array, and the resource that assembles it with the option needs",
  drbd: "the DRBD device, and its resource with the option drbd",
};

export function blockDeviceOf({ devices }: DiskFacts, name: string): BlockDevice | undefined {
  const device = getOwn(devices, name);
  return device?.kind === "block" ? device : undefined;
}

export function tagsOf(device: BlockDevice | undefined): Readonly<Record<string, string>> {
  return device?.content.kind === "file-system" ? device.content.tags : {};
}

export function isOfOneKernel(devices: readonly BlockDevice[]): boolean {
  return at(devices, 0).kernelIds.some((id) => devices.every(({ kernelIds }) => kernelIds.includes(id)));
}

export function judgeDevice(trial: DiskTrial, mount: NewMount, facts: ReadonlyMap<NodeName, DiskFacts>): DiskFinding[] {
  const findings: DiskFinding[] = [];
  const sound = new Map<NodeName, BlockDevice>();
  const layers = [...trial.needs, ...(trial.drbd ? [`DRBD resource ${trial.drbd.resource}`] : [])].join(" and ");
  const isFormatted = [...facts.values()].some(
    (own) => blockDeviceOf(own, mount.device)?.content.kind === "file-system",
  );
  for (const [node, own] of facts) {
    if (!trial.runners.includes(node)) continue;
    const device = blockDeviceOf(own, mount.device);
    const isNew = mount.newOn.includes(node);
    if (isNew && UNSTABLE_NAME.test(mount.device)) findings.push(describeUnstableName(node, mount, device));
    // Only a primary can be read, also one that the administrator has promoted.
    const isPrimary = trial.drbd !== undefined && device !== undefined && device.content.kind !== "unreadable";
    if (!trial.layerRunsOn.includes(node) && !isPrimary) {
      const problem = `${mount.device} was not tested, because it needs ${layers} to be active there`;
      findings.push({ kind: "deferred", nodes: [node], problem });
      continue;
    }
    const fault = findFault(mount, device, isFormatted);
    if (fault) findings.push({ ...fault, nodes: [node] });
    else if (device) sound.set(node, device);
  }
  if (trial.nodes.length === 1) {
    const problem = `${mount.device} was compared with no other node, and a node that joins later is not tested`;
    findings.push({ kind: "deferred", nodes: trial.nodes, problem });
  }
  // The disks beneath DRBD differ by design.
  return sound.size > 1 && !trial.drbd ? [...findings, compareNodes(mount, sound)] : findings;
}

function describeUnstableName(node: NodeName, mount: NewMount, device: BlockDevice | undefined): DiskFinding {
  const { UUID } = tagsOf(device);
  const stable = device?.stableNames[0] ?? (UUID ? `/dev/disk/by-uuid/${UUID}` : "its link in /dev/disk/by-id");
  return {
    kind: "unstable-name",
    nodes: [node],
    problem: `${mount.device} may be another disk after a boot`,
    remedy: `Name ${stable} instead`,
  };
}

/** `isFormatted`: some node sees a file system under this name. */
function findFault(
  mount: NewMount,
  device: BlockDevice | undefined,
  isFormatted: boolean,
): Omit<DiskFinding, "nodes"> | undefined {
  const name = mount.device;
  if (!device)
    return {
      kind: "missing-device",
      problem: `the block device ${name} does not exist`,
      remedy:
        "Correct the name, attach the disk, or leave the node out with the option nodes. If a resource creates it, use the option needs",
    };
  const refuse = (problem: string, remedy: string) => ({ kind: "no-file-system", problem, remedy }) as const;
  const { content, claimedBy } = device;
  switch (content.kind) {
    case "unreadable":
      return { kind: "not-inspected", problem: `${name} cannot be read: ${content.reason}` };
    case "empty":
      if (isFormatted)
        return refuse(`${name} has no file system, unlike on another node`, "Attach the same disk to all nodes");
      return refuse(
        `${name} has no file system`,
        `Quorate never formats a disk. If it is the right one, run \`mkfs.ext4 ${shellQuote(name)}\` on one node`,
      );
    case "partitions":
      return refuse(
        `${name} has partitions instead of a file system`,
        "Name the partition: its link ends in -part1 or the like",
      );
    case "other":
      return refuse(
        `${name} holds ${content.type} instead of a file system`,
        `Name ${getOwn(UPPER_DEVICES, content.type) ?? "the device that has the file system"}`,
      );
    case "file-system": {
      if (claimedBy)
        return refuse(`${name} cannot be mounted, because it is a part of ${claimedBy}`, "Name that device");
      // The driver of ext4 also mounts its predecessors.
      const fits =
        [undefined, "auto", content.type].includes(mount.type) ||
        (mount.type === "ext4" && /^ext[23]$/.test(content.type));
      return fits
        ? undefined
        : refuse(`${name} has ${content.type}, not ${mount.type}`, "Correct the type, or leave it out");
    }
  }
}

/** A cloned machine has the same UUID on its own disk, so the UUID can only prove a difference. */
function compareNodes({ device: name }: NewMount, byNode: ReadonlyMap<NodeName, BlockDevice>): DiskFinding {
  const nodes = [...byNode.keys()];
  const devices = [...byNode.values()];
  const differ = (values: readonly unknown[]) => values.some((each) => !deepEqual(each, values[0]));
  const serials = devices.map((device) => device.serials).filter((each) => each.length > 0);
  if (differ(serials) || differ(devices.map((device) => tagsOf(device).UUID))) {
    const seen = [...byNode].map(
      ([node, device]) =>
        `${node} sees ${device.serials.join(" and ") || "a disk"} with UUID ${tagsOf(device).UUID ?? "none"}`,
    );
    return {
      kind: "different-disks",
      nodes,
      problem: `${name} is not the same disk: ${seen.join(", ")}`,
      remedy: "Attach one shared disk to all nodes, or replicate their disks with DRBD",
    };
  }
  const proof = serials.length === devices.length ? at(serials, 0).join(" and ") : undefined;
  if (proof !== undefined || isOfOneKernel(devices))
    return { kind: "same-disk", nodes, problem: `${name} is the same disk (${proof ?? "one device of one kernel"})` };
  return {
    kind: "unverified-disk",
    nodes,
    problem: `it is not verified that ${name} is the same disk, because it has no WWN or serial number of its own`,
    remedy:
      "A cloned machine has the same UUID on its own disk. Give the disk a serial number, or make sure that it is shared",
  };
}
