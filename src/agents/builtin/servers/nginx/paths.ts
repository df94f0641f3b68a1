/** Finds the files and directories that nginx's master process creates or writes, at a start and in `nginx -t`. */
import { isAbsolute } from "node:path";
import { readStatements } from "../../../../formats/nginx/parser.js";
import { optionValues } from "../../../host-programs.js";
import { fromPath, toPath } from "../files.js";
import { builtInPrefix } from "./build.js";
import { listDisabledDirectives } from "./render.js";

const PATH_DIRECTIVE = /^(pid|(error|access)_log|[a-z_]+_(temp|cache)_path)$/;
const PATH_OPTION = /--(?:pid|error-log|http-log|http-[a-z-]+-temp)-path=([^\s']+)/g;
/** Logs that are not files. */
const NOT_OPENED = /^(off|stderr)$|^(syslog|memory):/;

/**
 * Returns absolute paths. `text` is the configuration, `command` the command line, and `build` the output of `nginx -V`.
 * The built-in paths always count, because a directive may replace one for only a part of the configuration.
 */
export function listWrittenPaths(text: string, command: readonly string[], build: string): string[] {
  const prefix = optionValues(command, ["-p"]).at(-1) ?? builtInPrefix(build);
  const paths = [
    ...[text, ...listDisabledDirectives(text), ...optionValues(command, ["-g"]).map(fromPath)].flatMap(
      listConfiguredPaths,
    ),
    ...optionValues(command, ["-e"]),
    ...[...build.matchAll(PATH_OPTION)].map(([, path = ""]) => path),
  ];
  return [...new Set(paths)]
    .filter((path) => !NOT_OPENED.test(path))
    .map((path) => (isAbsolute(path) ? path : `${prefix}/${path}`));
}

function listConfiguredPaths(text: string): string[] {
  const paths: string[] = [];
  for (const { name, values } of readStatements(text)) {
    const [argument = ""] = values;
    // Only the workers open an access log whose name has a variable. The other directives take `$` literally.
    const isOpenedByWorkers = name === "access_log" && argument.includes("$");
    if (PATH_DIRECTIVE.test(name) && argument && !isOpenedByWorkers) paths.push(argument);
    if (name === "listen" && argument.startsWith("unix:")) paths.push(argument.slice("unix:".length));
  }
  return paths.map(toPath);
}
