/**
 * Returns the host's monotonic clock in fractional milliseconds. All lab processes share this clock, so their
 * timestamps are comparable.
 */
export function monotonicMs(): number {
  return Number(process.hrtime.bigint() / 1000n) / 1000;
}
