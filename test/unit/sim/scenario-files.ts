/** Divides the scenarios in test/scenario between `npm test`, `test:full` and `test:nightly`. */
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
/** A scenario is long from this simulated time on, at the default token timeout. */
const LONG_MS = 180_000;
const DEFAULT_TOKEN_MS = 1000;
/** `npm test` runs these as well. They are too specific to stand for their folders. */
const ALSO_SHORT = [
  "checks/start-period-grows.scn",
  "checks/start-period-on-one-node.scn",
  "first-configuration/driver-refuses.scn",
  "lease/start-before-first-acknowledgement.scn",
  "lease/slow-holder.scn",
  "lease/slow-standby.scn",
  "maintenance/pair-meets-again.scn",
  "maintenance/start-by-hand.scn",
  "maintenance/switch-outage.scn",
  "maintenance/taken-down.scn",
  "partial-failure/executor-hangs-during-failover.scn",
  "providers/calls-without-effect.scn",
  "resources/deleted-during-stop.scn",
  "resources/deleted-with-on-fail-block.scn",
  "resources/excused-stop.scn",
  "resources/failed-recovery.scn",
  "resources/probe-and-stop-fail.scn",
  "resources/rejected-parameters.scn",
  "resources/retry-causes-no-switchover.scn",
  "resources/retry-never-promotes.scn",
  "shortage/blocked-without-fencing.scn",
  "shortage/proxy-dies-with-lease.scn",
  "shortage/start-goes-elsewhere.scn",
  "standbys/cause-ends.scn",
  "two-node-availability/carrier-lost.scn",
  "two-node-availability/maintenance-ends-without-daemon.scn",
  "two-node-availability/offer.scn",
  "witness/votes-follow-service.scn",
];

/**
 * Defines a test for each scenario of this length: it must produce the output recorded in its file. The `short` ones
 * are the shortest of each folder, which is one subject, and those of `ALSO_SHORT`.
 */
export function testScenarios(length: "short" | "medium" | "long"): void {
  const scenarios = readdirSync(FOLDER, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".scn"))
    .map((file) => {
      const text = readFileSync(join(FOLDER, file), "utf8");
      return { file, text, simulatedMs: equivalentDurationMs(parseScenario(text)) };
    })
    .sort((a, b) => a.simulatedMs - b.simulatedMs || a.file.localeCompare(b.file));
  const candidates = scenarios.filter(({ file }) => !ALSO_SHORT.includes(file));
  for (const { file, text, simulatedMs } of scenarios) {
    const shortest = candidates.find((each) => dirname(each.file) === dirname(file));
    const isShort = file === shortest?.file || ALSO_SHORT.includes(file);
    const byDuration = simulatedMs < LONG_MS ? "medium" : "long";
    if (length !== (isShort ? "short" : byDuration)) continue;
    test(file, () => assert.equal(runScenario(text, productionCore, readConfiguration).text, text));
  }
}

/** Most of the simulator's work is heartbeats, so a scenario's cost follows its time and the rate of its heartbeats. */
function equivalentDurationMs(steps: readonly ScenarioStep[]): number {
  const tokenMs = namedDurationMs(steps.find(({ verb }) => verb === "cluster")?.words ?? [], "token");
  const durationMs = steps.reduce((sum, step) => sum + minimumDurationMs(step), 0);
  return (durationMs * DEFAULT_TOKEN_MS) / (tokenMs ?? DEFAULT_TOKEN_MS);
}

function namedDurationMs(words: readonly string[], name: string): number | undefined {
  const value = words.find((word) => word.startsWith(`${name}=`))?.slice(name.length + 1);
  return value === undefined ? undefined : requireDuration(value);
}

/** The value of `for=DURATION`, or else the time of the step's last recorded event. */
function minimumDurationMs({ verb, words, expected }: ScenarioStep): number {
  if (verb === "check") return CHECK_MS;
  const durationMs = ["run", "outage", "served"].includes(verb) && namedDurationMs(words, "for");
  if (durationMs) return durationMs;
  return Math.max(0, ...expected.map((line) => 1000 * Number(/^\+([\d.]+)s /.exec(line)?.[1] ?? 0)));
}
