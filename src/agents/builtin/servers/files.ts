/**
 * Reads a server's files. They may be on a disk or a network file system that blocks, so the thread pool does the work.
 *
 * A configuration is kept as Latin-1 text, one character per byte, so that writing it back changes nothing.
 */
import { constants, type Stats } from "node:fs";
import { access, readdir, readFile, stat } from "node:fs/promises";
import { resolve } from "node:path";
import type { Millis } from "../../../core/model/duration.js";
import { errorSummary } from "../../../core/model/invariant.js";
import { globMatcher } from "../../keepalived-files.js";
import { findExposure } from "../../path-audit.js";
import type { KnownDirectories } from "../../trusted-path.js";
import { type AgentCall, failure, isShortage, waitUntil } from "../agent.js";
import { startTimer } from "./requests.js";

const MAX_INCLUDE_DEPTH = 20;
const MAX_CONFIGURATION_BYTES = 64 * 2 ** 20;
/** The lower limits for the rest of a configuration, from the first file that another user can change. */
const MAX_EXPOSED_BYTES = 2 ** 20;
const MAX_EXPOSED_LOOKUPS = 10_000;
const BLOCKED_DISK_MS: Millis = 20_000;
const ADVISORY_MS: Millis = 3000;

/** Converts a part of a configuration to a path, and back. */
export const toPath = (text: string) => Buffer.from(text, "latin1").toString();
export const fromPath = (path: string) => Buffer.from(path).toString("latin1");

const busyResources = new Set<string>();

/**
 * Returns the result of a file operation, or rejects as soon as the action times out. A file operation cannot be
 * cancelled, but the action need not wait for it. Each resource has one operation at a time, and another for its
 * readiness test, so that one with a dead disk cannot use up the threads of all others.
 */
export async function onDisk<T>(call: AgentCall, operation: () => Promise<T>): Promise<T> {
  const { signal, instance, action } = call;
  const key = `${instance} ${action === "ready"}`;
  const acquire = () => !busyResources.has(key) && Boolean(busyResources.add(key));
  signal.throwIfAborted();
  if (!(await waitUntil(call, BLOCKED_DISK_MS, acquire)))
    throw failure("an earlier file operation has not returned: check the disks and network file systems");
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    signal.addEventListener("abort", abort);
    const release = () => {
      busyResources.delete(key);
      signal.removeEventListener("abort", abort);
    };
    operation().finally(release).then(resolve, reject);
  });
}

/**
 * Returns the result of a file operation, or undefined if the file cannot be used. A shortage in this process says
 * nothing about the file, and is thrown.
 */
export function tryOnDisk<T>(call: AgentCall, operation: () => Promise<T>): Promise<T | undefined> {
  return onDisk(call, () => operation().catch((error) => (isShortage(error) ? Promise.reject(error) : undefined)));
}

export function statFile(call: AgentCall, path: string): Promise<Stats | undefined> {
  return tryOnDisk(call, () => stat(path));
}

export async function canAccess(call: AgentCall, path: string, mode: number): Promise<boolean> {
  return (await tryOnDisk(call, () => access(path, mode).then(() => true))) ?? false;
}

/** Returns the sorted names in a directory, or none if the path is not a directory. */
export async function listDirectory(call: AgentCall, path: string): Promise<string[]> {
  return (await tryOnDisk(call, () => readdir(path)))?.sort() ?? [];
}

/**
 * Returns the content of a file, or undefined if it cannot be read. A FIFO or a device, which may never end, counts as
 * empty.
 */
export function readText(call: AgentCall, file: string): Promise<string | undefined> {
  return tryOnDisk(call, async () => {
    const stats = await stat(file);
    if (stats.isDirectory() || stats.size > MAX_CONFIGURATION_BYTES) return undefined;
    const flag = constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOCTTY;
    return stats.isFile() ? readFile(file, { encoding: "latin1", flag }) : "";
  });
}

/** Returns a text that changes whenever the file does, or "" if the file is missing. */
export function stampOf(stats: Stats | undefined): string {
  return stats ? `${stats.dev} ${stats.ino} ${stats.size} ${stats.ctimeMs}` : "";
}

/** Waits for work that the action can do without. Resolves with undefined, and logs why, if it fails or takes too long. */
export function advisory<T>(call: AgentCall, description: string, work: Promise<T>): Promise<T | undefined> {
  return new Promise<T>((resolve, reject) => {
    const stopTimer = startTimer(ADVISORY_MS, () => reject(new Error(`no result within ${ADVISORY_MS / 1000} s`)));
    work.then(resolve, reject).finally(stopTimer);
  }).catch((error) => {
    call.signal.throwIfAborted();
    return void call.log(`cannot ${description}: ${errorSummary(error)}`);
  });
}

/** Reads the files of one configuration, and remembers everything whose change could alter the result. */
export class SourceReader {
  /** By path. Each stamp is taken before the path is read, so that an edit in between counts as a change. */
  private readonly stamps = new Map<string, string>();
  private readonly files = new Set<string>();
  private readonly directories = new Map<string, number>();
  private readonly audited: KnownDirectories = new Map();
  private depth = 0;
  private bytesLeft = MAX_CONFIGURATION_BYTES;
  private lookupsLeft = Infinity;
  private exposed: string | undefined;

  constructor(private readonly call: AgentCall) {}

  /** Returns the first of `paths` that another user can change. */
  get exposedPath(): string | undefined {
    return this.exposed;
  }

  /** Returns the files and directories that have been read. */
  paths(): string[] {
    return [...this.stamps.keys()];
  }

  /** Returns the files whose content has been read, in order. */
  filesRead(): string[] {
    return [...this.files];
  }

  /** Returns whether any file or directory has changed since it was read. `call` is a later action. */
  async hasChanged(call: AgentCall): Promise<boolean> {
    for (const [path, stamp] of this.stamps) if (stampOf(await statFile(call, path)) !== stamp) return true;
    return false;
  }

  /** Returns the directories that have been listed, each with the time of its last change (milliseconds since 1970). */
  directoriesListed(): ReadonlyMap<string, number> {
    return this.directories;
  }

  async stat(path: string): Promise<Stats | undefined> {
    if (--this.lookupsLeft < 0) throw failure(`${path} gives the configuration too many files`);
    const stats = await statFile(this.call, path);
    if (!this.stamps.has(path)) {
      this.stamps.set(path, stampOf(stats));
      await this.audit(path);
    }
    return stats;
  }

  async read(file: string): Promise<string> {
    await this.stat(file);
    const text = await readText(this.call, file);
    if (text === undefined) throw failure(`cannot read ${file}`);
    this.files.add(file);
    this.bytesLeft -= text.length;
    if (this.bytesLeft < 0) throw failure(`${file} makes the configuration too large`);
    return text;
  }

  /** Concatenates what `convert` returns for each line of the files. It may call this method for included files. */
  async expand(files: readonly string[], convert: (line: string, file: string) => Promise<string>): Promise<string> {
    if (++this.depth > MAX_INCLUDE_DEPTH) throw failure(`the includes of ${files[0]} form a cycle`);
    let text = "";
    for (const file of files)
      for (const line of (await this.read(file)).match(/[^\n]*\n|[^\n]+/g) ?? [])
        text += await convert(line.replace(/\n$/, ""), file);
    this.depth--;
    return text;
  }

  /**
   * Returns the files that match a pattern with `*`, `?` and `[...]`, in order. With `descend`, it includes all files
   * below a matching directory.
   */
  async glob(pattern: string, descend = false): Promise<string[]> {
    const [first = "", ...components] = pattern.split("/");
    let paths = [first];
    for (const component of components) {
      const matches = /[*?[]/.test(component) ? globMatcher(component) : undefined;
      const parents = paths;
      paths = [];
      for (const parent of parents)
        for (const name of matches ? (await this.list(parent || "/")).filter(matches) : [component])
          paths.push(`${parent}/${name}`);
    }
    return this.selectFiles(paths, descend ? MAX_INCLUDE_DEPTH : 0);
  }

  async list(directory: string): Promise<string[]> {
    const stats = await this.stat(directory);
    if (stats?.isDirectory()) this.directories.set(resolve(directory), stats.ctimeMs);
    return listDirectory(this.call, directory);
  }

  /**
   * Lowers the limits on reading if another user can change the path. All resources share the process that parses these
   * files, so their author must not be able to occupy it.
   */
  private async audit(path: string): Promise<void> {
    if (this.exposed || !(await onDisk(this.call, () => findExposure(path, undefined, this.audited)))) return;
    this.exposed = path;
    this.bytesLeft = Math.min(this.bytesLeft, MAX_EXPOSED_BYTES);
    this.lookupsLeft = MAX_EXPOSED_LOOKUPS;
  }

  private async selectFiles(paths: readonly string[], levels: number): Promise<string[]> {
    const files: string[] = [];
    for (const path of paths) {
      const stats = await this.stat(path);
      if (stats?.isFile()) files.push(path);
      if (!stats?.isDirectory() || levels === 0) continue;
      const entries = (await this.list(path)).map((name) => `${path}/${name}`);
      files.push(...(await this.selectFiles(entries, levels - 1)));
    }
    return files;
  }
}
