/** Checks the results against the project's goals for clusters without a fence device. Pure. */
import { formatNumber } from "../series.js";
import { baselineOf, CONTENDERS, type Contender } from "./contenders.js";
import type { Metric } from "./outcome.js";
import { buildRows, type RunResult } from "./report.js";

export interface Goal {
  readonly contender: string;
  readonly description: string;
  readonly measured: string;
  readonly isMet: boolean;
}

/** The longest outage after a power cut, as a fraction of keepalived's. */
const MAX_RATIO = { default: 0.45, fast: 0.75 };

/** Metrics that must be 0 in every run of the scenarios. */
const ZERO_GOALS: readonly { description: string; scenarios: RegExp; metric: Metric; unit: string }[] = [
  { description: "two nodes never answer at once", scenarios: /./, metric: "conflict", unit: "ms" },
  { description: "losing an idle node fails no request", scenarios: /^J/, metric: "failed", unit: "failed" },
  { description: "no failover while every core is busy", scenarios: /^K/, metric: "moves", unit: "moves" },
];

/** Omits goals for which nothing was measured. A run that ended with an error is a missed goal. */
export function checkGoals(results: readonly RunResult[]): readonly Goal[] {
  const failedRuns = results.flatMap(({ contender, scenario, run, error }) => {
    const description = `run ${run} of ${scenario} completes`;
    return error === undefined ? [] : [{ contender, description, measured: error, isMet: false }];
  });
  const leased = CONTENDERS.filter(({ isLeased, topology }) => isLeased && topology !== "pair");
  return [
    ...leased.flatMap((contender) => checkOutage(contender, results)),
    ...ZERO_GOALS.flatMap((goal) => leased.flatMap(({ name }) => checkZero(goal, name, results))),
    ...leased.flatMap((contender) => checkIdleCpu(contender, results)),
    ...failedRuns,
  ];
}

function checkOutage(contender: Contender, results: readonly RunResult[]): readonly Goal[] {
  const powerCuts = results.filter(({ scenario }) => scenario === "A");
  const row = buildRows(powerCuts, "downtime").find((each) => each.contender === contender.name);
  if (row?.ratio === undefined) return [];
  const limit = MAX_RATIO[contender.timing === "fast" ? "fast" : "default"];
  const description = `outage after a power cut at most ${limit} of ${baselineOf(contender)}`;
  const measured = `${formatNumber(row.ratio)} (runs: ${row.n})`;
  return [{ contender: contender.name, description, measured, isMet: row.ratio <= limit }];
}

function checkZero(
  goal: (typeof ZERO_GOALS)[number],
  contender: string,
  results: readonly RunResult[],
): readonly Goal[] {
  const relevant = results.filter(({ scenario }) => goal.scenarios.test(scenario));
  const row = buildRows(relevant, goal.metric).find((each) => each.contender === contender);
  if (!row) return [];
  const measured = `${Math.ceil(row.max)} ${goal.unit} at worst (runs: ${row.n})`;
  return [{ contender, description: goal.description, measured, isMet: row.max === 0 }];
}

function checkIdleCpu({ name, timing }: Contender, results: readonly RunResult[]): readonly Goal[] {
  return ["G", "I"].flatMap((letter) => {
    const rows = buildRows(
      results.filter(({ scenario }) => scenario === letter),
      "cpu",
    );
    const [ours, theirs] = [name, "pacemaker-default"].map(
      (each) => rows.find((row) => row.contender === each)?.median,
    );
    if (timing !== "default" || ours === undefined || theirs === undefined) return [];
    const measured = `${formatNumber(ours)} against ${formatNumber(theirs)} ms/s`;
    return [
      { contender: name, description: `idle CPU (${letter}) at most Pacemaker's`, measured, isMet: ours <= theirs },
    ];
  });
}
