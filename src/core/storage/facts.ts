/** The question of the host task `inspect-disks`, and one node's answer. Both travel as JSON. */

import type { AgentName } from "../cib/configuration.js";
import type { DrbdFacts } from "./drbd-facts.js";

export interface MountPoint {
  readonly device: string;
  readonly directory: string;
}

export interface DiskQuery {
  /** The new mounts of one set-up. */
  readonly mounts: readonly MountPoint[];
  /** The other mounts of the configuration, before and after the change. The node only resolves their names. */
  readonly others: readonly MountPoint[];
  /** The mount units that are resources of the configuration. */
  readonly mountUnits: readonly string[];
  /** The agent of the mounts. */
  readonly agent?: AgentName | undefined;
  /** The set-up's systemd unit. */
  readonly unit?: string | undefined;
  /** The set-up's DRBD resource. */
  readonly drbd?: string | undefined;
}

/** `MAJOR:MINOR`. It has a meaning only on its own node. */
export type DeviceNumber = string;

export interface DiskFacts {
  /** By the device of each new mount. */
  readonly devices: Readonly<Record<string, DeviceFacts>>;
  /** By the directory of each new mount. */
  readonly directories: Readonly<Record<string, DirectoryFacts>>;
  /** Each directory of the query, without symbolic links. */
  readonly realPaths: Readonly<Record<string, string>>;
  /** The devices of `others` that exist. */
  readonly numbers: Readonly<Record<string, DeviceNumber>>;
  /** The mounted block devices, and all that is mounted on or below a directory of the query. */
  readonly mounted: readonly MountEntry[];
  readonly bootMounts: readonly BootMount[];
  readonly accounts: AccountFacts;
  /** The Debian packages that the agent needs, and the node lacks. */
  readonly missingPackages: readonly string[];
  readonly drbd?: DrbdFacts | undefined;
}

export type DeviceFacts =
  | BlockDevice
  /** The path does not exist, or is no block device. */
  | { readonly kind: "missing" };

export interface BlockDevice {
  readonly kind: "block";
  readonly number: DeviceNumber;
  /** The devices that share its blocks: those that it is built from, and those that are built from it. */
  readonly relatives: readonly DeviceNumber[];
  /** The path of a device that has claimed it, such as a multipath device. */
  readonly claimedBy?: string | undefined;
  /** Its links in /dev/disk/by-id. */
  readonly stableNames: readonly string[];
  /** The WWN or serial number of each disk beneath it, sorted. Empty unless all of them have one. */
  readonly serials: readonly string[];
  /** Two nodes have a value in common only if they share a kernel, as containers do, and this is one device of it. */
  readonly kernelIds: readonly string[];
  readonly content: DeviceContent;
}

export type DeviceContent =
  /** `tags` has those of `UUID`, `LABEL`, `PARTUUID` and `PARTLABEL` that exist. */
  | { readonly kind: "file-system"; readonly type: string; readonly tags: Readonly<Record<string, string>> }
  /** `type` is blkid's name of the signature, such as `crypto_LUKS`. */
  | { readonly kind: "other"; readonly type: string }
  | { readonly kind: "partitions" }
  | { readonly kind: "empty" }
  /** As a DRBD secondary is, or a disk whose paths are down. */
  | { readonly kind: "unreadable"; readonly reason: string };

export type DirectoryFacts =
  /** Also if it is missing, or has only directories. The directories of the other new mounts do not count. */
  | { readonly kind: "empty" }
  | { readonly kind: "files"; readonly example: string }
  /** A file, or a symbolic link to nothing. */
  | { readonly kind: "no-directory" }
  | { readonly kind: "unreadable"; readonly reason: string };

export interface MountEntry extends MountPoint {
  /** Absent if `device` is no path of a block device of the node. */
  readonly number?: DeviceNumber | undefined;
}

/** A line of /etc/fstab, or a mount unit that is enabled or in `mountUnits`. `device` is spelled as it is there. */
export interface BootMount extends MountEntry {
  /** Absent for a line of /etc/fstab. */
  readonly unit?: string | undefined;
  /** False with `noauto`, and for a unit that is not enabled. */
  readonly isAutomatic: boolean;
}

export interface AccountFacts {
  /** The users and groups that the unit names, or that own its directories here. */
  readonly usedUsers: readonly string[];
  readonly usedGroups: readonly string[];
  /** The ids of those and of all local accounts, because another node may find other names in use. */
  readonly users: Readonly<Record<string, { readonly uid: number; readonly gid: number }>>;
  readonly groups: Readonly<Record<string, number>>;
}

/** Returns whether `path` is `directory`, or lies below it. */
export function isWithin(path: string, directory: string): boolean {
  return path === directory || path.startsWith(`${directory}/`);
}
