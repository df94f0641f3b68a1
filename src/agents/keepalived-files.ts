/** Reads the files that a keepalived.conf refers to: included files and scripts. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, isAbsolute, join, resolve } from "node:path";
import { unlessThrown } from "../core/model/invariant.js";
import { compilePattern } from "../core/model/pattern.js";
import { decodeText, resemblesUtf16 } from "../core/model/text.js";
import type { ReadScript } from "../formats/keepalived/script-analysis.js";
import type { TextFile } from "../formats/keepalived/statements.js";
import { SEARCH_PATH } from "./host-programs.js";
import { findUntrustedComponent } from "./trusted-path.js";

const MAX_FILE_BYTES = 1024 * 1024;

/**
 * Reads from copies of /etc/keepalived. The folder of each main file stands for /etc/keepalived, in that file and in all
 * files that it includes.
 */
export class CopiedFiles {
  /** The folder of the main file, by included file. */
  private readonly roots = new Map<string, string>();
  /** By path. Each check asks several times, and many run the same program, such as curl. */
  private readonly scripts = new Map<string, string | undefined>();

  /** Implements `ReadingContext.include`. */
  readonly include = (pattern: string, includingFile: string): readonly TextFile[] => {
    const root = this.rootOf(includingFile);
    const copies = readMatchingFiles(resolve(dirname(includingFile), localCopy(pattern, root)));
    const files = copies.length > 0 ? copies : readMatchingFiles(resolve(dirname(includingFile), pattern));
    for (const { file } of files) this.roots.set(file, root);
    return files;
  };

  readonly readScript: ReadScript = (command, configFile) =>
    readScript(command, this.rootOf(configFile), (file) => this.scripts.getOrInsertComputed(file, readTextFile));

  includedFiles(): string[] {
    return [...this.roots.keys()];
  }

  private rootOf(file: string): string {
    return this.roots.get(file) ?? dirname(file);
  }
}

/** Reads the text files that match an absolute glob (`*`, `?`, `[...]`), sorted by name. */
export function readMatchingFiles(pattern: string): readonly TextFile[] {
  return expandGlob(pattern).flatMap((file) => {
    // A pattern would otherwise skip a file in UTF-16 without a word. The parser names the cause.
    const text = readTextFile(file, { keepsUtf16: true });
    return text === undefined ? [] : [{ file, text }];
  });
}

/** Returns a path through which another user can change the files that match an absolute glob, or add to them. */
export function findUntrustedMatch(pattern: string): string | undefined {
  const searched: string[] = [];
  const matches = expandGlob(pattern, (folder) => searched.push(folder || "/"));
  return [...searched, ...matches].map(findUntrustedComponent).find((path) => path !== undefined);
}

function expandGlob(pattern: string, onSearch?: (folder: string) => void): readonly string[] {
  const [first = "", ...components] = pattern.split("/");
  const expand = (folder: string, component: string) => {
    if (!/[*?[]/.test(component)) return [`${folder}/${component}`];
    onSearch?.(folder);
    return matchingEntries(folder, component);
  };
  return components.reduce(
    (folders: readonly string[], component) => folders.flatMap((folder) => expand(folder, component)),
    [first],
  );
}

/** Tests names against one component of a glob. Hidden files never match. */
export function globMatcher(component: string): (name: string) => boolean {
  const escaped = component.replace(/[.+^${}()|\\]/g, "\\$&");
  const namePattern = compilePattern(`^${escaped.replace(/\[!/g, "[^").replace(/\*/g, ".*").replace(/\?/g, ".")}$`);
  return (name) => !name.startsWith(".") && namePattern?.test(name) === true;
}

function matchingEntries(folder: string, component: string): readonly string[] {
  return (
    unlessThrown(() =>
      readdirSync(folder || "/")
        .filter(globMatcher(component))
        .sort()
        .map((entry) => `${folder}/${entry}`),
    ) ?? []
  );
}

/** Returns what `ReadScript` does. For `sh FILE`, that is the text of the file. `root` stands for /etc/keepalived. */
export function readScript(
  command: string,
  root = "/etc/keepalived",
  read: (file: string) => string | undefined = readTextFile,
): string | undefined {
  const [, path] = /^\s*(?:(?:\S*\/)?(?:ba|da)?sh\s+(?=\/))?["']?([^\s"']+)/.exec(command) ?? [];
  if (path === undefined) return undefined;
  const candidates = path.includes("/")
    ? [localCopy(path, root), path].filter(isAbsolute)
    : SEARCH_PATH.map((folder) => join(folder, path));
  const file = candidates.find((candidate) => existsSync(candidate));
  if (file === undefined) return undefined;
  return read(file) ?? (SEARCH_PATH.includes(dirname(file)) ? "" : undefined);
}

function localCopy(path: string, root: string): string {
  const [, relativePath] = /^\/etc\/keepalived\/(.*)$/s.exec(path) ?? [];
  return relativePath === undefined ? path : resolve(root, relativePath);
}

/** Returns undefined if the file is missing, too large or binary. */
function readTextFile(file: string, { keepsUtf16 = false } = {}): string | undefined {
  return unlessThrown(() => {
    const stats = statSync(file);
    if (!stats.isFile() || stats.size > MAX_FILE_BYTES) return undefined;
    const text = decodeText(readFileSync(file));
    return text.includes("\0") && !(keepsUtf16 && resemblesUtf16(text)) ? undefined : text;
  });
}
