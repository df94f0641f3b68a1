/**
 * Judges the directory of a new mount. The agent takes any mount there for its own. Its stop unmounts that and all below
 * it, and kills their users.
 */

import type { NodeName } from "../model/names.js";
import { getOwn } from "../model/records.js";
import { shellLine, shellQuote } from "../model/shell.js";
import { blockDeviceOf } from "./devices.js";
import type { DiskTrial, NewMount } from "./disk-trials.js";
import { type DiskFacts, isWithin, type MountEntry } from "./facts.js";
import type { DiskFinding } from "./findings.js";
import { cureOf, listClusterMounts, namesDevice, originOf } from "./second-mounts.js";

type NodeFinding = Omit<DiskFinding, "nodes">;

export function judgeDirectory(
  trial: DiskTrial,
  mount: NewMount,
  facts: ReadonlyMap<NodeName, DiskFacts>,
): DiskFinding[] {
  return [...facts]
    .filter(([node]) => mount.newOn.includes(node))
    .flatMap(([node, own]) =>
      [...findOtherMounts(trial, mount, node, own), ...judgeContent(trial, mount, node, own)].map((finding) => ({
        ...finding,
        nodes: [node],
      })),
    );
}

function realPathOf({ realPaths }: DiskFacts, directory: string): string {
  return getOwn(realPaths, directory) ?? directory;
}

function findOtherMounts(trial: DiskTrial, mount: NewMount, node: NodeName, facts: DiskFacts): NodeFinding[] {
  const path = realPathOf(facts, mount.directory);
  const isInside = (directory: string) => isWithin(directory, path) || isWithin(directory, mount.directory);
  // A mount of one of the new devices is a second mount, and is reported as that.
  const isForeign = ({ device, number, directory }: MountEntry) =>
    isInside(directory) &&
    !trial.mounts.some((each) => namesDevice(device, number, each, blockDeviceOf(facts, each.device), []));
  const ofCluster = listClusterMounts(trial, node, facts);
  const mounted = facts.mounted.filter((entry) => isForeign(entry) && !ofCluster.includes(entry));
  const listed = facts.bootMounts.filter((entry) => isForeign(entry) && (entry.isAutomatic || entry.unit));
  const resources = trial.configured.filter(({ id, isOwn, directory }) => {
    const other = realPathOf(facts, directory);
    return id !== mount.id && (isOwn ? other === path : isWithin(other, path) || isWithin(path, other));
  });
  const isMountedInside = (directory: string) =>
    ofCluster.some((entry) => entry.directory === realPathOf(facts, directory) && isInside(entry.directory));
  const danger = `and a stop of the mount on ${mount.directory} would unmount it`;
  return [
    ...mounted.map(
      ({ device, directory }): NodeFinding => ({
        kind: "directory-in-use",
        problem: `${device} is mounted on ${directory}, ${danger}`,
        remedy: `Choose another directory, or run \`umount ${shellQuote(directory)}\``,
      }),
    ),
    ...listed.map(
      (entry): NodeFinding => ({
        kind: entry.isAutomatic ? "directory-in-use" : "directory-claimed",
        problem: `${originOf(entry)} mounts ${entry.device} on ${entry.directory}, ${danger}`,
        remedy: entry.isAutomatic ? cureOf(entry) : "Choose another directory",
      }),
    ),
    ...resources.map(
      ({ id, directory }): NodeFinding => ({
        kind: isMountedInside(directory) ? "directory-in-use" : "directory-claimed",
        problem: `the resource ${id} mounts ${directory}, so it and the mount on ${mount.directory} could unmount each other`,
        remedy: "Choose another directory. If that resource has to be mounted first, name it with the option needs",
      }),
    ),
  ];
}

function judgeContent(trial: DiskTrial, mount: NewMount, node: NodeName, facts: DiskFacts): NodeFinding[] {
  const { directory } = mount;
  const content = getOwn(facts.directories, directory);
  const path = realPathOf(facts, directory);
  if (!content || content.kind === "empty" || mount.coveredOn.includes(node)) return [];
  if (content.kind === "unreadable")
    return [{ kind: "not-inspected", problem: `${directory} cannot be read: ${content.reason}` }];
  if (content.kind === "no-directory")
    return [
      {
        kind: "no-directory",
        problem: `${directory} is a file, or a link to nothing`,
        remedy: "Name a directory, or a path that does not exist yet",
      },
    ];
  // The files are those of a mount that has its own finding. Advice to move them would be wrong.
  const paths = trial.mounts.flatMap((each) => (each.newOn.includes(node) ? realPathOf(facts, each.directory) : []));
  const top = paths.filter((each) => isWithin(path, each)).sort()[0] ?? path;
  if (facts.mounted.some((entry) => isWithin(entry.directory, top) && isWithin(path, entry.directory))) return [];
  const device = blockDeviceOf(facts, mount.device);
  const isInUse = trial.present.some(
    (each) =>
      each.activeOn.length > 0 && namesDevice(each.device, getOwn(facts.numbers, each.device), mount, device, []),
  );
  return [
    {
      kind: "hidden-files",
      problem: `the mount would hide the files in ${directory}`,
      remedy: describeMove(trial, mount, path, top, isInUse),
    },
  ];
}

/** `top` is the outermost new mount above `path`, or `path` itself. The old files must leave that too. */
function describeMove(trial: DiskTrial, mount: NewMount, path: string, top: string, isInUse: boolean): string {
  const { unit, runningUnit, drbd, needs } = trial;
  const quote = (lines: readonly string[]) => `\`${lines.join(" && ")}\``;
  const aside = `${top}${path.slice(top.length).replaceAll("/", "-")}.local`;
  // The agent creates a missing directory, but not the target of a link.
  const move = quote([
    shellLine(["mv", "-T", path, aside]),
    ...(path === mount.directory ? [] : [shellLine(["mkdir", path])]),
  ]);
  // A copy would mount the disk a second time.
  if (isInUse) return `Stop the programs that use those files, and move them aside on each of those nodes: ${move}`;

  const copy = quote([
    ...(drbd ? [shellLine(["drbdadm", "primary", drbd.resource])] : []),
    shellLine(["mount", mount.device, "/mnt"]),
    // The disk may have the real data already, and this node only the files that its package has created.
    "! find /mnt -type f | grep -m 1 .",
    shellLine(["cp", "-a", `${path}/.`, "/mnt/"]),
    "umount /mnt",
    ...(drbd ? [shellLine(["drbdadm", "secondary", drbd.resource])] : []),
  ]);
  const stop = runningUnit
    ? `Run \`crm --wait resource stop ${shellQuote(runningUnit)}\`, and start it again after this change`
    : unit && `Run \`systemctl stop ${shellQuote(unit)}\` there`;
  const source = needs.length > 0 ? "one node on which the device is active" : "one node";
  return [
    ...(stop ? [stop] : []),
    `If the disk does not have the data yet, and no node has mounted it, copy the files on ${source}: ${copy}`,
    "If that prints the name of a file, the disk is not empty, and nothing was copied",
    `Then move the files aside on each of those nodes: ${move}`,
  ].join(". ");
}
