/**
 * Writes files whose path may lead through another user's directory, as `resource-agents/lib/safe-file` does for agents.
 *
 * Root follows a symbolic link only if no other user can have put it there. Node.js has no openat(2), so each directory
 * is opened in turn and addressed through /proc/self/fd, which a later rename or link cannot redirect.
 */

import * as fs from "node:fs";
import { dirname, join } from "node:path";
import { owned } from "../linux/descriptor.js";
import { unlessCode } from "../linux/errors.js";
import { hasTrustedOwner, isProtected, isSharedDirectory, isTrusted, MAX_LINKS } from "./trusted-path.js";

const { O_APPEND, O_CREAT, O_DIRECTORY, O_EXCL, O_NOFOLLOW, O_WRONLY } = fs.constants;
/** From asm-generic/fcntl.h. Opens a directory without permission to read it. */
const O_PATH = 0o10000000;

interface PathOptions {
  /** Also resolve the last component if it is a symbolic link. */
  readonly follow?: boolean;
  /** Create missing directories, with this mode. */
  readonly directoryMode?: number;
}

/**
 * Calls `use` with a path to the same entry whose directory cannot be replaced. The entry itself can, so `use` must not
 * follow it. Throws the file system's error, or an Error for a link that another user controls.
 */
export function withPinnedPath<T>(path: string, options: PathOptions, use: (pinned: string) => T): T {
  const names = components(path);
  let directory = fs.openSync(path.startsWith("/") ? "/" : ".", O_PATH);
  try {
    for (let links = 0; ;) {
      const name = names.shift() ?? ".";
      const entry = name === "/" ? name : `/proc/self/fd/${directory}/${name}`;
      const isLast = names.length === 0;
      const stats = fs.lstatSync(entry, { throwIfNoEntry: false });
      if (stats?.isSymbolicLink() && (options.follow || !isLast)) {
        // Users other than root follow any link, as every program does.
        if (isRoot() && !(isTrusted(stats) && isProtected(fs.fstatSync(directory))))
          throw new Error(`${name} is a symbolic link that another user controls: specify the real path`);
        if (++links > MAX_LINKS) throw new Error("too many symbolic links");
        if (!isKernelLink(stats)) {
          names.unshift(...components(fs.readlinkSync(entry)));
          continue;
        }
      }
      if (isLast) return use(entry);
      if (!stats && options.directoryMode !== undefined) makeDirectory(entry, options.directoryMode);
      const next = fs.openSync(entry, O_PATH | O_DIRECTORY | noFollow(stats));
      fs.closeSync(directory);
      directory = next;
    }
  } catch (error) {
    if (error instanceof Error) error.message = error.message.replace(/'\/proc\/self\/fd\/.*'/, () => `'${path}'`);
    throw error;
  } finally {
    fs.closeSync(directory);
  }
}

/**
 * Opens a file for writing, and creates it with mode 600 if it is missing. Root refuses a file that another user has
 * planted in a shared directory such as /tmp, and one that may be that user's hard link.
 */
export function openForWriting(
  path: string,
  how: "truncate" | "keep" | "append" | "create",
  directoryMode?: number,
): number {
  return withPinnedPath(path, { follow: how !== "create", ...(directoryMode && { directoryMode }) }, (pinned) => {
    const directory = fs.statSync(dirname(pinned));
    const existing = fs.lstatSync(pinned, { throwIfNoEntry: false });
    // Checked before opening too, because that would wait forever for the reader of a planted FIFO.
    if (existing) refusePlanted(existing, directory);
    const flags = { truncate: 0, keep: 0, append: O_APPEND, create: O_EXCL }[how];
    const file = fs.openSync(pinned, O_WRONLY | O_CREAT | flags | noFollow(existing), 0o600);
    try {
      const stats = fs.fstatSync(file);
      refusePlanted(stats, directory);
      if (how === "truncate" && stats.isFile()) fs.ftruncateSync(file);
      return file;
    } catch (error) {
      fs.closeSync(file);
      throw error;
    }
  });
}

/** Writes `text` to a file that it opens with `openForWriting`. */
export function writePrivateFile(
  path: string,
  text: string,
  how: Parameters<typeof openForWriting>[1] = "truncate",
  directoryMode?: number,
): void {
  using file = owned(openForWriting(path, how, directoryMode));
  fs.writeFileSync(file.fd, text);
}

/** Replaces the entry at `path` atomically, even if it is a link. With `flush`, the result survives a power failure. */
export function replaceFile(
  path: string,
  text: string,
  { mode = 0o600, flush = false, ...options }: { mode?: number; flush?: boolean; directoryMode?: number } = {},
): void {
  withPinnedPath(path, options, (pinned) => {
    // The global loads node:crypto on first use. An import would cost every command 5 ms.
    const temporary = join(dirname(pinned), `.${crypto.randomUUID()}`);
    try {
      fs.writeFileSync(temporary, text, { mode, flag: "wx", flush });
      fs.renameSync(temporary, pinned);
    } catch (error) {
      if (fs.existsSync(temporary)) fs.unlinkSync(temporary);
      throw error;
    }
    if (!flush) return;
    using directory = owned(fs.openSync(dirname(pinned), "r"));
    fs.fsyncSync(directory.fd);
  });
}

export function removeFile(path: string): void {
  unlessCode(["ENOENT"], () => withPinnedPath(path, {}, fs.unlinkSync));
}

/** Splits a path into its names. A trailing slash becomes `.`, so that the name before it must be a directory. */
function components(path: string): string[] {
  const names = path.replace(/\/$/, "/.").split("/").filter(Boolean);
  return path.startsWith("/") ? ["/", ...names] : names;
}

/** Creates a directory unless it exists. Another process may be creating it too. */
function makeDirectory(path: string, mode: number): void {
  unlessCode(["EEXIST"], () => fs.mkdirSync(path, mode));
}

function refusePlanted(file: fs.Stats, directory: fs.Stats): void {
  if (!isRoot() || isTrusted(directory)) return;
  if (isSharedDirectory(directory) && !hasTrustedOwner(file) && file.uid !== directory.uid)
    throw new Error("the file belongs to another user and is in a shared directory: choose another name");
  if (file.isFIFO())
    throw new Error("the file is a FIFO in a directory that other users can change: choose another name");
  if (file.isFile() && file.nlink > 1)
    throw new Error("the file has several hard links in a directory that other users can change: choose another name");
}

/**
 * Returns whether the entry is a link in /proc. Such links, like the one behind /dev/stdout, can lead to files that
 * have no path.
 */
function isKernelLink(stats: fs.Stats | undefined): boolean {
  return stats?.isSymbolicLink() === true && stats.dev === fs.statSync("/proc").dev;
}

function noFollow(stats: fs.Stats | undefined): number {
  return isKernelLink(stats) ? 0 : O_NOFOLLOW;
}

function isRoot(): boolean {
  return process.geteuid?.() === 0;
}
