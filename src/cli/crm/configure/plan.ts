/** `crm configure simulate` and `plan`: preview the effect of a change by running the scheduler on the current status. */

import { describeImpact } from "../../../core/change/consequence.js";
import { droppedAddresses } from "../../../core/change/dropped-addresses.js";
import { redefinedChecks, withCheckResults } from "../../../core/change/health-checks.js";
import { isInterruption } from "../../../core/change/predict.js";
import { deferredStops } from "../../../core/change/services.js";
import type { Configuration } from "../../../core/cib/configuration.js";
import { formatVersion } from "../../../core/cib/revisions/revision.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { observedView } from "../../../core/scheduler/current.js";
import { outageLines } from "../../../core/scheduler/explain/outages.js";
import { transitionSummary } from "../../../core/scheduler/explain/summary.js";
import type { ScheduleInput } from "../../../core/scheduler/input.js";
import { runScheduler } from "../../../core/scheduler/pipeline.js";
import { CommandEnded, invalidConfiguration, unsafe, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { assess } from "../../operations/changes/assessment.js";
import { DRY_RUN_NOTE } from "../../operations/changes/review.js";
import { stepsTo } from "../../operations/changes/watched-commit.js";
import { findIssues, formatIssue } from "../../operations/configuration-issues.js";
import { readText } from "../../operations/configuration-text.js";
import type { Session } from "../../operations/session.js";
import { readSimulateOptions } from "../../operations/simulation/options.js";
import { simulateCluster } from "../../operations/simulation/simulation.js";
import { readSource } from "../../operations/simulation/source.js";
import type { Invocation } from "../command.js";
import { applyOptions, describeOwnership, listChanges, requireBase } from "./apply.js";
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
  const live = inputWithSecrets(await pendingChanges.state(), Date.now());
  const input =
    statusFile === undefined ? live : { ...(await readStatusFile(statusFile)), configuration: live.configuration };
  return (await simulateCluster(options, { input, document: undefined })).lines;
}

/** Reads the scheduler input from a CIB file. Throws CommandError if the file is not a CIB. */
export async function readStatusFile(path: string): Promise<ScheduleInput> {
  return (await readSource({ kind: "file", path }, false)).input;
}

/** Previews applying a file or, without a file, committing the pending changes. Fails if that would be refused. */
export async function plan(call: Invocation): Promise<number> {
  const { args, options, session } = call;
  const [file] = args;
  const { state, isLive, before, after } = await readPlan(call, file);
  requireBase(state, options.base, file ?? "");
  if (state.status.imported) requireLoadable(after, state);
  const changes = listChanges(before, after);
  const version = formatVersion(state.revision.version);
  if (changes.length > 0)
    session.print([`Changes to the configuration (${version}):`, ...changes.map((line) => `  ${line}`), ""]);
  else if (!state.status.imported) {
    session.print([`The configuration (${version}) is already up to date; nothing would change.`]);
    return ExitCode.ok;
  }
  const steps = stepsTo(state, after);
  const impact = isLive ? await assess(session, steps) : [];
  const proposed = { ...state, revision: { ...state.revision, configuration: after } };
  const failures = impact.flatMap((each) =>
    each.kind === "check-will-fail" ? each.nodes.map((node) => ({ resource: each.resource, node })) : [],
  );
  const harms = impact.filter(({ severity }) => severity !== "harmless");
  if (harms.some(({ severity }) => severity === "dangerous") && !session.options.force)
    throw unsafe([...describeImpact(harms), "this change would be refused, unless you add --force"].join("\n"));
  // Another cluster manager may have produced a file's status, so Quorate may act even without a change.
  session.print(formatImpact(withCheckResults(proposed, redefinedChecks(before, after), failures), before));
  // The planned actions show the others.
  for (const line of describeImpact(harms.filter((each) => each.kind !== "deferred-stop" && !isInterruption(each))))
    session.warn(line);
  const flags = `--base ${version}${options.prune ? " --prune" : ""}${options.resetState ? " --reset-state" : ""}`;
  if (file !== undefined && file !== "-" && !state.status.imported)
    session.print(["", `To apply these changes, run: crm configure apply ${file} ${flags}`]);
  return changes.length > 0 && options.detailedExitCode ? ExitCode.changed : ExitCode.ok;
}

/** `apply --dry-run`. */
export async function previewApply(call: Invocation): Promise<never> {
  const exitCode = await plan(call);
  call.session.print([DRY_RUN_NOTE]);
  throw new CommandEnded(exitCode);
}

async function readPlan(call: Invocation, file: string | undefined) {
  const { session } = call;
  if (file === undefined) {
    const state = await session.pendingChanges.state();
    const before = await session.pendingChanges.before();
    return { state, isLive: session.isLive, before, after: state.revision.configuration };
  }
  const preview = await readForPreview(session, await readText(file), applyOptions(call, file));
  const { state, isLive, configuration } = preview;
  describeOwnership(call, state, preview);
  return { state, isLive, before: state.revision.configuration, after: configuration };
}

/** A change may keep existing errors, but no cluster has accepted a file's configuration yet. */
function requireLoadable(configuration: Configuration, state: ClusterState): void {
  const errors = findIssues(configuration, state).filter(({ severity }) => severity === "error");
  if (errors.length > 0) throw invalidConfiguration(errors.map(formatIssue).join("\n"));
}

/** The actions that the cluster would take after the change from `before`, and the services that they would interrupt. */
export function formatImpact(state: ClusterState, before: Configuration): readonly string[] {
  const run = runScheduler(inputWithSecrets(state, Date.now()));
  const summary = transitionSummary(run, { why: true });
  const deferred = describeImpact(deferredStops(observedView(run)));
  const later = deferred.length > 0 ? ["", "Later:", ...deferred.map((line) => `  * ${line}`)] : [];
  if (summary.length === 0) return ["The cluster would take no action.", ...later];
  const downtime = outageLines(run, before);
  // The caller warns of a dropped address, which the scheduler sees only as a reload.
  const dropped = droppedAddresses(observedView(run), before, state.revision.configuration);
  const impact = downtime.length > 0 || dropped.length > 0 ? downtime : ["", "No service would be interrupted."];
  return ["Planned actions:", ...summary, ...impact, ...later];
}
