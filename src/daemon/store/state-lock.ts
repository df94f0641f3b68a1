/**
 * Allows one daemon per state directory. Two daemons would overwrite each other's promises.
 *
 * Node.js has no flock(2), so the lock is a file with the holder's pid, process start time and boot id. A lock is stale
 * if that process has exited, its pid was reused, or the machine has rebooted. No manual cleanup is needed after a
 * crash.
 */
import { randomUUID } from "node:crypto";
import { link, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import * as z from "zod/mini";
import { processStartTime } from "../system/process-start-time.js";
import { StateRefused } from "./state-refused.js";

const NAME = "lock";
const TRIES = 5;

const holderSchema = z.object({ pid: z.int(), startTime: z.string(), bootId: z.string() });

type Holder = z.infer<typeof holderSchema>;

export class StateDirectoryInUse extends Error {
  constructor(directory: string, pid: number) {
    super(`${directory} is in use by process ${pid}: another quorated of this node is running; stop it first`);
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
  const path = join(directory, NAME);
  const own = JSON.stringify(await describeProcess(holderPid));
  for (let tries = 0; tries < TRIES; tries++) {
    if (await create(path, own)) return { release: () => release(path, own) };
    const holder = await readLock(path);
    if (holder === undefined) continue;
    if (holder === own && holderPid !== process.pid) return { inherited: true, release: () => release(path, own) };
    const pid = await livePid(holder);
    if (pid !== undefined) throw new StateDirectoryInUse(directory, pid);
    await removeDead(path, holder);
  }
  throw new Error(`${path} changes all the time: are several daemons being started at once?`);
}

/** Returns the pid of the running daemon that holds the lock, if any. */
export async function holderOf(directory: string): Promise<number | undefined> {
  const holder = await readLock(join(directory, NAME));
  return holder === undefined ? undefined : livePid(holder);
}

/** Returns undefined if the lock file does not exist. */
async function readLock(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, "utf8");
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") return undefined;
    const hint = "it says whether another quorated uses this directory; see that none does, and remove it";
    throw new StateRefused(`cannot read ${path} (${message}): ${hint}`);
  }
}

/** Writes a temporary file and links it into place, so that a partly written lock is never visible. */
async function create(path: string, own: string): Promise<boolean> {
  const beside = `${path}.${randomUUID()}`;
  await writeFile(beside, own, { mode: 0o600, flag: "wx" });
  try {
    await link(beside, path);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    return false;
  } finally {
    await rm(beside, { force: true });
  }
}

/**
 * Another daemon may have taken the lock meanwhile, so the file is renamed, checked, and restored if it has changed.
 */
async function removeDead(path: string, dead: string): Promise<void> {
  const aside = `${path}.${randomUUID()}`;
  try {
    await rename(path, aside);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return;
    throw error;
  }
  if ((await readFile(aside, "utf8")) !== dead) await link(aside, path);
  await rm(aside, { force: true });
}

async function release(path: string, own: string): Promise<void> {
  const holder = await readFile(path, "utf8").catch(() => "");
  if (holder === own) await rm(path, { force: true });
}

async function describeProcess(pid: number): Promise<Holder> {
  return { pid, startTime: processStartTime(pid) ?? "", bootId: await bootId() };
}

/** An unparsable lock, such as an empty file after a power failure, has no holder. */
async function livePid(text: string): Promise<number | undefined> {
  const holder = parseHolder(text);
  if (!holder || holder.bootId !== (await bootId())) return undefined;
  return processStartTime(holder.pid) === holder.startTime ? holder.pid : undefined;
}

function parseHolder(text: string): Holder | undefined {
  try {
    return holderSchema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}

async function bootId(): Promise<string> {
  return (await readFile("/proc/sys/kernel/random/boot_id", "utf8")).trim();
}
