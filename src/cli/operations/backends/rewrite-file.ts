/** Replaces the content of a user's file. The calls are synchronous, to keep the check close to the write. */

import { isUtf8 } from "node:buffer";
import * as fs from "node:fs";
import { dirname, join } from "node:path";
import { openForWriting, withPinnedPath } from "../../../agents/safe-path.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import { decodeText } from "../../../core/model/text.js";
import { failingAs } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";

/**
 * Writes atomically, follows safe symbolic links, and keeps the mode and the owner. Returns false, and writes nothing, if
 * the file no longer contains `expected`. Throws CommandError (exit code 1) if the file is not writable.
 *
 * The file is overwritten in place if a new file cannot stand in for it: if the caller holds it open, if it has hard
 * links, if its directory is read-only, or if it belongs to another user.
 */
export function rewriteFile(path: string, text: string, expected: string): boolean {
  const rewrite = () => withPinnedPath(path, { follow: true }, (target) => rewriteEntry(target, text, expected));
  return failingAs(ExitCode.error, `cannot write ${path}`, rewrite);
}

function rewriteEntry(path: string, text: string, expected: string): boolean {
  if (!fs.statSync(path).isFile()) throw new Error("not a regular file");
  const file = openForWriting(path, "keep");
  const temporary = join(dirname(path), `.cib-${crypto.randomUUID()}`);
  try {
    const stats = fs.fstatSync(file);
    const isAtomic = stats.nlink === 1 && !isHeldOpen(stats, file) && createLike(temporary, text, stats);
    const current = fs.readFileSync(path);
    if (decodeText(current) !== expected) return false;
    if (!isUtf8(current)) throw new Error("the bytes that are not valid UTF-8 would be lost: save the file as UTF-8");
    if (isAtomic) fs.renameSync(temporary, path);
    else overwrite(file, Buffer.from(text), stats.size);
    return true;
  } finally {
    fs.closeSync(file);
    if (fs.existsSync(temporary)) fs.unlinkSync(temporary);
  }
}

/**
 * Returns whether this process or an ancestor has the file open. `pcs -f` reads the result through such a descriptor.
 */
function isHeldOpen({ dev, ino }: fs.Stats, ownDescriptor: number): boolean {
  const isSameFile = (path: string) => {
    const stats = unlessThrown(() => fs.statSync(path));
    return path !== `/proc/self/fd/${ownDescriptor}` && stats?.dev === dev && stats.ino === ino;
  };
  for (let pid: string | undefined = "self"; pid !== undefined;) {
    const directory: string = `/proc/${pid}`;
    if (unlessThrown(() => fs.readdirSync(`${directory}/fd`))?.some((fd) => isSameFile(`${directory}/fd/${fd}`)))
      return true;
    pid = unlessThrown(() => /^PPid:\s*([1-9]\d*)/m.exec(fs.readFileSync(`${directory}/status`, "utf8"))?.[1]);
  }
  return false;
}

/** Grows the file with spaces first, so that a full disk leaves the old document valid. */
function overwrite(file: number, bytes: Buffer, oldSize: number): void {
  const padded = Buffer.alloc(Math.max(0, bytes.length - oldSize), " ");
  for (let done = 0; done < padded.length;) done += fs.writeSync(file, padded, done, undefined, oldSize + done);
  fs.writeFileSync(file, bytes);
  fs.ftruncateSync(file, bytes.length);
}

/** Returns false if the caller may not create the file or give it this owner. */
function createLike(path: string, text: string, { uid, gid, mode }: fs.Stats): boolean {
  let descriptor: number | undefined;
  try {
    descriptor = fs.openSync(path, "wx", 0o600);
    fs.fchownSync(descriptor, uid, gid);
    fs.fchmodSync(descriptor, mode);
    fs.writeFileSync(descriptor, text);
    fs.fsyncSync(descriptor);
    return true;
  } catch (error) {
    if (["EACCES", "EPERM"].includes((error as NodeJS.ErrnoException).code ?? "")) return false;
    throw error;
  } finally {
    if (descriptor !== undefined) fs.closeSync(descriptor);
  }
}
