/**
 * Masks secret values in arbitrary text such as logs: `passwd=...`, `password: ...` (YAML, JSON) and `name="passwd"
 * value="..."` (XML).
 */
import { OBSCURED, WEBHOOK_URL } from "../../../core/cib/secrets/passwords.js";
import { usageError } from "../../common/command-error.js";

/** The attribute, and the short form in a file. */
const WEBHOOK = String.raw`${WEBHOOK_URL}|webhook(?=:\s*["']?http)`;

/** Returns a function that masks `passw*`, webhooks and `names`. In a name, `*` or `.*` matches any characters. */
export function secretMask(names: readonly string[]): (text: string) => string {
  const name = [WEBHOOK, ...["passw*", ...names].map(namePatternToRegex)].join("|");
  const separator = String.raw`"?\s*[=:]\s*|"\s+value=`;
  const secretPattern = new RegExp(`(?<head>(?:${name})(?:${separator}))(?:${QUOTED_VALUE}|${UNQUOTED_VALUE})`, "g");
  // The quotes are kept, so that JSON stays valid.
  return (text) => text.replace(secretPattern, `$<head>$<quote>${OBSCURED}$<quote>`);
}

/** A quoted value, including one with escaped quotes inside a JSON string: `\"a b\"`. */
const QUOTED_VALUE = String.raw`(?<quote>\\?["'])(?:(?!\k<quote>)(?:\\.|[^\\])){0,4096}\k<quote>`;
const UNQUOTED_VALUE = String.raw`[^\s,;"'\\]+`;

function namePatternToRegex(name: string): string {
  if (!/^[\w-]+(?:\.?\*[\w-]*)*$/.test(name))
    throw usageError(`invalid name pattern '${name}': use letters, digits and *, as in usern*`);
  // Without a bound, a log that repeats the start of a name would take quadratic time.
  return name.replace(/\.?\*/g, String.raw`[\w-]{0,128}`);
}
