/** The result of one scenario on one stack. Plain data, because the lab process passes it to the report as JSON. */
import type { Millis } from "../../../src/core/model/duration.js";
import type { Window } from "../../measure/outage.js";

/** The metrics and their labels, in table order. Each scenario reports a subset. */
export const FIGURES = {
  away: "service away, ms",
  awayAgain: "away again on the way back, ms",
  failed: "failed requests",
  broken: "held connections broken, of 10",
  shared: "address on two nodes, ms",
  started: "200 resources: acknowledged to started, ms",
  recovered: "a node with its share lost: to all running again, ms",
  memory: "memory a node (PSS), MiB",
  resident: "memory a node (sum of RSS), MiB",
  processor: "processor a node, ms a second",
  wakeUps: "wake-ups a node, a second",
  packets: "sent a node, packets a second",
  sent: "sent a node, bytes a second",
  late: "the client itself was late, ms",
} as const;

export type Figure = keyof typeof FIGURES;
export type Figures = Readonly<Partial<Record<Figure, number>>>;

/** Data for the timeline. Times are relative to the injection of the fault. */
export interface Course {
  readonly lastedMs: Millis;
  readonly away: readonly Window[];
  /** Periods in which two nodes held the address. */
  readonly shared: readonly Window[];
}

export interface Outcome {
  readonly scenario: string;
  readonly figures: Figures;
  readonly course?: Course;
  /** The error that ended the scenario, in which case metrics are missing. */
  readonly trouble?: string;
}
