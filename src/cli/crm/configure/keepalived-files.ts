/** Reads the files that a keepalived.conf refers to: included files and scripts. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { compilePattern } from "../../../core/model/pattern.js";
import type { TextFile } from "../../../formats/keepalived/statements.js";

const MAX_FILE_BYTES = 1024 * 1024;

/** Reads the files that match a glob (`*`, `?`, `[...]`), sorted by name. The glob is relative to the file `from`. */
export function readIncludedFiles(pattern: string, from: string): readonly TextFile[] {
  return expandGlob(resolve(dirname(from), pattern)).flatMap((file) => {
    const text = readTextFile(file);
    return text === undefined ? [] : [{ file, text }];
  });
}

function expandGlob(pattern: string): readonly string[] {
  const [first = "", ...parts] = pattern.split("/");
  return parts.reduce(
    (folders: readonly string[], part) =>
      folders.flatMap((folder) => (/[*?[]/.test(part) ? matchingEntries(folder, part) : [`${folder}/${part}`])),
    [first],
  );
}

function matchingEntries(folder: string, part: string): readonly string[] {
  const escaped = part.replace(/[.+^${}()|\\]/g, "\\$&");
  const namePattern = compilePattern(`^${escaped.replace(/\[!/g, "[^").replace(/\*/g, ".*").replace(/\?/g, ".")}$`);
  try {
    return readdirSync(folder || "/")
      .filter((entry) => !entry.startsWith(".") && namePattern?.test(entry))
      .sort()
      .map((entry) => `${folder}/${entry}`);
  } catch {
    return [];
  }
}

/**
 * Reads the script that `command` runs. Looks next to `from` first, since the files may be copies from another machine.
 */
export function readScript(command: string, from: string): string | undefined {
  const [, path] = /^\s*(?:(?:ba)?sh\s+)?(\/\S+)/.exec(command) ?? [];
  if (path === undefined) return undefined;
  const localCopy = join(dirname(from), path.replace(/^\/etc\/keepalived\//, ""));
  const text = readTextFile(localCopy) ?? readTextFile(path);
  return text?.startsWith("#!") ? text : undefined;
}

/** Returns undefined if the file is missing, too large or binary. */
function readTextFile(file: string): string | undefined {
  try {
    const stats = statSync(file);
    if (!stats.isFile() || stats.size > MAX_FILE_BYTES) return undefined;
    const text = readFileSync(file, "utf8");
    return text.includes("\0") ? undefined : text;
  } catch {
    return undefined;
  }
}
