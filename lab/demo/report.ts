/** Formats the demo's measurements as text and JSON. */
import { writeFileSync } from "node:fs";
import type { Millis } from "../../src/core/model/duration.js";
import { formatMs, formatOutage } from "../measure/outage.js";
import type { StepReport } from "./tour.js";

export interface DemoReport {
  readonly proxy: string;
  /** The time from launch (after the build) to the first successful request. */
  readonly firstServedMs: Millis;
  readonly steps: readonly StepReport[];
  /** The number of samples in which two nodes held the floating address. */
  readonly addressConflicts: number;
  readonly problems: readonly string[];
}

/** A prober stall this long can hide an outage or look like one. */
const STALL_WARNING_MS: Millis = 50;

export function formatStep({ step, summary, outage, problem }: StepReport): readonly string[] {
  const lines = [`* ${step}: ${formatOutage(outage)}`];
  if (summary) lines.push(`    ${summary}`);
  if (outage.firstError !== undefined) lines.push(`    first error: ${outage.firstError}`);
  if (outage.proberLateMs > STALL_WARNING_MS)
    lines.push(`    note: the test client stalled for ${formatMs(outage.proberLateMs)}`);
  if (problem !== undefined) lines.push(`    FAILED: ${problem}`);
  return lines;
}

export function writeJson(file: string, report: DemoReport): void {
  writeFileSync(file, `${JSON.stringify(report, undefined, 2)}\n`);
}
