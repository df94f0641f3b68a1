/** Gathers the facts by which the core recognizes a configuration file (core/cib/applied-file/record.ts). */
import { existsSync } from "node:fs";
import { basename, resolve } from "node:path";
import { type FileSource, listRecords, NODE_FILE } from "../../../core/cib/applied-file/record.js";
import type { AppliedFile } from "../../../core/cib/revisions/revision.js";
import { DEFAULT_PATHS } from "../../../formats/node-config/quorate-config.js";
import { isDescriptor, isNodeFile } from "../../operations/configuration-text.js";

/** Returns the source of a text from `file`. `listsNodes` is true for a whole quorate.yaml. `alias` is the path that `--as` states. */
export async function describeSource(
  listsNodes: boolean,
  file: string,
  alias: string | undefined,
  applied: AppliedFile | undefined,
): Promise<FileSource> {
  const name = await nameOf(file);
  const vacatedNames = listRecords(applied)
    .flatMap((record) => record.name ?? [])
    .filter((each) => each !== NODE_FILE && (each === name || !existsSync(each)));
  if (alias !== undefined) return { name: alias === NODE_FILE ? NODE_FILE : await nameOf(alias), vacatedNames };
  return { name, vacatedNames, resemblesNodeFile: listsNodes && (name === undefined || basename(name) === NODE_FILE) };
}

/**
 * Returns the name that identifies a file as a source of configuration, or undefined for a descriptor or a path in
 * /proc. Symbolic links are not followed, because a deployment may point the same link at each new version.
 */
async function nameOf(file: string): Promise<string | undefined> {
  if (isDescriptor(file) || file.startsWith("/proc/")) return undefined;
  return file === DEFAULT_PATHS.configFile || (await isNodeFile(file)) ? NODE_FILE : resolve(file);
}
