/** Compares who can read a managed file on this node with who is meant to. */
import type { Stats } from "node:fs";
import { lstat } from "node:fs/promises";
import { dirname } from "node:path";
import { readAccess, readDirectories } from "../../agents/file-access.js";
import {
  type Access,
  canRead,
  GROUP_READS,
  modeWithoutAcl,
  narrowAccess,
  OTHERS_READ,
  type ShieldedFile,
} from "../../core/cib/files/access.js";
import type { ManagedFile } from "../../core/cib/files/managed-files.js";
import { shellQuote } from "../../core/model/shell.js";
import type { ProxyInputs } from "../../core/protocol/file-tasks.js";
import { readAcl } from "../../linux/file-acl.js";
import { groupName } from "../system/accounts.js";
import type { LocalFile } from "./install.js";

/** Returns the mode and the ACL of a regular file. The mode is safe without the ACL. */
export async function readModeAndAcl(path: string, stats: Stats): Promise<Pick<LocalFile, "mode" | "acl">> {
  const acl = await readAcl(path);
  if (acl === undefined) return { mode: stats.mode & 0o7777 };
  return { mode: modeWithoutAcl(await readAccess(path, stats)), acl };
}

/** Returns whether the file has an ACL through which somebody can read it whom its mode does not admit. */
export async function hasWiderAcl(path: string, stats: Stats): Promise<boolean> {
  if ((stats.mode & (GROUP_READS | OTHERS_READ)) !== GROUP_READS) return false;
  return (await readAccess(path, stats)).entries.some(({ bits }) => bits & OTHERS_READ);
}

/** Returns the files whose directories keep out users whom their mode admits. It skips one that it cannot examine. */
export async function listShielded(files: readonly ManagedFile[]): Promise<ShieldedFile[]> {
  const shielded: ShieldedFile[] = [];
  const shared = files.filter(({ special, mode }) => !special && mode & (GROUP_READS | OTHERS_READ));
  for (const [directory, inside] of Map.groupBy(shared, ({ path }) => dirname(path))) {
    const directories = await readDirectories(directory).catch((): Access[] => []);
    for (const { path, mode } of inside) {
      const stats = await lstat(path).catch(() => undefined);
      const narrowed = stats ? narrowAccess({ gid: stats.gid, mode }, [{ directories }]).mode : mode;
      if (narrowed !== mode) shielded.push({ path, mode: narrowed });
    }
  }
  return shielded;
}

/**
 * Rejects if the workers of a proxy could no longer read a file that they open for each request. Neither the proxy's own
 * test nor a request without a password would show that.
 */
export async function refuseLostAccess(
  candidates: readonly LocalFile[],
  resource: string,
  listInputs: () => Promise<ProxyInputs>,
): Promise<void> {
  const restricted = candidates.filter(({ special, mode }) => !special && !(mode & OTHERS_READ));
  if (restricted.length === 0) return;
  const { files = [], workers } = (await listInputs().catch(() => undefined)) ?? {};
  for (const { path, uid, gid, mode } of restricted) {
    const isNeeded = files.some(({ realPath, perRequest }) => realPath === path && perRequest === "readable");
    if (!workers || !isNeeded || canRead(workers, { directories: [], file: { uid, gid, mode, entries: [] } })) continue;
    const group = (await groupName(workers.gids[0] ?? 0)) ?? "GROUP";
    throw new Error(
      `the workers of ${resource} could no longer read ${path}; to admit their group, run: crm file add ${shellQuote(path)} --owner root:${shellQuote(group)} --mode 640`,
    );
  }
}
