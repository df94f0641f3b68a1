/** Reads the files that a keepalived.conf refers to: included files and scripts. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { compilePattern } from "../../../core/model/pattern.js";
import type { TextFile } from "../../../formats/keepalived/statements.js";

const MAX_FILE_BYTES = 1024 * 1024;

/** Reads the files that match a glob (`*`, `?`, `[...]`), sorted by name. The glob is relative to `configFile`. */
export function readIncludedFiles(pattern: string, configFile: string): readonly TextFile[] {
  return expandGlob(resolve(dirname(configFile), pattern)).flatMap((file) => {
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

/**
 * Reads the script that `command` runs. Looks next to `configFile` first, since the files may have been copied from
 * another machine.
 */
export function readScript(command: string, configFile: string): string | undefined {
  const [, path] = /^\s*(?:(?:ba)?sh\s+)?(\/\S+)/.exec(command) ?? [];
  if (path === undefined) return undefined;
  const localCopy = join(dirname(configFile), path.replace(/^\/etc\/keepalived\//, ""));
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
