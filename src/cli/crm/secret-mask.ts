/**
 * Takes the values of secrets out of any text, whoever wrote it: `passwd=...`, `password: ...` (YAML, JSON), `name="passwd" value="..."`
 * (XML). What our own commands print has them masked already; a log may not.
 */
import { OBSCURED } from "../../core/cib/secrets.js";
import { usageError } from "../common/command-error.js";

/** `names`: of more secrets than passwords; `*` or `.*` stands for any letters. */
export function secretMask(names: readonly string[]): (text: string) => string {
  const name = ["passw*", ...names].map(expression).join("|");
  const between = String.raw`"?\s*[=:]\s*|"\s+value=`;
  const secret = new RegExp(`(?<head>(?:${name})(?:${between}))(?:${QUOTED}|${BARE})`, "g");
  return (text) => text.replace(secret, (...match) => masked(match.at(-1)));
}

/** Also as it stands within a JSON text: `\"a b\"`. */
const QUOTED = String.raw`(?<quote>\\?["'])(?:(?!\k<quote>)(?:\\.|[^\\])){0,4096}\k<quote>`;
const BARE = String.raw`[^\s,;"'\\]+`;

/** Quoted as it was, so that JSON stays JSON. */
function masked({ head = "", quote = "" }: Readonly<Record<string, string | undefined>>): string {
  return `${head}${quote}${OBSCURED}${quote}`;
}

function expression(name: string): string {
  if (!/^[\w-]+(?:\.?\*[\w-]*)*$/.test(name))
    throw usageError(`'${name}' names no secret: use letters and *, as in usern*`);
  return name.replace(/\.?\*/g, String.raw`[\w-]*`);
}
