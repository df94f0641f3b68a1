/** Our scheduler alone, as a daemon has it: no start of a program, no file to be read, and a compiler that knows it already. */
import { readFileSync } from "node:fs";
import { runScheduler } from "../../../src/core/scheduler/pipeline.js";
import { readCib, toSchedulerInput } from "../../../src/formats/cib-xml/reader.js";
import { summarize } from "../series.js";
import { TURNS_MS } from "./turns.js";

const FOR_THE_COMPILER = 2;

/**
 * The median of so many schedules of that CIB, in milliseconds; of fewer when they take long. Undefined when they take so long that
 * none was done warm.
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
