/** Formats the outcomes as Markdown tables, and checks them against the project's goals. Pure. */
import { formatMarkdownTable, type Summary, summarize } from "../series.js";
import {
  type Contender,
  KEEPALIVED,
  KEEPALIVED_HTTP,
  KEEPALIVED_LIMIT,
  KEEPALIVED_PAIR,
  KEEPALIVED_TUNED,
  KEEPALIVED_TUNED_HTTP,
  KEEPALIVED_TWO_NETWORKS,
  PACEMAKER,
  QUORATE,
  QUORATE_FAST,
  QUORATE_HTTP,
  QUORATE_HTTP_TWO_NETWORKS,
  QUORATE_MANY,
  QUORATE_PAIR,
  QUORATE_PROCESS,
  QUORATE_TWO_NETWORKS,
} from "./contenders.js";
import {
  CABLE_FAULTS,
  type CableFault,
  type Metrics,
  type Outcome,
  PAIR_FAULTS,
  type PairFault,
  type ScenarioName,
} from "./outcome.js";
import type { SimulatedFailover } from "./simulated.js";

type Outcomes = readonly Outcome[];
export type Figure = readonly [Pick<Contender, "name">, ScenarioName, keyof Metrics];
export type Columns = Partial<Record<keyof Metrics, string>>;

export const GOAL_HEADER = ["Goal", "Measured", "At most", "Result"];
const FAULT_COLUMNS: Columns = {
  outageMs: "Outage, ms",
  failedRequests: "Failed requests",
  conflictMs: "Two nodes answered, ms",
  clientDelayMs: "Client's own delay, ms",
};
const IDLE_COLUMNS: Columns = {
  holderCpu: "CPU of the holder, ms/s",
  standbyCpu: "CPU of a standby, ms/s",
  processes: "Processes",
  spawnRate: "New processes and threads per second",
  memoryMiB: "Memory (PSS), MiB",
  maxMemoryMiB: "The same, largest node",
};
const PHASE_COLUMNS: Columns = {
  detectionMs: "Detection",
  viewChangeMs: "View change",
  joinMs: "Join",
  leaseWaitMs: "Rest of the lease",
  schedulerMs: "Scheduler",
  recordMs: "Recording the start",
  startMs: "Start",
};
const SCALE_COLUMNS: Columns = {
  holderCpu: "CPU of the holder, ms/s",
  standbyCpu: "CPU of a standby, ms/s",
  sentKilobytes: "Sent by the holder, kB/s",
  sentDatagrams: "Its datagrams per second",
};
const SOAK_COLUMNS: Columns = { viewChanges: "Membership changes", moves: "Moves", ...FAULT_COLUMNS };

const outage = (contender: Pick<Contender, "name">, scenario: ScenarioName): Figure => [
  contender,
  scenario,
  "outageMs",
];
const TUNED_MOVE = outage(KEEPALIVED_TUNED, "planned-move");

/** A description, a figure, the figure that it is divided by, and the highest acceptable result. */
const GOALS: readonly (readonly [string, Figure, Figure | undefined, number])[] = [
  ["Power cut, ms: the token timeout plus 40", outage(QUORATE, "power-cut"), undefined, 1040],
  ["HAProxy killed, ms", outage(QUORATE, "proxy-crash"), undefined, 40],
  [
    "Power cut: fast profile / keepalived with 0.1 s adverts",
    outage(QUORATE_FAST, "power-cut"),
    outage(KEEPALIVED_TUNED, "power-cut"),
    0.5,
  ],
  ["HAProxy killed / planned move of keepalived with 0.1 s adverts", outage(QUORATE, "proxy-crash"), TUNED_MOVE, 0.5],
  ["Planned move / that of keepalived with 0.1 s adverts", outage(QUORATE, "planned-move"), TUNED_MOVE, 0.5],
  ["Power cut: 250 addresses / one", outage(QUORATE_MANY, "power-cut"), outage(QUORATE, "power-cut"), 1.2],
  ["Memory / Pacemaker's", [QUORATE, "idle", "memoryMiB"], [PACEMAKER, "idle", "memoryMiB"], 1],
  ["Idle CPU of the holder / Pacemaker's", [QUORATE, "idle", "holderCpu"], [PACEMAKER, "idle", "holderCpu"], 1],
  ["Idle CPU of a standby / Pacemaker's", [QUORATE, "idle", "standbyCpu"], [PACEMAKER, "idle", "standbyCpu"], 1],
  [
    "Idle CPU of the holder: fast profile / Pacemaker's",
    [QUORATE_FAST, "idle", "holderCpu"],
    [PACEMAKER, "idle", "holderCpu"],
    4,
  ],
  [
    "Idle CPU of a standby: fast profile / Pacemaker's",
    [QUORATE_FAST, "idle", "standbyCpu"],
    [PACEMAKER, "idle", "standbyCpu"],
    4,
  ],
  ["Processes on the idle holder", [QUORATE, "idle", "processes"], undefined, 4],
];

export function formatComparison(outcomes: Outcomes): string {
  return [
    formatMarkdownTable(GOAL_HEADER, [...checkGoals(outcomes), ...checkConflicts(outcomes)]),
    formatScenario(outcomes, "power-cut", "Power cut of the holder", FAULT_COLUMNS),
    formatScenario(outcomes, "proxy-crash", "HAProxy killed on the holder", FAULT_COLUMNS),
    formatScenario(outcomes, "crash-between-checks", "A checked service killed on the holder", FAULT_COLUMNS),
    formatScenario(outcomes, "planned-move", "Planned move", {
      ...FAULT_COLUMNS,
      brokenConnections: "Broken connections, of 10",
    }),
    formatScenario(outcomes, "idle", "Idle", IDLE_COLUMNS),
    ...formatErrors(outcomes),
  ].join("\n\n");
}

export function formatCheckComparison(outcomes: Outcomes): string {
  const ratioTo = (theirs: Contender) =>
    divide(outcomes, outage(QUORATE_HTTP, "crash-between-checks"), outage(theirs, "crash-between-checks"));
  const goals = [
    formatGoal(
      "Outage with an HTTP check, ms",
      summarizeFigure(outcomes, outage(QUORATE_HTTP, "crash-between-checks"))?.median,
      200,
    ),
    formatGoal("Outage with an HTTP check / keepalived's", ratioTo(KEEPALIVED_HTTP), 0.6),
    formatGoal("The same / keepalived's with 0.1 s adverts", ratioTo(KEEPALIVED_TUNED_HTTP), 0.6),
    formatGoal(
      "Outage with a process check, ms",
      summarizeFigure(outcomes, outage(QUORATE_PROCESS, "proxy-crash"))?.median,
      150,
    ),
  ];
  // The process check has no phase, so its runs belong to another scenario.
  const crashes = outcomes.map((each) =>
    each.scenario === "crash-between-checks" ? { ...each, scenario: "proxy-crash" as const } : each,
  );
  return [
    formatMarkdownTable(GOAL_HEADER, [...goals, ...checkConflicts(outcomes)]),
    formatScenario(crashes, "proxy-crash", "The checked service dies", FAULT_COLUMNS),
    formatScenario(outcomes, "idle", "Idle", IDLE_COLUMNS),
    ...formatErrors(outcomes),
  ].join("\n\n");
}

export function formatScale(outcomes: Outcomes, simulated: readonly SimulatedFailover[]): string {
  const header = ["Simulated nodes", "Outage, ms", "Idle datagrams per second", "Datagrams", "Messages"];
  const rows = simulated.map(({ size, outageMs, idleDatagrams, datagrams, messages }) =>
    [size, outageMs, idleDatagrams, datagrams, messages].map((value) => String(round(value))),
  );
  return [
    formatScenario(outcomes, "power-cut", "Power cut of the holder", FAULT_COLUMNS),
    formatScenario(outcomes, "power-cut", "Its phases, ms", PHASE_COLUMNS),
    formatScenario(outcomes, "idle", "Idle", SCALE_COLUMNS),
    formatMarkdownTable(header, rows),
    ...formatErrors(outcomes),
  ].join("\n\n");
}

/** Returns the table of the project's README, which has only default settings. */
export function formatOverview(outcomes: Outcomes): string {
  const cell = (figure: Figure, unit: string) => {
    const median = summarizeFigure(outcomes, figure)?.median;
    return median === undefined ? "" : `${round(median)} ${unit}`;
  };
  const outages = (scenario: ScenarioName) =>
    [QUORATE, PACEMAKER, KEEPALIVED].map((each) => cell(outage(each, scenario), "ms"));
  const idle = (metric: keyof Metrics, unit: string) =>
    [QUORATE, PACEMAKER, KEEPALIVED].map((each) => cell([each, "idle", metric], unit));
  return formatMarkdownTable(
    ["", "Quorate", "Pacemaker and corosync", "keepalived"],
    [
      ["Outage after a power cut", ...outages("power-cut")],
      ["Outage after HAProxy crashes", ...outages("proxy-crash")],
      [
        "Connections that a planned move breaks",
        ...[QUORATE, PACEMAKER, KEEPALIVED].map((each) => cell([each, "planned-move", "brokenConnections"], "of 10")),
      ],
      ["Memory of a node", ...idle("memoryMiB", "MiB")],
      ["CPU of the idle holder", ...idle("holderCpu", "ms/s")],
    ],
  );
}

/**
 * Returns the tables that compare a Quorate pair with a keepalived pair. A gap in which no request fails is no outage,
 * so the goal is then met whichever gap is longer.
 */
export function formatPairComparison(outcomes: Outcomes): string {
  const rows = (Object.keys(PAIR_FAULTS) as PairFault[]).map((fault) => {
    const both = (metric: keyof Metrics) =>
      [QUORATE_PAIR, KEEPALIVED_PAIR].map((each) => summarizeFigure(outcomes, [each, fault, metric]));
    const [ours, theirs] = both("outageMs");
    const failed = both("failedRequests");
    const result = ours && theirs ? verdict(ours.median <= theirs.median || failed[0]?.max === 0) : "not measured";
    return [PAIR_FAULTS[fault], ...[ours, theirs, ...failed].map(formatRange), result];
  });
  const header = ["Quorate's outage, ms", "keepalived's, ms", "Quorate's failed requests", "keepalived's"];
  const oneNetwork = formatMarkdownTable(["Fault", ...header, "Never longer"], rows);
  return [oneNetwork, formatPulledCables(outcomes), ...formatErrors(outcomes)].join("\n\n");
}

function formatPulledCables(outcomes: Outcomes): string {
  const ours = [QUORATE_HTTP_TWO_NETWORKS, QUORATE_TWO_NETWORKS];
  const rows = (Object.keys(CABLE_FAULTS) as CableFault[]).map((fault) => {
    const outages = [...ours, KEEPALIVED_TWO_NETWORKS].map((each) => summarizeFigure(outcomes, outage(each, fault)));
    const failedRuns = outcomes.filter(({ scenario, error }) => scenario === fault && error !== undefined);
    const hasFailed = failedRuns.some(({ contender }) => ours.some(({ name }) => name === contender));
    const result = hasFailed || !outages.includes(undefined) ? verdict(!hasFailed) : "not measured";
    return [CABLE_FAULTS[fault], ...outages.map(formatRange), result];
  });
  const header = ["Outage of `setup address --check`, ms", "`setup load-balancer`, ms", "keepalived with curl, ms"];
  return formatMarkdownTable(["Pulled on two networks", ...header, "Quorate serves"], rows);
}

export function formatTokenSearch(outcomes: Outcomes, soakSeconds: number): string {
  const soaks = formatScenario(outcomes, "soak", `${soakSeconds} s without a fault`, SOAK_COLUMNS);
  // Only the shortest stable token has its power cut.
  const name = outcomes.find(({ scenario }) => scenario === "power-cut")?.contender;
  if (name === undefined) return [soaks, "No token was stable.", ...formatErrors(outcomes)].join("\n\n");
  const ratio = divide(outcomes, outage({ name }, "power-cut"), outage(KEEPALIVED_LIMIT, "power-cut"));
  return [
    soaks,
    formatScenario(outcomes, "power-cut", "Power cut with the shortest stable token", FAULT_COLUMNS),
    ...(ratio === undefined ? [] : [`The outage is ${ratio.toFixed(2)} times keepalived's.`]),
    ...formatErrors(outcomes),
  ].join("\n\n");
}

/** Returns true for a soak in which no request failed, and neither the address nor the membership changed. */
export function isStable({ error, metrics }: Outcome): boolean {
  return error === undefined && !(metrics.failedRequests || metrics.moves || metrics.viewChanges || metrics.conflictMs);
}

function checkGoals(outcomes: Outcomes): readonly string[][] {
  return GOALS.map(([description, figure, divisor, limit]) => {
    const value = divisor ? divide(outcomes, figure, divisor) : summarizeFigure(outcomes, figure)?.median;
    return formatGoal(description, value, limit);
  });
}

export function formatGoal(description: string, value: number | undefined, limit: number): string[] {
  const format = (number: number) => String(Number(number.toFixed(2)));
  if (value === undefined) return [description, "", format(limit), "not measured"];
  return [description, format(value), format(limit), verdict(value <= limit)];
}

/**
 * Returns the table row for the goal that two nodes never answer at once, or no row if that was not measured. A single
 * conflict misses the goal, so the row shows the worst run instead of the median.
 */
function checkConflicts(outcomes: Outcomes): readonly string[][] {
  const ours = outcomes.filter(({ contender }) => contender.startsWith(QUORATE.name));
  const totals = ours.flatMap(({ metrics }) => metrics.totalConflictMs ?? []);
  if (totals.length === 0) return [];
  const worstMs = Math.ceil(Math.max(...totals));
  const description = `Time for which two nodes answered at once, during and between ${totals.length} faults, ms`;
  return [[description, String(worstMs), "0", verdict(worstMs === 0)]];
}

function verdict(isMet: boolean): string {
  return isMet ? "met" : "**missed**";
}

export function divide(outcomes: Outcomes, dividend: Figure, divisor: Figure): number | undefined {
  const [ours, theirs] = [dividend, divisor].map((figure) => summarizeFigure(outcomes, figure)?.median);
  return ours === undefined || !theirs ? undefined : ours / theirs;
}

export function summarizeFigure(outcomes: Outcomes, [{ name }, scenario, metric]: Figure): Summary | undefined {
  const runs = outcomes.filter((each) => each.contender === name && each.scenario === scenario);
  return summarize(runs.flatMap(({ metrics }) => metrics[metric] ?? []));
}

export function formatScenario(outcomes: Outcomes, scenario: ScenarioName, title: string, columns: Columns): string {
  const runs = outcomes.filter((each) => each.scenario === scenario && each.error === undefined);
  const names = [...new Set(runs.map(({ contender }) => contender))].sort(
    new Intl.Collator("en", { numeric: true }).compare,
  );
  const rows = names.map((name) => [
    name,
    ...(Object.keys(columns) as (keyof Metrics)[]).map((metric) =>
      formatRange(summarizeFigure(runs, [{ name }, scenario, metric])),
    ),
    String(runs.filter(({ contender }) => contender === name).length),
  ]);
  return formatMarkdownTable([title, ...Object.values(columns), "Runs"], rows);
}

export function formatErrors(outcomes: Outcomes): readonly string[] {
  return outcomes.flatMap(({ contender, scenario, error }) =>
    error === undefined ? [] : `**A run failed** (${contender}; ${scenario}): ${error.split("\n")[0]}`,
  );
}

function formatRange(summary: Summary | undefined): string {
  if (!summary) return "";
  const [median, min, max] = [summary.median, summary.min, summary.max].map(round);
  return min === max ? `${median}` : `${median} (${min} to ${max})`;
}

function round(value: number): number {
  return Number(value.toFixed(value < 10 ? 1 : 0));
}
