/** Finds the files and directories that nginx's master process creates or writes, at a start and in `nginx -t`. */
import { isAbsolute } from "node:path";
import { optionValues } from "../../../host-programs.js";
import { fromPath, toPath } from "../files.js";

/**
 * A comment, a quoted word, a delimiter or a bare word. Within a bare word, `#`, `}`, quotes and the brace after a `$` are
 * ordinary characters. Each alternative takes linear time.
 */
const TOKEN = /#[^\n]*|"((?:[^"\\]+|\\.)*)"?|'((?:[^'\\]+|\\.)*)'?|([;{}])|((?:[^ \t\r\n;{\\$]+|\\.|\$\{*)+)/gs;
const ESCAPE = /\\(["'\\trn])/g;
const CONTROL_CHARACTERS: Readonly<Record<string, string>> = { t: "\t", r: "\r", n: "\n" };
const PATH_DIRECTIVE = /^(pid|(error|access)_log|[a-z_]+_(temp|cache)_path)$/;
const PATH_OPTION = /--(?:pid|error-log|http-log|http-[a-z-]+-temp)-path=([^\s']+)/g;
/** Logs that are not files. */
const NOT_OPENED = /^(off|stderr)$|^(syslog|memory):/;
const DEFAULT_PREFIX = "/usr/local/nginx";

/**
 * Returns absolute paths. `text` is the configuration, `command` the command line, and `build` the output of `nginx -V`.
 * The built-in paths always count, because a directive may replace one for only a part of the configuration.
 */
export function listWrittenPaths(text: string, command: readonly string[], build: string): string[] {
  const prefix = optionValues(command, ["-p"]).at(-1) ?? /--prefix=([^\s']+)/.exec(build)?.[1] ?? DEFAULT_PREFIX;
  const paths = [
    ...[text, ...optionValues(command, ["-g"]).map(fromPath)].flatMap(listConfiguredPaths),
    ...optionValues(command, ["-e"]),
    ...[...build.matchAll(PATH_OPTION)].map(([, path = ""]) => path),
  ];
  return [...new Set(paths)]
    .filter((path) => !NOT_OPENED.test(path))
    .map((path) => (isAbsolute(path) ? path : `${prefix}/${path}`));
}

/** Returns a line of a configuration up to its comment. */
export function withoutComment(line: string): string {
  for (const { 0: token, index } of line.matchAll(TOKEN)) if (token.startsWith("#")) return line.slice(0, index);
  return line;
}

/** A directive with one argument. `start` and `end` are its offsets in the line, and `end` is that after the semicolon. */
interface LineDirective {
  readonly value: string;
  readonly start: number;
  readonly end: number;
}

/** Returns the line's first directive of this name that has one argument, and is in no block that the line opens. */
export function findInLine(name: string, line: string): LineDirective | undefined {
  if (!line.includes(name)) return undefined;
  let words: { readonly text: string; readonly index: number }[] = [];
  let depth = 0;
  for (const { 1: double, 2: single, 3: delimiter, 4: bare, index } of line.matchAll(TOKEN)) {
    const text = double ?? single ?? bare;
    if (text !== undefined) words.push({ text, index });
    if (!delimiter) continue;
    const [first, argument, ...rest] = words;
    if (delimiter === ";" && depth === 0 && first?.text === name && argument && rest.length === 0)
      return { value: argument.text, start: first.index, end: index + 1 };
    if (delimiter === "{") depth++;
    if (delimiter === "}" && depth > 0) depth--;
    words = [];
  }
  return undefined;
}

function listConfiguredPaths(text: string): string[] {
  const paths: string[] = [];
  let words: string[] = [];
  for (const [, double, single, delimiter, bare] of text.matchAll(TOKEN)) {
    const word = double ?? single ?? bare;
    if (word !== undefined) words.push(word.replace(ESCAPE, (_, next) => CONTROL_CHARACTERS[next] ?? next));
    if (!delimiter) continue;
    const [name = "", argument = ""] = words;
    // Only the workers open an access log whose name has a variable. The other directives take `$` literally.
    const isOpenedByWorkers = name === "access_log" && argument.includes("$");
    if (PATH_DIRECTIVE.test(name) && argument && !isOpenedByWorkers) paths.push(argument);
    if (name === "listen" && argument.startsWith("unix:")) paths.push(argument.slice("unix:".length));
    words = [];
  }
  return paths.map(toPath);
}
