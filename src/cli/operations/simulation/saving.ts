/** Saves the input, the result and the transition graph of a simulation. */

import { writeFileSync } from "node:fs";
import { writePrivateFile } from "../../../agents/safe-path.js";
import type { Configuration } from "../../../core/cib/configuration.js";
import { effectiveValues } from "../../../core/cib/options/attribute-sets.js";
import { changeUnconditionalSets } from "../../../core/cib/options/changes.js";
import { errorMessage } from "../../../core/model/invariant.js";
import { hasWatchdog, type ScheduleInput } from "../../../core/scheduler/input.js";
import type { SchedulerRun } from "../../../core/scheduler/pipeline.js";
import { commandFailed, usageError } from "../../common/command-error.js";
import type { SimulateOptions, SimulationSource } from "./options.js";
import type { LoadedCluster } from "./source.js";

/** Checks, before the scheduler runs, that `--in-place` is possible. */
export function checkInPlace({ inPlace, source }: SimulateOptions, { document }: LoadedCluster): void {
  if (!inPlace) return;
  if (source.kind !== "file") throw usageError("--in-place requires an input file: add -x FILE");
  if (!document)
    throw usageError("--in-place cannot store a status in a YAML file: use -O FILE to save the result as XML");
}

export async function saveInput(path: string, source: LoadedCluster, input: ScheduleInput): Promise<void> {
  writeOutput(path, await cibText(source, input));
}

export async function saveGraphs(
  { saveGraph, saveDot, allActions }: SimulateOptions,
  run: SchedulerRun,
): Promise<void> {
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

export async function saveResult(options: SimulateOptions, source: LoadedCluster, input: ScheduleInput): Promise<void> {
  const paths = [options.saveOutput, options.inPlace ? sourcePath(options.source) : undefined];
  for (const path of paths) if (path !== undefined) writeOutput(path, await cibText(source, input));
}

function sourcePath(source: SimulationSource): string | undefined {
  return source.kind === "file" ? source.path : undefined;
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
  try {
    if (path === "-") writeFileSync(1, text);
    else writePrivateFile(path, text);
  } catch (error) {
    throw commandFailed(`cannot write ${path}: ${errorMessage(error)}`);
  }
}
