/** Joins command arguments back into a line, either for the crm syntax parser or for the configuration history. */
import { isSecretName, OBSCURED } from "../../../core/cib/passwords.js";

/** Restores the quotes that the user's shell removed. In `name=value`, only the value is quoted. */
export function joinAsCrmSyntax(words: readonly string[]): string {
  return words.map(quoteArgument).join(" ");
}

function quoteArgument(word: string): string {
  // Scripts written for crmsh pass `\#uname`, and expect the parser to remove the backslash.
  if (/^(\\#)?[^\s"'\\]+$/.test(word)) return word;
  const [, name = "", value = ""] = /^([^\s"'\\=]+=)?(.*)$/s.exec(word) ?? [];
  return `${name}"${value.replace(/["\\]/g, "\\$&")}"`;
}

/** Masks passwords, because everyone who can read the configuration can read its history. */
export function joinMasked(words: readonly string[]): string {
  return words.map((word, index) => (isSecretNameArgument(words[index - 1]) ? OBSCURED : maskSecret(word))).join(" ");
}

/**
 * Whether the previous word names a secret, as in `param fence-lb1 set password XYZ` or `set fence-lb1.password XYZ`.
 */
function isSecretNameArgument(previousWord = ""): boolean {
  return isSecretName(previousWord.split(".").at(-1) ?? "") && !previousWord.includes("=");
}

function maskSecret(word: string): string {
  const equalsIndex = word.indexOf("=");
  return equalsIndex > 0 && isSecretName(word.slice(0, equalsIndex))
    ? `${word.slice(0, equalsIndex)}=${OBSCURED}`
    : word;
}
