/** Divides a failover into phases, by the debug log of the new DC. Pure. */
import type { Metrics } from "./outcome.js";

export interface LogRecord {
  /** ISO 8601. */
  readonly time: string;
  readonly event?: string;
  readonly msg: string;
}

/** Each phase ends with the first record whose event and text match. The first one is the detection of the fault. */
const PHASES: readonly (readonly [keyof Metrics, RegExp])[] = [
  ["detectionMs", /^membership\.proposed /],
  ["viewChangeMs", /^membership\.installed /],
  ["joinMs", /^dc\.ready /],
  ["leaseWaitMs", /^node\.cause address leases of .* expired/],
  ["schedulerMs", /^transition\.started .*start lb-vip/],
  ["recordMs", /^operation\.dispatched dispatching start lb-vip/],
  ["startMs", /^operation\.result start lb-vip/],
];

/**
 * Returns the duration of each phase of a failover, or undefined if the log is not that of a DC that has started the
 * address. `log` begins at the fault. No log has the moment at which clients lose the address, so the detection time is
 * the remainder of `outageMs`.
 */
export function findPhases(log: readonly LogRecord[], outageMs: number): Metrics | undefined {
  const ends = PHASES.map(([, end]) =>
    Date.parse(log.find(({ event, msg }) => end.test(`${event} ${msg}`))?.time ?? ""),
  );
  if (ends.some(Number.isNaN)) return undefined;
  const begins = [(ends.at(-1) ?? 0) - outageMs, ...ends];
  return Object.fromEntries(PHASES.map(([name], index) => [name, (ends[index] ?? 0) - (begins[index] ?? 0)]));
}
