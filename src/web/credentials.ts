/** The token and the TLS certificate. Their files are read again periodically, so that renewals need no restart. */
import { createHash, timingSafeEqual } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { createSecureContext } from "node:tls";
import { shellQuote } from "../core/model/shell.js";
import { decodeText, findEncodingProblem } from "../core/model/text.js";

const RELOAD_MS = 2000;
const MIN_TOKEN_LENGTH = 16;

export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

/** Throws if the file is unreadable, open to all users, or holds a token that could be guessed. */
export function readToken(file: string): string {
  const token = decodeText(readFileSync(file)).trim();
  if (statSync(file).mode & 0o006)
    throw new Error(`all users have access to ${file}: run \`chmod o= ${shellQuote(file)}\``);
  const problem = findEncodingProblem(token);
  if (problem) throw new Error(`${file}: ${problem}`);
  if (token.length < MIN_TOKEN_LENGTH || !/^[!-~]+$/.test(token)) {
    throw new Error(
      `${file} must contain one access token of at least ${MIN_TOKEN_LENGTH} ASCII characters without spaces: ` +
        `run \`openssl rand -hex 32 >${shellQuote(file)}\``,
    );
  }
  return token;
}

/** Throws if a file is unreadable or the key does not match the certificate. */
export function readKeyPair(certificateFile: string, keyFile: string): KeyPair {
  const pair = { cert: readFileSync(certificateFile, "utf8"), key: readFileSync(keyFile, "utf8") };
  try {
    if (pair.cert === "" || pair.key === "") throw new Error("a file is empty");
    createSecureContext(pair);
    return pair;
  } catch (error) {
    throw new Error(
      `${certificateFile} and ${keyFile} are not a PEM certificate and its key: ${(error as Error).message}`,
    );
  }
}

/** Calls `apply` whenever `read` returns a new value. While it throws, the previous value stays in use. */
export function watchCredential<T>(initial: T, read: () => T, apply: (value: T) => void, log: (text: string) => void) {
  let current = JSON.stringify(initial);
  let lastError = "";
  setInterval(() => {
    try {
      const value = read();
      if (JSON.stringify(value) !== current) apply(value);
      current = JSON.stringify(value);
      lastError = "";
    } catch (error) {
      const { message } = error as Error;
      if (message !== lastError) log(`keeping the previous credentials: ${message}`);
      lastError = message;
    }
  }, RELOAD_MS).unref();
}

/**
 * Checks an Authorization header in constant time. Programs send the token as a bearer token. Browsers send it as the
 * password of Basic authentication, with any user name, which needs no session and keeps the token out of URLs.
 */
export function isAuthorized(header: string | undefined, token: string): boolean {
  const [, scheme = "", value = ""] = /^(bearer|basic) +(\S+)$/i.exec(header ?? "") ?? [];
  const isBasic = scheme.toLowerCase() === "basic";
  const given = isBasic
    ? Buffer.from(value, "base64")
        .toString()
        .replace(/^[^:]*:/, "")
    : value;
  return timingSafeEqual(sha256(given), sha256(token));
}

function sha256(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
