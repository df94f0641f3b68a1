/** Finds full file systems. A program that has no room for its log cannot report that itself. */
import type { Excerpt } from "../../core/protocol/diagnosis.js";
import { readOutput } from "./quoting.js";

/** Images such as squashfs are always full, and a user's or a server's file system may not answer. */
const TYPES = ["ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "tmpfs", "overlay"];

export async function fullFileSystemsExcerpt(): Promise<Excerpt> {
  const options = ["--output=pcent,ipcent,target", ...TYPES.map((type) => `--type=${type}`)];
  const output = await readOutput("df", options).catch(() => "");
  return { source: "the full file systems", lines: describeFullFileSystems(output), command: "df -h; df -i" };
}

/**
 * Returns a message for each file system without space or inodes in the output of `df --output=pcent,ipcent,target`.
 */
export function describeFullFileSystems(output: string): string[] {
  return [...output.matchAll(/^ *(\S+) +(\S+) (\/.*)$/gm)].flatMap(([, space, inodes, path]) => {
    if (space === "100%") return `${path} uses 100% of its space`;
    return inodes === "100%" ? `${path} uses 100% of its inodes` : [];
  });
}
