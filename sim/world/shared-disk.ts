/** What the machines answer to `inspect-disks`. Each device is one disk that all of them share, unless a scenario says otherwise. */
import type { NodeName } from "../../src/core/model/names.js";
import type { DeviceFacts, DiskFacts, DiskQuery } from "../../src/core/storage/facts.js";

/** `cloned`: the machine has a disk of its own with the same UUID. `mounted`: by hand. `silent`: it never answers. */
export const DISK_CONDITIONS = ["sound", "missing", "cloned", "mounted", "silent"] as const;
export type DiskCondition = (typeof DISK_CONDITIONS)[number];

export function answerDiskQuery(node: NodeName, condition: DiskCondition, { mounts }: DiskQuery): DiskFacts {
  const numberOf = (index: number) => `8:${index}`;
  const describe = (index: number): DeviceFacts => {
    if (condition === "missing") return { kind: "missing" };
    return {
      kind: "block",
      number: numberOf(index),
      relatives: [],
      stableNames: [],
      serials: [`${condition === "cloned" ? node : "shared"}-${index}`],
      kernelIds: [node],
      content: { kind: "file-system", type: "ext4", tags: { UUID: `uuid-${index}` } },
    };
  };
  const byHand = mounts.map(({ device }, index) => ({ device, directory: "/mnt", number: numberOf(index) }));
  return {
    devices: Object.fromEntries(mounts.map(({ device }, index) => [device, describe(index)])),
    directories: Object.fromEntries(mounts.map(({ directory }) => [directory, { kind: "empty" }])),
    realPaths: {},
    numbers: {},
    mounted: condition === "mounted" ? byHand : [],
    bootMounts: [],
    accounts: { usedUsers: [], usedGroups: [], users: {}, groups: {} },
    missingPackages: [],
  };
}
