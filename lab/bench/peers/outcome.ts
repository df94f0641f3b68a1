/** What came of one scenario with one stack, once: plain data, for it goes from the process of a lab to that of the report. */
import type { Millis } from "../../../src/core/model/duration.js";
import type { Window } from "../../measure/outage.js";

/** What is measured, in the order of the tables. Not every scenario has every figure. */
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

/** For the timeline, from the moment at which it was hurt. */
export interface Course {
  readonly lastedMs: Millis;
  readonly away: readonly Window[];
  /** Two nodes had the address. */
  readonly shared: readonly Window[];
}

export interface Outcome {
  readonly scenario: string;
  readonly figures: Figures;
  readonly course?: Course;
  /** Why there are no figures, or not all of them. */
  readonly trouble?: string;
}
