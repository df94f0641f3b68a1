/** The token of a provider's API, and the password of a fence device. Each becomes a secret, and its file is forgotten. */
import type { SecretValues } from "../../core/cib/revisions/revision.js";
import { LIMITS, utf8Length } from "../../core/cib/validation/limits.js";
import type { ResourceId } from "../../core/model/names.js";
import type { Position } from "./problem.js";

/** The key `token-file` of a set-up in quorate.yaml, or `password-file` of a fence device. */
export interface TokenFile {
  /** Absolute. */
  readonly path: string;
  /** The addresses or devices that get the content. */
  readonly resources: readonly ResourceId[];
  readonly position: Position;
  /** The parameter of a fence device that gets the content. Absent for a token. */
  readonly passwordParameter?: string | undefined;
}

export const TOKEN_SYNTAX = "one line of printable ASCII characters";

/** Returns the token without the white space around it, or undefined if the text is not `TOKEN_SYNTAX`. */
export function parseToken(text: string): string | undefined {
  const token = text.trim();
  return /^[ -~]+$/.test(token) && token.length <= LIMITS.valueBytes ? token : undefined;
}

/** Returns the only line of the text, or undefined. Unlike a token, a password can have spaces and any letters. */
export function parsePassword(text: string): string | undefined {
  const password = text.replace(/[\r\n]+$/, "");
  const isOneLine = password.trim() !== "" && !/[\r\n\0\uFFFD]/.test(password);
  return isOneLine && utf8Length(password) <= LIMITS.valueBytes ? password : undefined;
}

export function tokenSecrets(resources: readonly ResourceId[], token: string, name = "token"): SecretValues {
  return Object.fromEntries(resources.map((id) => [id, { [name]: token }]));
}
