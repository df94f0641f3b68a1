/**
 * Runs the scheduler once for each new configuration on a node that is not the DC, and discards the result.
 *
 * The first run with a configuration copies it to the thread, checks it and resolves it. That takes several times as
 * long as a later run, and a new DC would do it while clients wait.
 */
import type { Configuration } from "../../core/cib/configuration.js";
import type { Millis } from "../../core/model/duration.js";
import { areIdentical } from "../../core/model/records.js";
import type { ScheduleInput } from "../../core/resources/scheduler/input.js";

/** Keeps the run out of the transition that follows a change. */
const DELAY_MS: Millis = 3000;

export interface RehearsalHost {
  /** Returns undefined on the DC. */
  input(): ScheduleInput | undefined;
  run(input: ScheduleInput): void;
}

export class SchedulerRehearsal {
  private parts: readonly unknown[] = [];
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly host: RehearsalHost) {}

  /**
   * Schedules a rehearsal if the configuration has changed in more than its nodes. A standby changes only the nodes. It
   * leaves the scheduler's caches valid, and its moves need the processor.
   */
  update({ nodes: _nodes, ...rest }: Configuration): void {
    const parts = Object.values(rest);
    if (areIdentical(parts, this.parts)) return;
    this.parts = parts;
    clearTimeout(this.timer);
    this.timer = setTimeout(() => {
      const input = this.host.input();
      if (input) this.host.run(input);
    }, DELAY_MS);
  }

  close(): void {
    clearTimeout(this.timer);
  }
}
