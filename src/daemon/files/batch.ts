/** Work on hundreds of files. Each system call waits for a thread, and each sync for the disk, so the calls overlap. */
import { chmod, mkdir } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { replaceUnsynced, syncDirectory } from "../store/durable-file.js";

/** A third of the executor's threads, so that a slow disk leaves the others to the agents. */
const GROUP_SIZE = 4;

/**
 * Returns the results of `work` in the order of `items`. Rejects with the error of the first item that fails. No call is
 * running by then, so the caller can clean up.
 */
export async function mapInGroups<Item, Result>(
  items: readonly Item[],
  work: (item: Item, index: number) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let start = 0; start < items.length; start += GROUP_SIZE) {
    const calls = items.slice(start, start + GROUP_SIZE).map((item, offset) => work(item, start + offset));
    await Promise.allSettled(calls);
    for (const call of calls) results.push(await call);
  }
  return results;
}

/** Writes whose directories are synced once, at the end. Until `sync` has resolved, a power cut may undo any of them. */
export class Batch {
  private readonly changed = new Set<string>();
  private readonly created = new Map<string, Promise<void>>();

  /** Creates the directories from `existing` down to `directory`, with mode 755 whatever the umask. */
  async createDirectories(existing: string, directory: string): Promise<void> {
    let parent = existing;
    for (const name of relative(existing, directory).split("/").filter(Boolean)) {
      this.changed.add(parent);
      parent = join(parent, name);
      await this.created.getOrInsertComputed(parent, createDirectory);
    }
  }

  /** Replaces a file atomically. Only the owner may read it. */
  async replaceFile(path: string, content: string | Buffer): Promise<void> {
    await replaceUnsynced(path, content);
    this.noteChange(path);
  }

  /** Records that the caller has created or removed `path`. */
  noteChange(path: string): void {
    this.changed.add(dirname(path));
  }

  async sync(): Promise<void> {
    await mapInGroups([...this.changed], syncDirectory);
  }
}

/** Calls `write` like `mapInGroups`, and resolves when all that it has written is on disk. */
export async function writeTogether<Item, Result>(
  items: readonly Item[],
  write: (item: Item, batch: Batch) => Promise<Result>,
): Promise<Result[]> {
  const batch = new Batch();
  const results = await mapInGroups(items, (item) => write(item, batch));
  await batch.sync();
  return results;
}

async function createDirectory(path: string): Promise<void> {
  await mkdir(path, { recursive: true, mode: 0o755 });
  await chmod(path, 0o755);
}
