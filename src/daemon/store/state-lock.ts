/**
 * Allows one daemon per state directory. Two daemons would overwrite each other's epochs and revisions.
 *
 * Node.js has no flock(2), so the lock is a file with the holder's pid, process start time and boot id. A lock is stale
 * if that process has exited, its pid was reused, or the machine has rebooted. No manual cleanup is needed after a
 * crash. On a full disk the lock is a symbolic link instead, whose short target needs no data block.
 */
import { randomUUID } from "node:crypto";
import { link, readFile, readlink, rename, rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import * as z from "zod/mini";
import { unlessThrown } from "../../core/model/invariant.js";
import { processStartTime } from "../../linux/process-start-time.js";
import { StateDirectoryError } from "./state-owner.js";

const LOCK_FILE = "lock";
const MAX_ATTEMPTS = 5;

const holderSchema = z.object({ pid: z.int(), startTime: z.string(), bootId: z.string() });

type Holder = z.infer<typeof holderSchema>;

export class StateDirectoryInUse extends Error {
  constructor(directory: string, pid: number) {
    super(`${directory} is in use by process ${pid}: another quorated is running on this node; stop it first`);
    this.name = "StateDirectoryInUse";
  }
}

export interface StateLock {
  /** An earlier worker of the same daemon acquired the lock. */
  readonly inherited?: true;
  readonly release: () => Promise<void>;
}

/** Throws StateDirectoryInUse, StateDirectoryError or the file system's error. */
export async function lockStateDirectory(directory: string, holderPid = process.pid): Promise<StateLock> {
  const path = join(directory, LOCK_FILE);
  const content = JSON.stringify(await describeProcess(holderPid));
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    if (await create(path, content)) return { release: () => release(path, content) };
    const holder = await readLock(path);
    if (holder === undefined) continue;
    if (holder === content && holderPid !== process.pid)
      return { inherited: true, release: () => release(path, content) };
    const pid = await livePid(holder);
    if (pid !== undefined) throw new StateDirectoryInUse(directory, pid);
    await removeStaleLock(path, holder);
  }
  throw new Error(`${path} keeps changing: check that only one quorated is being started`);
}

/** Returns the pid of the running daemon that holds the lock, if any. */
export async function findLockHolder(directory: string): Promise<number | undefined> {
  const holder = await readLock(join(directory, LOCK_FILE));
  return holder === undefined ? undefined : livePid(holder);
}

/** Returns undefined if the lock file does not exist. */
async function readLock(path: string): Promise<string | undefined> {
  try {
    return await readlink(path).then(fromLinkTarget, () => readFile(path, "utf8"));
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") return undefined;
    const hint = code === "EACCES" ? "run the command as root" : "check that no quorated is running, then remove it";
    throw new StateDirectoryError(`cannot read ${path} (${message}): ${hint}`);
  }
}

/** Writes a temporary file and links it into place, so that a partly written lock is never visible. */
async function create(path: string, content: string): Promise<boolean> {
  const temporary = `${path}.${randomUUID()}`;
  try {
    await writeFile(temporary, content, { mode: 0o600, flag: "wx" }).then(
      () => link(temporary, path),
      (error: NodeJS.ErrnoException) =>
        error.code === "ENOSPC" ? symlink(toLinkTarget(content), path) : Promise.reject(error),
    );
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    return false;
  } finally {
    await rm(temporary, { force: true });
  }
}

/**
 * Returns the lock's content in a short form, as the target of a symbolic link. ext4 stores targets of less than 60
 * bytes in the inode.
 */
function toLinkTarget(content: string): string {
  const { pid, startTime, bootId } = holderSchema.parse(JSON.parse(content));
  return `${pid} ${startTime} ${bootId}`;
}

function fromLinkTarget(target: string): string {
  const [pid, startTime, bootId] = target.split(" ");
  return JSON.stringify({ pid: Number(pid), startTime, bootId });
}

/**
 * Removes the lock file if it still has `staleContent`. Another daemon may have taken the lock in the meantime, so the
 * file is first renamed, then checked, and restored if it has changed.
 */
async function removeStaleLock(path: string, staleContent: string): Promise<void> {
  const temporary = `${path}.${randomUUID()}`;
  try {
    await rename(path, temporary);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return;
    throw error;
  }
  if ((await readLock(temporary)) !== staleContent) await link(temporary, path);
  await rm(temporary, { force: true });
}

async function release(path: string, content: string): Promise<void> {
  const holder = await readLock(path).catch(() => "");
  if (holder === content) await rm(path, { force: true });
}

async function describeProcess(pid: number): Promise<Holder> {
  return { pid, startTime: processStartTime(pid) ?? "", bootId: await bootId() };
}

/**
 * Returns the pid of the lock's holder, if it is alive. An unparsable lock, as after a power failure, has no holder.
 */
async function livePid(text: string): Promise<number | undefined> {
  const holder = parseHolder(text);
  if (!holder || holder.bootId !== (await bootId())) return undefined;
  return processStartTime(holder.pid) === holder.startTime ? holder.pid : undefined;
}

function parseHolder(text: string): Holder | undefined {
  return unlessThrown(() => holderSchema.parse(JSON.parse(text)));
}

async function bootId(): Promise<string> {
  return (await readFile("/proc/sys/kernel/random/boot_id", "utf8")).trim();
}
