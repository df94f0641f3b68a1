/**
 * Finds the secrets in URLs by their form, in any text and in linear time. A password is always one. In an alert, so is
 * everything but the host, because the URL of a webhook is all that its sender needs.
 */
import { unlessThrown } from "../../model/invariant.js";
import { OBSCURED } from "./passwords.js";

/** The second alternative is a password with an unescaped slash. Such a URL is invalid, so an error will quote it. */
const URL_PASSWORD = /(:\/\/[^\s/:[]*:)([^\s/]+|(?!\d+[/?#]|\$)[^\s@]{1,256})(?=@)/g;
/** As in `smtp_server=USER:PASSWORD@HOST`, which curl accepts without a scheme. */
const BARE_PASSWORD = /((?:^|[\s="'])[^\s:/="']+:)([^\s/]{1,256})(?=@)/g;
const URL_PARTS = /:\/\/(?:([^\s/]*)@)?([^\s/?#"']*)([^\s"']*)/g;

/** Returns the text with `******` for the password of each URL. */
export function obscureUrlPasswords(text: string): string {
  return text.replace(URL_PASSWORD, `$1${OBSCURED}`);
}

/** Returns the passwords of the URLs in the text, as written and decoded. */
export function urlPasswords(text: string): string[] {
  return [...text.matchAll(URL_PASSWORD)].flatMap(([, , password = ""]) => [
    password,
    unlessThrown(() => decodeURIComponent(password)) ?? password,
  ]);
}

/** Returns the text with only the scheme, host and port of each URL. */
export function obscureWebhooks(text: string): string {
  return obscureUrlPasswords(text)
    .replace(URL_PARTS, (url, login, host, path) => (login || path ? `://${host}/${OBSCURED}` : url))
    .replace(BARE_PASSWORD, `$1${OBSCURED}`);
}

/** Returns the secret parts of the URLs in the text: logins, paths, and the long words of a path, which can be tokens. */
export function webhookSecrets(text: string): string[] {
  const parts = [...text.matchAll(URL_PARTS)].flatMap(([, login = "", , path = ""]) => [
    login,
    path,
    ...(path.match(/[^/?&=#]{12,}/g) ?? []),
  ]);
  const barePasswords = [...text.matchAll(BARE_PASSWORD)].map(([, , password = ""]) => password);
  return [...parts.filter(Boolean), ...urlPasswords(text), ...barePasswords];
}
