/**
 * Runs `crm_simulate`: reads the cluster, modifies it, schedules, simulates the transition and saves the results.
 */

import { writeFileSync } from "node:fs";
import { writePrivateFile } from "../../../agents/safe-path.js";
import type { Configuration } from "../../../core/cib/configuration.js";
import { effectiveValues } from "../../../core/cib/options/attribute-sets.js";
import { changeUnconditionalSets } from "../../../core/cib/options/changes.js";
import { parseTime } from "../../../core/model/iso8601.js";
import { type AppliedGraph, applyGraph } from "../../../core/resources/planner/apply-graph.js";
import { currentView, observedView } from "../../../core/resources/scheduler/current.js";
import { outageLines } from "../../../core/resources/scheduler/explain/outages.js";
import { transitionSummary } from "../../../core/resources/scheduler/explain/summary.js";
import type { Action } from "../../../core/resources/scheduler/graph.js";
import { hasWatchdog, type ScheduleInput } from "../../../core/resources/scheduler/input.js";
import { runScheduler, type SchedulerRun } from "../../../core/resources/scheduler/pipeline.js";
import { formatUtcTimestamp } from "../../../status/text/date.js";
import { failingAs, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { applyModifications, resolveInjectedResult } from "./modifications.js";
import type { InjectedResult, SimulateOptions } from "./options.js";
import { bullet, executionLines, placementSection, statusLines } from "./report.js";
import { type LoadedCluster, readSource } from "./source.js";

export interface SimulationOutput {
  /** For standard output. */
  readonly lines: readonly string[];
  /** For standard error. */
  readonly errorLines: readonly string[];
  /** Not 0 if the transition failed verification. */
  readonly exitCode: number;
}

/**
 * Runs a simulation, and returns its output. `loaded` replaces the source that the options name. Throws CommandError.
 */
export async function simulateCluster(options: SimulateOptions, loaded?: LoadedCluster): Promise<SimulationOutput> {
  const savesCib = options.inPlace || options.saveInput !== undefined || options.saveOutput !== undefined;
  const source = loaded ?? (await readSource(options.source, savesCib));
  checkInPlace(options, source);
  const { now = source.input.now, notice } = chooseTime(options.time, source.document?.executionDate);
  const original = { ...source.input, now };
  const { input, lines: modifications } = applyModifications(original, options.modifications);
  if (options.saveInput !== undefined) writeOutput(options.saveInput, await cibText(source, input));
  const run = options.run ? runScheduler(input) : undefined;
  const applied = run && options.simulate ? simulateTransition(run, options.failing) : undefined;
  if (run) await saveGraphs(options, run);
  const inPlacePath = options.inPlace && options.source.kind === "file" ? options.source.path : undefined;
  for (const path of [options.saveOutput, inPlacePath])
    if (path !== undefined) writeOutput(path, await cibText(source, applied?.input ?? input));

  const placement = run ? placementSection(run, options) : undefined;
  if (options.quiet) return { lines: placement?.lines ?? [], ...diagnostics(run) };
  const view = run && input === original ? observedView(run) : currentView(original);
  const sections = [
    [...notice, "Current cluster status:", ...statusLines(view, options)],
    modifications.length > 0 && ["", "Performing Requested Modifications:", ...modifications.map(bullet)],
    placement && ["", placement.heading, ...placement.lines.map(bullet)],
    run && ["", "Transition Summary:", ...transitionSummary(run, options)],
    run && options.why && outageLines(run),
    applied && ["", "Executing Cluster Transition:", ...executionLines(applied)],
    applied && ["", "Revised Cluster Status:", ...statusLines(currentView(applied.input), options)],
  ];
  return { lines: sections.flatMap((section) => section || []), ...diagnostics(run) };
}

function simulateTransition({ input, graph }: SchedulerRun, injectedFailures: readonly InjectedResult[]): AppliedGraph {
  const results = injectedFailures.map((injected) => resolveInjectedResult(input, injected));
  const fields = ["resource", "operation", "interval", "node"] as const;
  const findInjectedResult = (action: Action) =>
    results.find((result) => action.kind === "resource" && fields.every((field) => result[field] === action[field]));
  return applyGraph(input, graph, { execute: (action) => findInjectedResult(action)?.rc });
}

function diagnostics(run: SchedulerRun | undefined): Omit<SimulationOutput, "lines"> {
  const { warnings = [], violations = [] } = run ?? {};
  const messages = [
    ...warnings.map((warning) => `warning: ${warning}`),
    ...violations.map(({ message }) => `error: the transition failed verification, please report this: ${message}`),
  ];
  return { errorLines: messages, exitCode: violations.length > 0 ? ExitCode.internal : ExitCode.ok };
}

// Chooses the simulated time: `--set-datetime`, else the CIB's execution date, else the current time.

interface SimulatedTime {
  /** Milliseconds since the Unix epoch; undefined for the current time. */
  readonly now: number | undefined;
  readonly notice: readonly string[];
}

/** Prefers `requested` (ISO 8601) to the execution date saved in the CIB. Throws a usage error for an invalid time. */
export function chooseTime(requested: string | undefined, executionDateMs: number | undefined): SimulatedTime {
  if (requested !== undefined) {
    const now = parseTime(requested);
    if (now === undefined) throw usageError(`invalid time '${requested}': use ISO 8601, such as 2030-01-31T12:00:00Z`);
    return { now, notice: [`Setting effective cluster time: ${requested}`] };
  }
  if (executionDateMs === undefined) return { now: undefined, notice: [] };
  return {
    now: executionDateMs,
    notice: [`Using the original execution date of: ${formatUtcTimestamp(executionDateMs)}`],
  };
}

// Saves the input, the result and the transition graph of a simulation.

/** Checks, before the scheduler runs, that `--in-place` is possible. */
function checkInPlace({ inPlace, source }: SimulateOptions, { document }: LoadedCluster): void {
  if (!inPlace) return;
  if (source.kind !== "file") throw usageError("--in-place requires an input file: add -x FILE");
  if (!document)
    throw usageError("--in-place cannot store a status in a YAML file: use -O FILE to save the result as XML");
}

async function saveGraphs({ saveGraph, saveDot, allActions }: SimulateOptions, run: SchedulerRun): Promise<void> {
  if (saveGraph === undefined && saveDot === undefined) return;
  const { printDot, printGraphXml } = await import("./graph-formats.js");
  if (saveGraph !== undefined) writeOutput(saveGraph, printGraphXml(run.graph));
  if (saveDot !== undefined) writeOutput(saveDot, printDot(run.graph, allActions ? blockedSteps(run) : []));
}

function blockedSteps({ plan, observation: { instances, nodes } }: SchedulerRun): readonly string[] {
  return plan.steps
    .flat()
    .filter(({ blocked }) => blocked)
    .map(({ operation, instance, node }) => `${operation} ${instances[instance]?.historyId} on ${nodes[node]?.name}`);
}

async function cibText({ document }: LoadedCluster, input: ScheduleInput): Promise<string> {
  const { printSchedulerInput } = await import("../../../formats/cib-xml/print-status.js");
  const configuration = withWatchdog(input.configuration, hasWatchdog(input));
  return printSchedulerInput({ ...input, configuration }, document?.attributes ?? {});
}

/** Stores `haveWatchdog` as the cluster property `have-watchdog`, which is how a CIB records it. */
function withWatchdog(configuration: Configuration, haveWatchdog: boolean): Configuration {
  const set = { "have-watchdog": String(haveWatchdog) };
  if ((effectiveValues(configuration.properties)["have-watchdog"] ?? "false") === set["have-watchdog"])
    return configuration;
  return { ...configuration, properties: changeUnconditionalSets(configuration.properties, { set, remove: [] }) };
}

/** Writes to standard output for `-`. Files are private, because a CIB can contain passwords. */
function writeOutput(path: string, text: string): void {
  const write = () => (path === "-" ? writeFileSync(1, text) : writePrivateFile(path, text));
  failingAs(ExitCode.error, `cannot write ${path}`, write);
}
