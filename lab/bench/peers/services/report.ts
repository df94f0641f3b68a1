/** Formats the outcomes with many services as Markdown tables, and checks them against the project's goals. Pure. */
import { sum } from "../../../../src/core/model/collections.js";
import { formatMarkdownTable } from "../../series.js";
import { keepalivedWithServices, quorateWithServices } from "../contenders.js";
import { type Metrics, type Outcome, SERVICE_FAULTS, type ServiceFault } from "../outcome.js";
import {
  type Columns,
  divide,
  type Figure,
  formatErrors,
  formatGoal,
  formatScenario,
  GOAL_HEADER,
  summarizeFigure,
} from "../report.js";

const FAULT_COLUMNS: Columns = {
  movedAddresses: "Addresses moved",
  outageMs: "Outage, ms",
  slowestMs: "Longest delay, ms",
  failedRequests: "Failed requests",
  clientDelayMs: "Client's own delay, ms",
  leaseLapses: "Lease lapses",
  needlessMoves: "Moves without a cause",
};
const STANDBY_COLUMNS: Columns = {
  waitMs: "Until `--wait` returns, ms",
  idleResidentMiB: "Idle memory (RSS), MiB",
  peakResidentMiB: "Peak memory, MiB",
  drainProcesses: "Drain processes on a node",
};
const IDLE_COLUMNS: Columns = {
  applyMs: "Applying the file, ms",
  holderCpu: "CPU of the busiest node, ms/s",
  standbyCpu: "CPU of another node, ms/s",
  memoryMiB: "Memory (PSS), MiB",
  leaseLapses: "Lease lapses",
  needlessMoves: "Moves without a cause",
};

export function formatServices(outcomes: readonly Outcome[]): string {
  return [
    formatMarkdownTable(GOAL_HEADER, [...checkThirty(outcomes), ...checkHundred(outcomes)]),
    ...SERVICE_FAULTS.map(({ scenario, title }) => formatScenario(outcomes, scenario, title, FAULT_COLUMNS)),
    formatScenario(outcomes, "planned-move", "Cost of the standby", STANDBY_COLUMNS),
    formatScenario(outcomes, "idle", "Set-up, and idle", IDLE_COLUMNS),
    ...formatErrors(outcomes),
  ].join("\n\n");
}

function ours(count: number, fault: ServiceFault, metric: keyof Metrics = "outageMs"): Figure {
  return [quorateWithServices(count), fault, metric];
}

/**
 * Returns the table rows for the goals with 30 services. Times are compared by their medians. A single run misses the
 * other goals.
 */
function checkThirty(outcomes: readonly Outcome[]): string[][] {
  const worst = (metric: keyof Metrics) => summarizeFigure(outcomes, ours(30, "planned-move", metric))?.max;
  const toKeepalived = (fault: ServiceFault, metric: keyof Metrics) =>
    divide(outcomes, ours(30, fault, metric), [keepalivedWithServices(30), fault, "outageMs"]);
  return [
    formatGoal("30 services, standby: failed requests", worst("failedRequests"), 0),
    formatGoal(
      "30 services, standby: longest delay / keepalived's outage",
      toKeepalived("planned-move", "slowestMs"),
      1 / 2,
    ),
    formatGoal("30 services, standby: peak memory / idle memory", worst("memoryGrowth"), 2),
    formatGoal("30 services, standby: drain processes on a node", worst("drainProcesses"), 1),
    formatGoal("30 services, crash: outage / keepalived's", toKeepalived("proxy-crash", "outageMs"), 1 / 3),
    formatGoal("Power cut: 30 services / one", divide(outcomes, ours(30, "power-cut"), ours(1, "power-cut")), 1.2),
  ];
}

function checkHundred(outcomes: readonly Outcome[]): string[][] {
  const runs = outcomes.filter(({ contender }) => contender === quorateWithServices(100).name);
  // A run that has failed has no counts, and is the likeliest to have had lapses.
  const isComplete = runs.length > 0 && runs.every(({ error }) => error === undefined);
  const total = (metric: keyof Metrics) =>
    isComplete ? sum(runs.map(({ metrics }) => metrics[metric] ?? 0)) : undefined;
  return [
    ...SERVICE_FAULTS.map(({ scenario, title }) =>
      formatGoal(`${title}: 100 services / 30`, divide(outcomes, ours(100, scenario), ours(30, scenario)), 4),
    ),
    formatGoal("100 services: lease lapses", total("leaseLapses"), 0),
    formatGoal("100 services: moves without a cause", total("needlessMoves"), 0),
  ];
}
