/** The limits of join tokens. Times are milliseconds since 1970. */
import type { JoinTokenRecord } from "../cib/credentials.js";
import type { Millis } from "../model/duration.js";

export const DEFAULT_TOKEN_TTL_MS: Millis = 3_600_000;
export const MAX_TOKEN_TTL_MS: Millis = 24 * 3_600_000;
export const MAX_TOKEN_USES = 128;
export const MAX_TOKENS = 64;
export const NEW_TOKEN_HINT = "create a new join token on a member with: crm cluster token";

const MAX_CLOCK_SKEW_MS: Millis = 60_000;

/**
 * Also drops tokens created in the future: a clock that was wrong must not extend their lifetime.
 * `now` is in milliseconds since the epoch.
 */
export function unexpiredTokens(tokens: readonly JoinTokenRecord[], now: number): readonly JoinTokenRecord[] {
  return tokens.filter(({ created, expires }) => created - MAX_CLOCK_SKEW_MS <= now && now < expires);
}
