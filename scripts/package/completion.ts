/** Bash completion for the programs other than crm, from their `--help` output. */
import { readFileSync } from "node:fs";

/** Matches no option, because a `case` pattern cannot be empty. */
const NO_OPTION = "--no-such-option";

export function toolCompletion(name: string, help: string): string {
  const supported = help.replace(/^(Not supported|Accepted for compatibility).*:\n( .*\n)*/gm, "");
  const terms = supported.match(/(?<=^ {2})-\S+( \S+)*/gm) ?? [];
  const flags = (argument: RegExp) =>
    terms.filter((term) => argument.test(term)).flatMap((term) => term.match(/(?<!\S)--?\w[\w-]*/g) ?? []);
  const longFlags = flags(/^/).filter((flag) => flag.startsWith("--"));
  return readFileSync("deploy/bash-completion/tool", "utf8")
    .replaceAll("@NAME@", name)
    .replace("@OPTIONS@", longFlags.join(" "))
    .replace("@NODE_OPTIONS@", flags(/<node>/).join(" | ") || NO_OPTION)
    .replace("@RESOURCE_OPTIONS@", flags(/<(rsc|resource)>/).join(" | ") || NO_OPTION);
}
