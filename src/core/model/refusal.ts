/** The error with which the cluster rejects a request. */

/**
 * All codes except `outcome-unknown` mean that this attempt was not and will not be applied. The numbers are the
 * corresponding exit codes of the command-line tools.
 */
export const REFUSAL_CODES = [
  "no-such-object", // 105
  "no-quorum", // 106
  "unsafe", // 107
  "already-exists", // 108
  "conflict", // 103
  "invalid", // 78
  "not-connected", // 102
  "outcome-unknown", // 112
  "failed",
  "not-permitted", // 4
  "try-again", // 75
] as const;

export type RefusalCode = (typeof REFUSAL_CODES)[number];

export interface Refusal {
  readonly code: RefusalCode;
  readonly message: string;
}
