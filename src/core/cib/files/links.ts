/** The rule for managed symbolic links: each points directly to a managed regular file. */
import { shellLine, shellQuote } from "../../model/shell.js";
import { quoteInput } from "../validation/issue.js";
import { FILE_LIMITS, findFile, type ManagedFile } from "./managed-files.js";

/**
 * Returns the absolute path to which a link at `path` points, or undefined if the text alone does not tell. A `..` after
 * a name depends on whether that name is a link. The directory of a managed path never has one.
 */
export function resolveLink(path: string, target: string): string | undefined {
  if (target.length > FILE_LIMITS.pathLength || /(^|\/)\.?$/.test(target)) return undefined;
  const names = target.split("/").filter((name) => name !== "" && name !== ".");
  const directory = target.startsWith("/") ? [] : path.split("/").slice(1, -1);
  while (names[0] === "..") {
    names.shift();
    directory.pop();
  }
  return names.includes("..") ? undefined : ["", ...directory, ...names].join("/");
}

/** Returns the absolute path to which a version points, or undefined if it is no link. */
export function linkTarget({ path, special }: Pick<ManagedFile, "path" | "special">): string | undefined {
  return special?.kind === "link" ? resolveLink(path, special.target) : undefined;
}

/**
 * Returns an error if a change of the `changed` paths leaves a link in `files` without its file. Other links are not
 * examined, so that one which a merge of partitions has broken does not block every rollout. `nameOf` returns the word
 * for a resource in the advised command.
 */
export function findBrokenLink(
  files: readonly ManagedFile[],
  changed: readonly string[],
  nameOf = (id: string) => id,
): string | undefined {
  for (const { path, special, resources } of files) {
    if (special?.kind !== "link") continue;
    const target = resolveLink(path, special.target);
    if (target === undefined)
      return `the link ${path} points to ${quoteInput(special.target)}: use the absolute path of a managed file`;
    const file = findFile(files, target);
    if (file && !file.special) continue;
    if (changed.includes(path)) {
      const add = shellLine(["crm", "file", "add", path, ...resources.flatMap((id) => ["--resource", nameOf(id)])]);
      const remedy = file ? "point it to one" : `to manage both, run: ${add}`;
      return `the link ${path} points to ${quoteInput(target)}, which is not a managed regular file; ${remedy}`;
    }
    if (changed.includes(target))
      return `the managed link ${path} points to ${target}: delete the link and push that, or run \`crm file remove ${shellQuote(path)}\``;
  }
  return undefined;
}
