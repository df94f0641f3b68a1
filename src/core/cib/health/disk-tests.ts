/**
 * The readiness tests of mounts and of DRBD. Their agents' `validate-all` does not look at the disk, so the host does.
 * See docs/internals/service-health.md#disks.
 */

import type { ResourceId } from "../../model/names.js";
import type { Values } from "../configuration.js";
import type { OperationSpec } from "../operations/operation-spec.js";
import { privateAttributeName } from "../private-attributes.js";
import { isDrbdAgent, isMountAgent } from "../setups/storage.js";

/** The subject of a test, and the facts of the cluster that the host needs for it. */
export type DiskTest = MountTest | DrbdTest;

export interface MountTest extends MountedDevice {
  readonly kind: "mount";
  /** The configured type of the file system, or empty. */
  readonly type: string;
  /** The UUID that the file system must have, if that is known. */
  readonly expected: string | undefined;
  /** The value of this node's `filesystemAttribute`. */
  readonly published: string | undefined;
}

export interface DrbdTest {
  readonly kind: "drbd";
  readonly name: string;
  /** The highest role that the cluster has given the resource on another node. */
  readonly peer: "promoted" | "running" | "stopped";
}

export interface MountedDevice {
  readonly path: string;
  /** `path` is udev's link for a UUID or a label. mount(8) also finds such a file system without the link. */
  readonly isTag: boolean;
}

/** The types for which the agent's `device` is no block device. */
const WITHOUT_DEVICE =
  /^(nfs4?|aznfs|efs|smbfs|smb3|cifs|none|glusterfs|ceph|tmpfs|ramfs|overlay(fs)?|rozofs|zfs|cvfs|lustre|fuse(\..*)?)$/;
const TAG = /^(?:(-U|--uuid)|-L|--label)[\s=]*([\w.-]+)$/;

/** Returns the block device that a resource mounts, or undefined if it mounts none, or is no mount. */
export function mountedDevice({ agent, params }: OperationSpec): MountedDevice | undefined {
  const { device = "", fstype = "", options = "" } = params;
  if (!isMountAgent(agent) || WITHOUT_DEVICE.test(fstype) || /(^|,)(r?bind|loop)(,|=|$)/.test(options))
    return undefined;
  const [, isUuid, tag] = TAG.exec(device) ?? [];
  if (tag) return { path: `/dev/disk/by-${isUuid ? "uuid" : "label"}/${tag}`, isTag: true };
  return /^\/[^/]/.test(device) ? { path: device, isTag: false } : undefined;
}

export function hasDiskTest(spec: OperationSpec | undefined): boolean {
  return spec !== undefined && (mountedDevice(spec) !== undefined || drbdResourceOf(spec) !== undefined);
}

export function drbdResourceOf({ agent, params }: OperationSpec): string | undefined {
  const name = params.drbd_resource ?? "";
  return isDrbdAgent(agent) && /^\w[\w.+-]*$/.test(name) ? name : undefined;
}

/** Returns the name of the attribute in which each node publishes the UUID of the file system that it sees. */
export function filesystemAttribute(resource: ResourceId): string {
  return privateAttributeName(`filesystem-${resource}`);
}

/** Returns whether the resource is an instance of a clone that can be promoted, given the parameters of an operation. */
export function isPromotable(params: Values): boolean {
  return params.CRM_meta_promoted_max !== undefined;
}
