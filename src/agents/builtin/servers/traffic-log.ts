/** Turns the counters that each monitor reads into request rates, and keeps those of the last hour. */
import {
  TRAFFIC_HISTORY_MS,
  TRAFFIC_STEP_MS,
  type Traffic,
  type TrafficSample,
} from "../../../core/protocol/traffic.js";

export interface TrafficCounters extends Pick<Traffic, "servers"> {
  /** Since the worker process started. */
  readonly requests: number;
  readonly sessions: number;
}

interface Reading extends TrafficCounters {
  readonly time: number;
  /** The requests since the first reading, across reloads. */
  readonly total: number;
}

export class TrafficLog {
  private last: Reading | undefined;
  private stepStart: Reading | undefined;
  private current: TrafficSample | undefined;
  private history: TrafficSample[] = [];

  /** Records a reading of the counters. `time` is in milliseconds since 1970. */
  record(counters: TrafficCounters, time: number): void {
    const { last, stepStart } = this;
    // After a reload, the new worker counts from zero.
    const added = counters.requests - (last && counters.requests >= last.requests ? last.requests : 0);
    const reading = { ...counters, time, total: (last?.total ?? 0) + added };
    this.last = reading;
    if (!last || !stepStart || time <= last.time) {
      this.stepStart = reading;
      return;
    }
    this.current = sampleBetween(last, reading);
    const step = time - (time % TRAFFIC_STEP_MS);
    if (step <= stepStart.time) return;
    this.history = this.history.filter((each) => each.time >= time - TRAFFIC_HISTORY_MS && each.time < step);
    this.history.push({ ...sampleBetween(stepStart, reading), time: step });
    this.stepStart = reading;
  }

  /** Returns the current traffic and the samples after `since`, or undefined before the second reading. */
  read(since: number): Traffic | undefined {
    const { current, last } = this;
    return (
      current && last && { current, history: this.history.filter(({ time }) => time > since), servers: last.servers }
    );
  }
}

function sampleBetween(earlier: Reading, { time, total, sessions }: Reading): TrafficSample {
  return { time, rate: (1000 * (total - earlier.total)) / (time - earlier.time), sessions };
}
