/** Times the scheduler as a daemon runs it: without process start-up or parsing, and after JIT warm-up. */
import { readFileSync } from "node:fs";
import { runScheduler } from "../../../src/core/scheduler/pipeline.js";
import { readCib, toSchedulerInput } from "../../../src/formats/cib-xml/reader.js";
import { summarize } from "../series.js";
import { TURNS_MS } from "./rounds.js";

const FOR_THE_COMPILER = 2;

/**
 * Returns the median of up to `most` scheduler runs, in milliseconds. Undefined if the time limit expired during
 * warm-up.
 */
export function warmSchedule(file: string, most: number): number | undefined {
  const input = toSchedulerInput(readCib(readFileSync(file, "utf8"), file, { notes: false }), 0);
  const times: number[] = [];
  const began = performance.now();
  while (times.length < most + FOR_THE_COMPILER && (times.length === 0 || performance.now() - began < TURNS_MS)) {
    const before = performance.now();
    runScheduler(input);
    times.push(performance.now() - before);
  }
  return summarize(times.slice(FOR_THE_COMPILER))?.median;
}
