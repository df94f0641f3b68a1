/** The sections of `crm_simulate`'s output. The status comes from the renderer of `crm_mon`. */
import { describeExitCode } from "../../../core/model/ocf.js";
import type { AppliedGraph } from "../../../core/resources/planner/apply-graph.js";
import type { ClusterView } from "../../../core/resources/scheduler/current.js";
import { scoreLines } from "../../../core/resources/scheduler/explain/scores.js";
import { type Action, describeAction } from "../../../core/resources/scheduler/graph.js";
import type { SchedulerRun } from "../../../core/resources/scheduler/pipeline.js";
import type { Utilization } from "../../../core/resources/scheduler/resolve/settings.js";
import { DEFAULT_DISPLAY, withSections } from "../../../status/display-options.js";
import { historyLines } from "../../../status/text/history-lines.js";
import { item, joinSections, type Line, line, plainText } from "../../../status/text/lines.js";
import { attributeLines, nodeLines } from "../../../status/text/node-lines.js";
import { resourceLines } from "../../../status/text/resource-lines.js";
import { maintenanceLines } from "../../../status/text/summary-lines.js";
import type { SimulateOptions } from "./options.js";

const DISPLAY = withSections({ ...DEFAULT_DISPLAY, inactive: true }, ["attributes", "failcounts"]);

export function bullet(text: string): string {
  return `  * ${text}`;
}

export function statusLines(view: ClusterView, { attributes, failCounts }: SimulateOptions): readonly string[] {
  const status = { view };
  const sections = [
    nodeLines(status, DISPLAY),
    resourceLines(status, DISPLAY),
    attributes ? attributeLines(status, DISPLAY) : [],
    failCounts ? historyLines(status, DISPLAY) : [],
  ];
  return joinSections([maintenanceLines(status, DISPLAY), ...sections.map(asListItem)]).map(plainText);
}

function asListItem(section: readonly Line[]): readonly Line[] {
  return section.map((spans, index) => (index === 0 ? item(1, ...spans) : line("  ", ...spans)));
}

/** Returns the output of `--show-scores` and `--show-utilization`, or undefined if neither is given. */
export function placementSection(run: SchedulerRun, { scores, utilization }: SimulateOptions) {
  if (!scores && !utilization) return undefined;
  const titles = [...(scores ? ["Assignment Scores"] : []), ...(utilization ? ["Utilization Information"] : [])];
  const lines = [...(scores ? scoreLines(run) : []), ...(utilization ? utilizationLines(run) : [])];
  return { heading: `${titles.join(" and ")}:`, lines };
}

function utilizationLines({ settings, observation, solution }: SchedulerRun): readonly string[] {
  const nodes = settings.nodes.map(({ name, capacity }) => ({ name, capacity, remaining: { ...capacity } }));
  const usage = observation.instances.flatMap(({ index, historyId, resource: { utilization } }) => {
    const node = nodes[solution.placement[index]?.node ?? -1];
    const requirements = Object.entries(utilization);
    if (!node || requirements.length === 0) return [];
    for (const [name, amount] of requirements) node.remaining[name] = (node.remaining[name] ?? 0) - amount;
    return `${historyId} utilization on ${node.name}:${formatUtilization(utilization)}`;
  });
  return [
    ...nodes.map(({ name, capacity }) => `Original: ${name} capacity:${formatUtilization(capacity)}`),
    ...usage,
    ...nodes.map(({ name, remaining }) => `Remaining: ${name} capacity:${formatUtilization(remaining)}`),
  ];
}

function formatUtilization(utilization: Utilization): string {
  return Object.entries(utilization)
    .map(([name, amount]) => ` ${name}=${amount}`)
    .join("");
}

/**
 * Returns a line for each executed action, and for an abort. Pseudo actions are left out: they only join edges of the
 * graph.
 */
export function executionLines({ executed, abortedBy }: AppliedGraph): readonly string[] {
  const lines = executed.filter((action) => action.kind !== "pseudo").map(actionLine);
  if (abortedBy) {
    const { action, rc } = abortedBy;
    lines.push(`Transition aborted: ${describeAction(action)} returned ${rc} (${describeExitCode(rc)})`);
  }
  return lines.map(bullet);
}

function actionLine(action: Action): string {
  if (action.kind === "fence") return `Fencing ${action.node} (${action.action})`;
  if (action.kind !== "resource") return `Cluster action:  ${describeAction(action)}`;
  const interval = action.interval > 0 ? `=${action.interval}` : "";
  return `Resource action: ${action.resource.padEnd(15)} ${action.operation}${interval} on ${action.node}`;
}
