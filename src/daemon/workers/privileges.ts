/** Drops a worker's privileges, so that hostile input can harm neither the daemon nor the machine's services. */
import { statSync, writeFileSync } from "node:fs";
import { totalmem } from "node:os";
import { unlessThrown } from "../../core/model/invariant.js";
import { dropSupplementaryGroups, setegid, seteuid, setgid, setuid } from "../../linux/credentials.js";
import { dieWithParent } from "../../linux/process.js";
import { peerCredentials } from "../../linux/socket.js";
import type { WorkerLogger } from "../log.js";
import { CLUSTER_USER, type UserIds, userIds } from "../system/accounts.js";

const MEMORY_MIB = Math.min(totalmem(), process.constrainedMemory() || totalmem()) / 2 ** 20;
/** Low enough that a worker hits this limit before the kernel has to kill a process. */
export const MAX_HEAP_MIB = Math.min(2048, Math.floor(MEMORY_MIB / 2));

/**
 * Makes the kernel kill this worker when the daemon exits, because it could interfere with the next daemon. The call
 * must be repeated after each change of user.
 */
export function dieWithDaemon(): void {
  // The daemon has created the channel, which therefore names it even if it has already died.
  const channel = process.channel as { readonly fd: number } | null | undefined;
  if (channel) dieWithParent(peerCredentials(channel.fd).pid);
  else process.exit();
}

/**
 * Resets this worker's OOM score adjustment. The unit file shields the daemon from the OOM killer. A worker can be
 * restarted, so it goes before any service.
 */
export function dropOomProtection(): void {
  // Only lowering the value can be refused, so there was no protection.
  unlessThrown(() => writeFileSync("/proc/self/oom_score_adj", "0"));
}

/**
 * Returns the account for `dropRoot`. The result is undefined if this process is not root, or if the account does not
 * exist, is not mapped in this user namespace, or cannot reach `directory`.
 */
export async function unprivilegedAccount(directory: string, logger: WorkerLogger): Promise<UserIds | undefined> {
  if (process.getuid?.() !== 0) return undefined;
  try {
    const account = await userIds(CLUSTER_USER);
    if (account) checkAccess(account, directory);
    return account;
  } catch (error) {
    logger.warn(
      `a worker keeps running as root, because it cannot run as ${CLUSTER_USER}: ${(error as Error).message}`,
    );
    return undefined;
  }
}

function checkAccess({ uid, gid }: UserIds, directory: string): void {
  try {
    dropSupplementaryGroups();
    setegid(gid);
    seteuid(uid);
    statSync(`${directory}/.`);
  } finally {
    seteuid(0);
    setegid(0);
    dieWithDaemon();
  }
}

/** Switches this process to the account irreversibly. Does nothing without an account. */
export function dropRoot(account: UserIds | undefined): void {
  if (!account) return;
  setgid(account.gid);
  setuid(account.uid);
  dieWithDaemon();
}
