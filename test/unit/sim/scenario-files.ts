/** Divides the scenarios in test/scenario between `npm test` and `npm run test:full`. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { productionCore } from "../../../sim/node-core.js";
import { readConfiguration } from "../../../sim/scenario/configuration-text.js";
import { runScenario } from "../../../sim/scenario/run.js";
import { requireDuration } from "../../../sim/scenario/scenario.js";
import { parseScenario, type ScenarioStep } from "../../../sim/scenario/syntax.js";

const FOLDER = join(process.env.QUORATE_ROOT ?? process.cwd(), "test", "scenario");

/** A `check` step draws its own faults and records no times, so this is a guess. */
const CHECK_MS = 60_000;

/**
 * Defines a test for each scenario of this length: it must produce the output recorded in its file. The `short` ones
 * are the shortest of each folder, which is one subject.
 */
export function testScenarios(length: "short" | "long"): void {
  const scenarios = readdirSync(FOLDER, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".scn"))
    .map((file) => {
      const text = readFileSync(join(FOLDER, file), "utf8");
      return { file, text, simulatedMs: parseScenario(text).reduce((sum, step) => sum + minimumDurationMs(step), 0) };
    })
    // Most of the simulator's work is heartbeats, so a scenario's cost follows the time that it simulates.
    .sort((a, b) => a.simulatedMs - b.simulatedMs || a.file.localeCompare(b.file));
  for (const [index, { file, text }] of scenarios.entries()) {
    const isShortest = index === scenarios.findIndex((each) => dirname(each.file) === dirname(file));
    if (length !== (isShortest ? "short" : "long")) continue;
    test(file, () => assert.equal(runScenario(text, productionCore, readConfiguration).text, text));
  }
}

/** The duration of `run for=DURATION`, or else the time of the step's last recorded event. */
function minimumDurationMs({ verb, words, expected }: ScenarioStep): number {
  if (verb === "check") return CHECK_MS;
  const duration = verb === "run" && words.find((word) => word.startsWith("for="))?.slice("for=".length);
  if (duration) return requireDuration(duration);
  return Math.max(0, ...expected.map((line) => 1000 * Number(/^\+([\d.]+)s /.exec(line)?.[1] ?? 0)));
}
