/**
 * `crm configure simulate`, `plan` and `apply`: preview the effect of a change by running the scheduler on the current
 * status, and apply it.
 */

import { buildSchedulerInput } from "../../../client/scheduler-input.js";
import type { Configuration } from "../../../core/cib/configuration.js";
import { formatVersion } from "../../../core/cib/revision.js";
import { describeImpact } from "../../../core/impact/consequence.js";
import { deferredStops } from "../../../core/impact/services.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { observedView } from "../../../core/scheduler/current.js";
import { outageLines } from "../../../core/scheduler/explain/outages.js";
import { transitionSummary } from "../../../core/scheduler/explain/summary.js";
import type { ScheduleInput } from "../../../core/scheduler/input.js";
import { runScheduler } from "../../../core/scheduler/pipeline.js";
import { CommandError, invalidConfiguration, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { withoutEmptyNodes } from "../../operations/backends/conversion.js";
import { formatChanges } from "../../operations/change-lines.js";
import { findIssues, formatIssue } from "../../operations/configuration-issues.js";
import { readText } from "../../operations/configuration-text.js";
import type { Session } from "../../operations/session.js";
import { readSimulateOptions } from "../../operations/simulation/options.js";
import { simulateCluster } from "../../operations/simulation/simulation.js";
import { readSource } from "../../operations/simulation/source.js";
import type { Invocation } from "../command.js";
import { loadFile } from "./load.js";
import { readForPreview } from "./offline.js";

const SIMULATE_FLAGS: Readonly<Record<string, readonly string[]>> = {
  nograph: [],
  scores: ["--show-scores"],
  utilization: ["--show-utilization"],
  actions: ["--simulate"],
};

/** `[nograph] [v...] [scores] [actions] [utilization]` */
export async function simulate({ args, session }: Invocation): Promise<void> {
  const flags = args.flatMap((word) => {
    const simulateFlags = /^v+$/.test(word) ? [] : SIMULATE_FLAGS[word];
    if (simulateFlags) return simulateFlags;
    throw usageError(`unknown argument '${word}': use ${Object.keys(SIMULATE_FLAGS).join(", ")}`);
  });
  session.print(await runSimulation(session, ["--run", "--why", ...flags]));
}

/** Runs crm_simulate with `flags` on the pending configuration and the events injected with `crm cibstatus`. */
export async function runSimulation(
  { pendingChanges, statusFile, syntheticEvents }: Session,
  flags: readonly string[],
): Promise<readonly string[]> {
  const options = readSimulateOptions([...syntheticEvents, ...flags]);
  const live = buildSchedulerInput(await pendingChanges.state(), Date.now());
  const input =
    statusFile === undefined ? live : { ...(await readStatusFile(statusFile)), configuration: live.configuration };
  return (await simulateCluster(options, { input, document: undefined })).lines;
}

/** Reads the scheduler input from a CIB file. Throws CommandError if the file is not a CIB. */
export async function readStatusFile(path: string): Promise<ScheduleInput> {
  return (await readSource({ kind: "file", path }, false)).input;
}

/** Previews replacing the configuration with a file or, without a file, committing the pending changes. */
export async function plan({ args, options, session }: Invocation): Promise<void> {
  const [file] = args;
  const resetsState = options.resetState === true;
  const { state, before, after } = await readPlan(session, file, resetsState);
  if (state.status.imported) requireLoadable(after, state);
  const changes = formatChanges(withoutEmptyNodes(before), withoutEmptyNodes(after));
  const version = formatVersion(state.revision.version);
  if (changes.length > 0)
    session.print([`Changes to the configuration (${version}):`, ...changes.map((line) => `  ${line}`), ""]);
  else if (!state.status.imported) {
    session.print([`The configuration (${version}) is already up to date; nothing would change.`]);
    return;
  }
  // Another cluster manager may have produced a file's status, so Quorate may act even without a change.
  session.print(formatImpact({ ...state, revision: { ...state.revision, configuration: after } }));
  const flags = `--base ${version}${resetsState ? " --reset-state" : ""}`;
  if (file !== undefined && file !== "-" && !state.status.imported)
    session.print(["", `To apply these changes, run: crm configure apply ${file} ${flags}`]);
}

async function readPlan(session: Session, file: string | undefined, resetsState: boolean) {
  if (file === undefined) {
    const state = await session.pendingChanges.state();
    return { state, before: await session.pendingChanges.before(), after: state.revision.configuration };
  }
  const readOptions = { file, method: "replace", checkAgents: !session.options.force, resetsState } as const;
  const { state, configuration } = await readForPreview(session, await readText(file), readOptions);
  return { state, before: state.revision.configuration, after: configuration };
}

/** A change may keep existing errors, but no cluster has accepted a file's configuration yet. */
function requireLoadable(configuration: Configuration, state: ClusterState): void {
  const errors = findIssues(configuration, state).filter(({ severity }) => severity === "error");
  if (errors.length > 0) throw invalidConfiguration(errors.map(formatIssue).join("\n"));
}

/** The actions that the cluster would take in this state, and the services that they would interrupt. */
export function formatImpact(state: ClusterState): readonly string[] {
  const run = runScheduler(buildSchedulerInput(state, Date.now()));
  const summary = transitionSummary(run, { why: true });
  const deferred = describeImpact(deferredStops(observedView(run)));
  const later = deferred.length > 0 ? ["", "Later:", ...deferred.map((line) => `  * ${line}`)] : [];
  if (summary.length === 0) return ["The cluster would take no action.", ...later];
  const downtime = outageLines(run);
  const impact = downtime.length > 0 ? downtime : ["", "No service would be interrupted."];
  return ["Planned actions:", ...summary, ...impact, ...later];
}

/** Like `load replace`. With `--base`, fails if the configuration is no longer at that version. */
export async function apply(call: Invocation): Promise<number> {
  const { args, session, options } = call;
  const [file = ""] = args;
  const state = await session.pendingChanges.state();
  const version = formatVersion(state.revision.version);
  if (options.base !== undefined && options.base !== version) {
    const reason = `the configuration changed from version ${options.base} to ${version}`;
    throw new CommandError(
      ExitCode.outdated,
      `${reason}; to preview the change again, run: crm configure plan ${file}`,
    );
  }
  const resetsState = options.resetState === true;
  return loadFile(call, { file, method: "replace", checkAgents: !session.options.force, resetsState });
}
