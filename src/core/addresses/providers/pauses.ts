/** The pauses between two calls. They grow, so that the cluster stays within its share of the provider's limit. */
import type { Millis } from "../../model/duration.js";

export const PAUSES = {
  /** Between two readings while the provider delivers here. */
  watch: { min: 2000, max: 60_000 },
  /** Between two readings while it does not. */
  poll: { min: 300, max: 30_000 },
  /** After a failed call. */
  retry: { min: 1000, max: 40_000 },
  /** After an accepted `assign` that has not taken effect. */
  repeat: { min: 10_000, max: 60_000 },
} as const;

export function within(value: Millis, { min, max }: { readonly min: Millis; readonly max: Millis }): Millis {
  return Math.min(max, Math.max(min, value));
}
