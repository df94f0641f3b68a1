/** Reads the new content of managed files. Unlike a destination, a source may be a symbolic link or a pipe. */

import type { ReadStream } from "node:fs";
import { open, readlink, stat } from "node:fs/promises";
import { examinePathSync, hasTrustedOwner } from "../../../agents/trusted-path.js";
import { FILE_LIMITS, type SpecialFile } from "../../../core/cib/files/managed-files.js";
import { linkContent } from "../../../formats/managed-files/content.js";
import { CommandError, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { withoutProgress } from "../../common/terminal.js";
import { isDescriptor } from "../../operations/configuration-text.js";

const NEWLINE = Buffer.from("\n");

/**
 * Returns the sources of each path, according to the option `--from`. A list is empty if the path is its own source.
 */
export function assignSources(paths: readonly string[], option: unknown): (readonly string[])[] {
  const sources = Array.isArray(option) ? option.map(String) : [];
  if (sources.length === 0 || paths.length === 1) return paths.map(() => sources);
  if (sources.length === paths.length) return sources.map((source) => [source]);
  throw usageError("--from needs either one path, or one source for each path");
}

/** A content, and what it stands for if that is not a regular file. */
export interface Entry {
  readonly content: Buffer;
  readonly special?: SpecialFile;
}

/** Returns what this node has at a path, without following a link there. Throws CommandError if it is unreadable. */
export async function readLocalEntry(path: string): Promise<Entry> {
  try {
    const target = await readlink(path);
    return { content: linkContent(path, target), special: { kind: "link", target } };
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === "ENOENT";
    return isMissing
      ? { content: Buffer.alloc(0), special: { kind: "deleted" } }
      : { content: await readContent(path, []) };
  }
}

/** Throws CommandError if a source is unreadable or empty, or the content is too large. */
export async function readContent(path: string, sources: readonly string[]): Promise<Buffer> {
  const parts: Buffer[] = [];
  let size = 0;
  for (const source of sources) {
    const read = () => readBounded(source, FILE_LIMITS.fileBytes - size);
    const part = await (source === "-" || isDescriptor(source) ? withoutProgress(read) : read());
    // Most likely, the program that should have produced it has failed.
    if (part.length === 0) throw new CommandError(ExitCode.data, `the source ${source} is empty; nothing was changed`);
    // PEM blocks must begin on a new line.
    if (parts.length > 0 && parts.at(-1)?.at(-1) !== NEWLINE[0]) parts.push(NEWLINE);
    parts.push(part);
    size += part.length;
    requireFileSize(path, size);
  }
  const content = sources.length > 0 ? Buffer.concat(parts) : await readLocalFile(path);
  requireFileSize(path, content.length);
  return content;
}

/** Throws CommandError if a content of this size is too large for the managed file at `path`. */
export function requireFileSize(path: string, bytes: number): void {
  if (bytes <= FILE_LIMITS.fileBytes) return;
  const limit = `${FILE_LIMITS.fileBytes / 2 ** 20} MiB`;
  throw new CommandError(
    ExitCode.data,
    `${path} is too large: the limit for a managed file is ${limit}; copy it with \`crm cluster copy\` instead`,
  );
}

async function readLocalFile(path: string): Promise<Buffer> {
  const stats = await stat(path).catch(() => undefined);
  if (stats && !stats.isFile()) throw new CommandError(ExitCode.data, `${path} is not a regular file`);
  requireFileSize(path, stats?.size ?? 0);
  return readBounded(path, FILE_LIMITS.fileBytes);
}

/** Returns the content of a source. Stops soon after `maxBytes`, because the source may be endless. */
async function readBounded(source: string, maxBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  try {
    for await (const chunk of source === "-" ? process.stdin : await openSource(source)) {
      chunks.push(chunk);
      size += chunk.length;
      if (size > maxBytes) break;
    }
  } catch (error) {
    throw new CommandError(ExitCode.noInput, `cannot read ${source}: ${(error as Error).message}`);
  }
  return Buffer.concat(chunks);
}

/**
 * Returns a stream of a source file. The owner of a source, such as the account that renews certificates, could replace
 * it with a link to the cluster key, and then read the managed file. So a path may leave another user's directory only
 * for a file of that user.
 */
async function openSource(source: string): Promise<ReadStream> {
  const file = await open(source);
  try {
    const stats = await file.stat();
    const untrusted = stats.isFile() && !isDescriptor(source) && examinePathSync(source).untrusted;
    if (!untrusted) return file.createReadStream();
    const realPath = await readlink(`/proc/self/fd/${file.fd}`);
    const isInside = `${realPath}/`.startsWith(`${untrusted.path}/`);
    const isOwn = stats.uid === untrusted.stats.uid && !hasTrustedOwner(stats);
    if (isInside || isOwn) return file.createReadStream();
    throw new Error(
      `it leads to ${realPath} through ${untrusted.path}, which another user can change: specify the real path`,
    );
  } catch (error) {
    await file.close();
    throw error;
  }
}
