/**
 * Shows candidate files at their real paths to a validator, and to no other process.
 *
 * A configuration names its certificates and includes by path, and the live files must not change before they have been
 * validated, because the server may restart at any time. The validator therefore runs in a private mount namespace.
 *
 * A candidate is bind-mounted over an existing file. A new file has no mount point, so its directory is replaced with a
 * mirror that holds the new file and a bind mount of every other entry. Unlike an overlay, this needs no kernel module
 * and works on every file system. A link or a deletion needs a mirror too, because a mount would follow the link.
 */
import { chmod, chown, lstat, mkdir, mkdtemp, readdir, readlink, rm, symlink, writeFile } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import type { AgentRun } from "../../agents/agent-process.js";
import { CANDIDATE_MOUNTS, type Mount } from "../../agents/candidate-mounts.js";
import { append, at } from "../../core/model/collections.js";
import { readLabel, writeLabel } from "../../linux/file-label.js";
import { Batch, mapInGroups } from "./batch.js";
import { Destinations } from "./destination.js";
import { createFile, type LocalFile } from "./install.js";

/** The paths have no links. To resolve them, mount(8) would need time that grows with the square of their number. */
const ENTER_SCRIPT = `
error=$(unshare --mount true 2>&1) || {
  echo "ocf-exit-reason:validation needs a mount namespace (CAP_SYS_ADMIN): $error" >&2
  exit 1
}
exec unshare --mount --propagation private sh -c 'mount --no-mtab --no-canonicalize --all --fstab "$0" && exec "$@"' "$0" "$@"
`;

/** Turns a run into one that sees the candidates. */
export type InView = (run: AgentRun) => AgentRun;

/** Keeps the candidates in a private subdirectory of `workDirectory` while `use` runs. Rejects if a path is unsafe. */
export async function withCandidates<T>(
  files: readonly LocalFile[],
  { workDirectory, reserved }: { readonly workDirectory: string; readonly reserved: readonly string[] },
  use: (inView: InView) => Promise<T>,
): Promise<T> {
  await mkdir(workDirectory, { recursive: true, mode: 0o700 });
  const directory = await mkdtemp(join(workDirectory, "view-"));
  try {
    const table = join(directory, "fstab");
    const list = join(directory, "mounts.json");
    const mounts = await prepareMounts(files, directory, reserved);
    await writeFile(table, mounts.map(formatMount).join(""));
    await writeFile(list, JSON.stringify(flattenMounts(mounts, directory)));
    return await use((run) => ({
      ...run,
      path: "/bin/sh",
      args: ["-c", ENTER_SCRIPT, table, run.path, ...run.args],
      environment: { ...run.environment, [CANDIDATE_MOUNTS]: list },
    }));
  } finally {
    // The mounts exist only in the validator's namespace, so this cannot reach a live file.
    await rm(directory, { recursive: true, force: true });
  }
}

async function prepareMounts(
  files: readonly LocalFile[],
  directory: string,
  reserved: readonly string[],
): Promise<Mount[]> {
  const destinations = new Destinations(reserved);
  const additions = new Map<string, LocalFile[]>();
  const found = await mapInGroups(files, ({ path }) => destinations.check(path));
  const replacing: LocalFile[] = [];
  for (const [index, file] of files.entries()) {
    const { existingDirectory, stats } = at(found, index);
    if (!stats && file.special?.kind === "deleted") continue;
    if (stats?.isFile() && !file.special) replacing.push(file);
    else {
      // A process does not see a mount on its own root.
      if (existingDirectory === "/") throw new Error(`cannot validate ${file.path}: create it or its directory first`);
      append(additions, existingDirectory, file);
    }
  }
  const mounts = await mapInGroups(replacing, async (file, index): Promise<Mount> => {
    const candidate = join(directory, `file-${index}`);
    await createFile(candidate, file);
    await copyLabel(file.path, candidate);
    return [candidate, file.path];
  });
  // A mirror takes over the mounts below its original, so the deepest comes first.
  const deepestFirst = [...additions].sort(([a], [b]) => b.length - a.length);
  for (const [index, [original, added]] of deepestFirst.entries())
    mounts.push(...(await prepareMirror(original, join(directory, `mirror-${index}`), added)));
  return mounts;
}

async function prepareMirror(original: string, mirror: string, added: readonly LocalFile[]): Promise<Mount[]> {
  const { uid, gid, mode } = await lstat(original);
  await mkdir(mirror);
  await copyLabel(original, mirror);
  // In a user namespace the owner may have no mapping.
  await chown(mirror, uid, gid).catch(() => undefined);
  await chmod(mirror, mode);
  const replaced = new Set(added.map(({ path }) => path));
  const mounts = await mapInGroups(
    await readdir(original, { withFileTypes: true }),
    async (entry): Promise<Mount[]> => {
      const source = join(original, entry.name);
      const target = join(mirror, entry.name);
      if (replaced.has(source)) return [];
      if (entry.isSymbolicLink()) {
        await symlink(await readlink(source), target);
        return [];
      }
      await (entry.isDirectory() ? mkdir(target) : writeFile(target, ""));
      return [[source, target]];
    },
  );
  // The mirror need not survive a power cut, so the batch is never synced.
  const batch = new Batch();
  const written = added.filter(({ special }) => special?.kind !== "deleted");
  await mapInGroups(written, async (file) => {
    const path = join(mirror, relative(original, file.path));
    await batch.createDirectories(mirror, dirname(path));
    await createFile(path, file);
    await copyLabel(file.path, path);
  });
  return [...mounts.flat(), [mirror, original]];
}

/**
 * Copies the SELinux label, if there is one and the file system accepts it. A validator that systemd starts may be
 * confined like its server, and cannot read what has the label of /run.
 */
async function copyLabel(from: string, to: string): Promise<void> {
  const label = await readLabel(from);
  if (label !== undefined) await writeLabel(to, label).catch(() => undefined);
}

/** Returns the same view with each mount at its final path, for systemd, which mounts a directory before its entries. */
function flattenMounts(mounts: readonly Mount[], directory: string): Mount[] {
  const sources = new Map<string, string>();
  for (const [source, target] of mounts) {
    const finalPath = target.startsWith(`${directory}/`) ? source : target;
    if (!sources.has(finalPath)) sources.set(finalPath, source);
  }
  return [...sources].map(([target, source]) => [source, target]);
}

/** Returns a bind mount as a line of fstab(5). */
function formatMount(mount: Mount): string {
  const toOctal = (character: string) => `\\${character.charCodeAt(0).toString(8).padStart(3, "0")}`;
  return `${mount.map((path) => path.replace(/[ \t\n\r\\]/g, toOctal)).join(" ")} none rbind 0 0\n`;
}
