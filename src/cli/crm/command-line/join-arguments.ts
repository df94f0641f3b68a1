/** Joins command arguments back into a line, either for the crm syntax parser or for the configuration history. */
import { isSecretName, OBSCURED } from "../../../core/cib/secrets/passwords.js";
import { obscureWebhooks } from "../../../core/cib/secrets/url-secrets.js";
import { hasLookalike } from "../../../formats/common/lookalikes.js";

/** Restores the quotes that the user's shell removed. In `name=value`, only the value is quoted. */
export function joinAsCrmSyntax(words: readonly string[]): string {
  return words.map(quoteArgument).join(" ");
}

function quoteArgument(word: string): string {
  // Scripts written for crmsh pass `\#uname`, and expect the parser to remove the backslash.
  // The value of a pair may have had quotes, so a lookalike in it is data. In any other word, the lexer refuses it.
  const hasQuotedValue = /^[\w.$-]+=/.test(word) && hasLookalike(word);
  if (/^(\\#)?[^ \t\r\n"'\\]+$/.test(word) && !hasQuotedValue) return word;
  const [, name = "", value = ""] = /^([^\s"'\\=]+=)?(.*)$/s.exec(word) ?? [];
  return `${name}"${value.replace(/["\\]/g, "\\$&")}"`;
}

/**
 * Returns the line without passwords and recipients, because it goes into the history and the journal. `command` is the
 * full name, such as `crm configure alert`. The daemon masks the URLs of other commands.
 */
export function joinMasked(command: string, args: readonly string[]): string {
  const words = args.map((word, index) => (isSecretNameArgument(args[index - 1]) ? OBSCURED : maskSecret(word)));
  return [command, ...(command === "crm configure alert" ? words.map(maskAlertArgument) : words)].join(" ");
}

/** Returns an argument of `alert`, with recipients and webhooks obscured. A recipient follows `to` or `to {`. */
function maskAlertArgument(word: string, index: number, words: readonly string[]): string {
  const keyword = words[index - 1] === "{" ? words[index - 2] : words[index - 1];
  return keyword?.toLowerCase() === "to" && word !== "{" ? OBSCURED : obscureWebhooks(word);
}

/**
 * Returns whether the previous word names a secret, as in `param fence-lb1 set password XYZ` or `set fence-lb1.password
 * XYZ`.
 */
function isSecretNameArgument(previousWord = ""): boolean {
  // This token is a timeout.
  if (previousWord === "totem.token") return false;
  return isSecretName(previousWord.split(".").at(-1) ?? "") && !previousWord.includes("=");
}

function maskSecret(word: string): string {
  const equalsIndex = word.indexOf("=");
  return equalsIndex > 0 && isSecretName(word.slice(0, equalsIndex))
    ? `${word.slice(0, equalsIndex)}=${OBSCURED}`
    : word;
}
