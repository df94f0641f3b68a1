/** Times the scheduler as a daemon runs it: without process start-up or parsing, and after JIT warm-up. */
import { readFileSync } from "node:fs";
import { runScheduler } from "../../../src/core/resources/scheduler/pipeline.js";
import { readCib, toSchedulerInput } from "../../../src/formats/cib-xml/reader.js";
import { summarize } from "../series.js";
import { TIME_LIMIT_MS } from "./rounds.js";

const WARM_UP_RUNS = 2;

/**
 * Returns the median of up to `maxRuns` scheduler runs, in milliseconds. Undefined if the time limit expired during
 * warm-up.
 */
export function measureWarmScheduler(file: string, maxRuns: number): number | undefined {
  const input = toSchedulerInput(readCib(readFileSync(file, "utf8"), file, { notes: false }), 0);
  const times: number[] = [];
  const began = performance.now();
  while (times.length < maxRuns + WARM_UP_RUNS && (times.length === 0 || performance.now() - began < TIME_LIMIT_MS)) {
    const before = performance.now();
    runScheduler(input);
    times.push(performance.now() - before);
  }
  return summarize(times.slice(WARM_UP_RUNS))?.median;
}
