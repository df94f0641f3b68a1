/** The result of one request, which the prober prints as a line of JSON. */
import type { Millis } from "../../src/core/model/duration.js";

export interface ProbeResult {
  /** Monotonic times at which the request was scheduled, sent and completed. */
  readonly dueMs: Millis;
  readonly sentMs: Millis;
  readonly endedMs: Millis;
  /** The address that was asked. */
  readonly host: string;
  /** The name of the web server that responded. Absent if the request failed, and for DNS. */
  readonly servedBy?: string;
  /** A one-line error. Absent if the request succeeded. */
  readonly error?: string;
}
