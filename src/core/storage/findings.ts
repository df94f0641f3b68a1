/** The results of the tests of new mounts. See docs/internals/changes.md. */

import type { NodeName } from "../model/names.js";

/**
 * - `fatal`: the change is refused, even with `--force`.
 * - `refused`: the change is refused. The finding can be wrong, so `--force` overrides it.
 * - `untested`: a warning that a test has to wait, because the device does not run yet.
 * - `passed`: a note on what was verified.
 */
export type FindingLevel = "fatal" | "refused" | "untested" | "passed";

/** Every local user may read `summary`, in the status of a cluster that has not loaded quorate.yaml. */
export const DISK_FINDINGS = {
  "no-fencing": { level: "fatal", summary: "its disk has no fencing" },
  "mounted-twice": { level: "fatal", summary: "its disk is mounted already, or something else would mount it" },
  "directory-in-use": { level: "fatal", summary: "something else is mounted on or below its directory" },
  "directory-claimed": { level: "refused", summary: "something else would be mounted on or below its directory" },
  "no-directory": { level: "refused", summary: "its mount point is not a directory" },
  "hidden-files": { level: "refused", summary: "its mount would hide files" },
  "missing-device": { level: "refused", summary: "its device is missing" },
  "no-file-system": { level: "refused", summary: "its device has no file system that can be mounted" },
  "different-disks": { level: "refused", summary: "the nodes see different disks" },
  "unverified-disk": { level: "refused", summary: "it is not verified that the nodes see the same disk" },
  "unstable-name": { level: "refused", summary: "the name of its device can change at a boot" },
  "different-ids": { level: "refused", summary: "its account has different ids on the nodes" },
  "missing-package": { level: "refused", summary: "a package is missing" },
  "not-inspected": { level: "refused", summary: "its disk cannot be tested" },
  "drbd-missing": { level: "fatal", summary: "its DRBD resource is missing on a node" },
  "drbd-nodes": { level: "fatal", summary: "more than two nodes may run its DRBD resource" },
  "drbd-bypassed": { level: "fatal", summary: "it mounts the disk beneath DRBD" },
  "drbd-unsafe": { level: "fatal", summary: "its DRBD resource lacks fencing, or allows two primaries" },
  "drbd-setting": { level: "refused", summary: "its DRBD resource lacks protocol C or the cluster's handlers" },
  "drbd-at-boot": { level: "refused", summary: "a unit starts DRBD at a boot" },
  "drbd-stale": { level: "refused", summary: "its DRBD resource is not connected and up to date" },
  deferred: { level: "untested", summary: "its device cannot be tested yet" },
  "same-disk": { level: "passed", summary: "the nodes see the same disk" },
} as const satisfies Record<string, { readonly level: FindingLevel; readonly summary: string }>;

export interface DiskFinding {
  readonly kind: keyof typeof DISK_FINDINGS;
  readonly nodes: readonly NodeName[];
  /** A clause that completes "on NODES, ...". */
  readonly problem: string;
  /** Sentences, without the last full stop. */
  readonly remedy?: string;
}

export function levelOf({ kind }: DiskFinding): FindingLevel {
  return DISK_FINDINGS[kind].level;
}

export function isRefusal(finding: DiskFinding): boolean {
  return levelOf(finding) === "fatal" || levelOf(finding) === "refused";
}

export function describeDiskFinding({ nodes, problem, remedy }: DiskFinding): string {
  return `on ${nodes.join(", ")}, ${problem}${remedy ? `. ${remedy}` : ""}`;
}
