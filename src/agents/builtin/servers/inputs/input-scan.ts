/** Takes fingerprints of a server's inputs, so that a change of content can be told from a mere change of time. */
import { createHash } from "node:crypto";
import type { Stats } from "node:fs";
import { lstat, realpath } from "node:fs/promises";
import type { AgentCall } from "../../agent.js";
import { readText, SourceReader, stampOf, tryOnDisk } from "../files.js";
import type { Server, ServerInput } from "../server.js";
import { listInputs } from "./inputs.js";

/** Beyond this amount in one scan, a file is known by its size and modification time. */
const MAX_HASHED_BYTES = 64 * 2 ** 20;

interface ScannedFile {
  readonly type: ServerInput["type"];
  readonly fingerprint: string;
  /** In milliseconds since 1970. */
  readonly changedAt: number;
  /** Absent for a path that leads through a symbolic link. Its target is a file of its own. */
  readonly stats?: Stats;
}

export interface InputScan {
  /** The configuration with its includes expanded. Undefined if it cannot be read. */
  readonly text: string | undefined;
  /** The paths that the server would read now. */
  readonly inputs: ReadonlySet<string>;
  /** The paths that it reads for each request. They need no reload, and are no inputs here. */
  readonly readPerRequest: readonly string[];
  /** By path, the inputs and those of the former inputs that still exist. */
  readonly files: ReadonlyMap<string, ScannedFile>;
  /** The directories whose entries the server reads, each with the time of its last change. */
  readonly directories: ReadonlyMap<string, number>;
  /** Tells whether the scan is still current. */
  readonly reader: SourceReader;
}

/**
 * Returns the state of the server's inputs, and of the `former` ones, which an edit may have dropped. A file that has not
 * changed since the `previous` scan is not read again.
 */
export async function scanInputs(
  server: Server,
  former: readonly ServerInput[],
  previous?: InputScan,
): Promise<InputScan> {
  const { call } = server;
  const reader = new SourceReader(call);
  const { text, files: listed } = await listInputs(server, reader);
  const files = new Map<string, ScannedFile>();
  let bytesLeft = MAX_HASHED_BYTES;

  const add = async ({ path, type }: ServerInput): Promise<void> => {
    const stats = files.has(path) ? undefined : await reader.stat(path);
    if (!stats?.isFile()) return;
    const target = (await tryOnDisk(call, () => realpath(path))) ?? path;
    if (target !== path) {
      const link = await tryOnDisk(call, () => lstat(path));
      files.set(path, { type, fingerprint: `link ${target}`, changedAt: link?.isSymbolicLink() ? link.ctimeMs : 0 });
      return add({ path: target, type });
    }
    const known = previous?.files.get(path);
    const isHashed = stats.size <= bytesLeft;
    if (isHashed) bytesLeft -= stats.size;
    if (known && stampOf(known.stats) === stampOf(stats)) return void files.set(path, known);
    const fingerprint = (isHashed && (await hashFile(call, path))) || `${stats.size} ${stats.mtimeMs}`;
    files.set(path, { type, fingerprint, changedAt: stats.ctimeMs, stats });
  };

  for (const input of listed) if (!input.isReadPerRequest) await add(input);
  const inputs = new Set(files.keys());
  for (const input of former) await add(input);
  const readPerRequest = listed.filter(({ isReadPerRequest }) => isReadPerRequest).map(({ path }) => path);
  return { text, inputs, readPerRequest, files, directories: reader.directoriesListed(), reader };
}

/** Returns the fingerprint of a content, which has one character per byte. */
export function fingerprintOf(content: string): string {
  return createHash("sha256").update(content, "latin1").digest("hex");
}

async function hashFile(call: AgentCall, path: string): Promise<string | undefined> {
  const content = await readText(call, path);
  return content === undefined ? undefined : fingerprintOf(content);
}
