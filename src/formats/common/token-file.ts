/** The token of a provider's API. A set-up stores it as a secret of each address, and forgets where it came from. */
import type { SecretValues } from "../../core/cib/revisions/revision.js";
import { LIMITS } from "../../core/cib/validation/limits.js";
import type { ResourceId } from "../../core/model/names.js";
import type { Position } from "./problem.js";

/** The key `token-file` of a set-up in quorate.yaml. */
export interface TokenFile {
  /** Absolute. */
  readonly path: string;
  /** The addresses that get the token. */
  readonly resources: readonly ResourceId[];
  readonly position: Position;
}

export const TOKEN_SYNTAX = "one line of printable ASCII characters";

/** Returns the token without the white space around it, or undefined if the text is not `TOKEN_SYNTAX`. */
export function parseToken(text: string): string | undefined {
  const token = text.trim();
  return /^[ -~]+$/.test(token) && token.length <= LIMITS.valueBytes ? token : undefined;
}

export function tokenSecrets(resources: readonly ResourceId[], token: string): SecretValues {
  return Object.fromEntries(resources.map((id) => [id, { token }]));
}
