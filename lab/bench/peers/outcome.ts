/** The result of one scenario on one stack. Plain data, because the lab process passes it to the report as JSON. */
import type { Millis } from "../../../src/core/model/duration.js";
import type { Window } from "../../measure/outage.js";

/** The metrics and their labels, in table order. Each scenario reports a subset. */
export const METRICS = {
  downtime: "downtime, ms",
  downtimeAfterUndo: "downtime after the fault was undone, ms",
  failed: "failed requests in the 10 s after the fault",
  failedLater: "failed requests after that",
  failedTotal: "failed requests",
  broken: "held connections broken, of 10",
  conflict: "two nodes answered at once, ms",
  moves: "moves of the address",
  started: "200 resources: commit to all started, ms",
  recovered: "200 resources: node lost to all recovered, ms",
  memory: "memory per node (PSS), MiB",
  resident: "memory per node (sum of RSS), MiB",
  cpu: "CPU per node, ms/s",
  wakeUps: "wake-ups per node, 1/s",
  packets: "sent per node, packets/s",
  sent: "sent per node, bytes/s",
  clientDelay: "client scheduling delay, ms",
} as const;

export type Metric = keyof typeof METRICS;
export type Metrics = Readonly<Partial<Record<Metric, number>>>;

/** Data for the timeline. Times are relative to the injection of the fault. */
export interface Timeline {
  readonly durationMs: Millis;
  readonly outages: readonly Window[];
  /** Periods in which two nodes answered for the address. */
  readonly conflicts: readonly Window[];
}

export interface Outcome {
  readonly scenario: string;
  readonly metrics: Metrics;
  readonly timeline?: Timeline;
  /** The error that ended the scenario, in which case metrics are missing. */
  readonly error?: string;
}
