/** The error with which the cluster rejects a request. */

/**
 * Each code has a CLI exit status. All but `outcome-unknown` mean that this attempt was not and will not be applied.
 */
export type RefusalCode =
  | "outcome-unknown" // 112
  | "no-such-object" // 105
  | "no-quorum" // 106
  | "unsafe" // 107
  | "already-exists" // 108
  | "conflict" // 103
  | "invalid" // 78
  | "not-connected" // 102
  | "try-again" // 75
  | "not-permitted" // 4
  | "failed";

export interface Refusal {
  readonly code: RefusalCode;
  readonly message: string;
}
