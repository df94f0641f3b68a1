/**
 * The files that the agents keep across a reboot. Their disk may be frozen, and all operations share one thread. So a
 * small file is read only once, and all writes happen in the background, one at a time.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { mkdir, rename, rm, writeFile } from "node:fs/promises";
import { basename, dirname } from "node:path";
import { unlessCode } from "../linux/errors.js";

/** By path. Undefined is a missing file. A text that cannot be written still holds while this process lives. */
const texts = new Map<string, string | undefined>();
/** By directory, the names that it had when it was first listed. */
const listings = new Map<string, readonly string[]>();
/** By key, the writes that have not begun. */
const waiting = new Map<string, { readonly write: () => Promise<void>; readonly done: Promise<void> }>();
let queue: Promise<void> = Promise.resolve();

/** Returns the file's text, or undefined if it does not exist. Throws if it cannot be read. */
export function readKeptFile(file: string): string | undefined {
  return texts.getOrInsertComputed(file, () => unlessCode(["ENOENT"], () => readFileSync(file, "utf8")));
}

export function listKeptFiles(directory: string): string[] {
  const found = listings.getOrInsertComputed(directory, () => (existsSync(directory) ? readdirSync(directory) : []));
  const names = new Set(found);
  for (const [file, text] of texts) {
    if (dirname(file) !== directory) continue;
    if (text === undefined) names.delete(basename(file));
    else names.add(basename(file));
  }
  return [...names];
}

/** Replaces the file, or removes it if `text` is undefined. Readers see that at once. Resolves once it is on the disk. */
export function writeKeptFile(file: string, text: string | undefined): Promise<void> {
  texts.set(file, text);
  return queueWrite(file, () => (text === undefined ? rm(file, { force: true }) : replaceDurably(file, text)));
}

/**
 * Runs `write` after all earlier writes, so that a frozen disk takes only one thread of the pool. It replaces a write with
 * the same key that has not begun.
 */
export function queueWrite(key: string, write: () => Promise<void>): Promise<void> {
  const runLatest = async (): Promise<void> => {
    const latest = waiting.get(key);
    waiting.delete(key);
    await latest?.write();
  };
  const done = waiting.get(key)?.done ?? queue.then(runLatest);
  waiting.set(key, { write, done });
  queue = Promise.allSettled([queue, done]).then(() => undefined);
  return done;
}

/** Resolves once the writes that are queued now have ended. Never rejects. */
export function settleWrites(): Promise<void> {
  return queue;
}

/** Replaces a file atomically. The old file survives a full disk and a power failure. */
export async function replaceDurably(file: string, content: string | Buffer): Promise<void> {
  try {
    await mkdir(dirname(file), { recursive: true, mode: 0o700 });
    await writeFile(`${file}.new`, content, { mode: 0o600, flush: true });
    await rename(`${file}.new`, file);
  } finally {
    await rm(`${file}.new`, { force: true }).catch(() => undefined);
  }
}
