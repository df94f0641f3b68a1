/** Reads the files that a keepalived.conf refers to: included files and scripts. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, isAbsolute, join, resolve } from "node:path";
import { compilePattern } from "../../../core/model/pattern.js";
import type { TextFile } from "../../../formats/keepalived/statements.js";

const MAX_FILE_BYTES = 1024 * 1024;
const SEARCH_PATH = ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];

/** Reads the files that match a glob (`*`, `?`, `[...]`), sorted by name. The glob is relative to `configFile`. */
export function readIncludedFiles(pattern: string, configFile: string): readonly TextFile[] {
  const copies = readMatchingFiles(resolve(dirname(configFile), localCopy(pattern, configFile)));
  return copies.length > 0 ? copies : readMatchingFiles(resolve(dirname(configFile), pattern));
}

function readMatchingFiles(pattern: string): readonly TextFile[] {
  return expandGlob(pattern).flatMap((file) => {
    const text = readTextFile(file);
    return text === undefined ? [] : [{ file, text }];
  });
}

function expandGlob(pattern: string): readonly string[] {
  const [first = "", ...components] = pattern.split("/");
  return components.reduce(
    (folders: readonly string[], component) =>
      folders.flatMap((folder) =>
        /[*?[]/.test(component) ? matchingEntries(folder, component) : [`${folder}/${component}`],
      ),
    [first],
  );
}

function matchingEntries(folder: string, component: string): readonly string[] {
  const escaped = component.replace(/[.+^${}()|\\]/g, "\\$&");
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

/** Implements `ReadScript`. For a command such as `sh FILE`, returns the text of that file. */
export function readScript(command: string, configFile: string): string | undefined {
  const [, path] = /^\s*(?:(?:\S*\/)?(?:ba|da)?sh\s+(?=\/))?["']?([^\s"']+)/.exec(command) ?? [];
  if (path === undefined) return undefined;
  const candidates = path.includes("/")
    ? [localCopy(path, configFile), path].filter(isAbsolute)
    : SEARCH_PATH.map((folder) => join(folder, path));
  const file = candidates.find((candidate) => existsSync(candidate));
  if (file === undefined) return undefined;
  return readTextFile(file) ?? (SEARCH_PATH.includes(dirname(file)) ? "" : undefined);
}

/** The files may have been copied from another machine, so the folder of `configFile` stands for /etc/keepalived. */
function localCopy(path: string, configFile: string): string {
  const [, relativePath] = /^\/etc\/keepalived\/(.*)$/s.exec(path) ?? [];
  return relativePath === undefined ? path : resolve(dirname(configFile), relativePath);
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
