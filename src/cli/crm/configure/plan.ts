/** `crm configure simulate` and `plan`: preview the effect of a change by running the scheduler on the current status. */

import { withConfiguration } from "../../../core/change/change.js";
import { predictImpact } from "../../../core/change/predict.js";
import { planTrials } from "../../../core/change/trials.js";
import { recordFile } from "../../../core/cib/applied-file/record.js";
import type { Configuration } from "../../../core/cib/configuration.js";
import { formatVersion } from "../../../core/cib/revisions/revision.js";
import { listSetups } from "../../../core/cib/setups/setups.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { shellLine, shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import type { ScheduleInput } from "../../../core/resources/scheduler/input.js";
import { CommandEnded, invalidConfiguration, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { stepsTo } from "../../operations/changes/change.js";
import { describeChanges, listChanges } from "../../operations/changes/plan-text.js";
import { describeActions, describePrediction } from "../../operations/changes/preview.js";
import { DRY_RUN_NOTE, preview } from "../../operations/changes/review.js";
import { findIssues, formatIssue } from "../../operations/configuration-issues.js";
import { readInput } from "../../operations/configuration-text.js";
import { describeNewTokens } from "../../operations/provider-tokens.js";
import type { Session } from "../../operations/session.js";
import { readSimulateOptions } from "../../operations/simulation/options.js";
import { simulateCluster } from "../../operations/simulation/simulation.js";
import { readSource } from "../../operations/simulation/source.js";
import type { Invocation } from "../command.js";
import { applyOptions, describeOwnership, requireBase } from "./apply.js";
import { describeArbitration, planArbitration } from "./arbitration.js";
import { readForPreview } from "./offline.js";

const SIMULATE_FLAGS: Readonly<Record<string, readonly string[]>> = {
  nograph: [],
  scores: ["--show-scores"],
  utilization: ["--show-utilization"],
  actions: ["--simulate"],
};

/** Prints the actions that the cluster would take. Accepts `[nograph] [v...] [scores] [actions] [utilization]`. */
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
  const { state, isLive, before, after, secrets, applied, arbitration } = await readPlan(call, file);
  requireBase(state, options.base, file ?? "");
  if (state.status.imported) requireLoadable(after, state);
  const hasChanges = secrets !== undefined || arbitration.length > 0 || listChanges(before, after).length > 0;
  const version = formatVersion(state.revision.version);
  if (hasChanges)
    session.print([
      `Compared with version ${version} of the configuration.`,
      "",
      ...describeChanges(before, after, session.options),
      ...describeNewTokens(state.revision, secrets),
      ...describeArbitration(arbitration),
    ]);
  else if (!state.status.imported) {
    session.print([`The configuration (${version}) is already up to date; nothing would change.`]);
    return ExitCode.ok;
  }
  if (isLive)
    await preview(session, {
      changes: stepsTo(state, after, { secrets, applied }),
      explained: [],
      confirmation: undefined,
    });
  else session.print(describeSimulation(session, state, before, after));
  const alias = options.as === undefined ? [] : ["--as", String(options.as)];
  const flags = ["--base", version, ...alias];
  if (options.prune) flags.push("--prune");
  if (options.resetState) flags.push("--reset-state");
  if (file !== undefined && file !== "-" && !state.status.imported)
    session.print([`To apply these changes, run: crm configure apply ${shellQuote(file)} ${shellLine(flags)}`]);
  return hasChanges && options.detailedExitCode ? ExitCode.changed : ExitCode.ok;
}

/** Prints the plan for `apply --dry-run`, and ends the command. */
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
    return {
      state,
      isLive: session.isLive,
      before,
      after: state.revision.configuration,
      secrets: session.pendingChanges.secrets,
      applied: undefined,
      arbitration: [],
    };
  }
  const parsed = await readForPreview(session, await readInput(session, file), applyOptions(call, file));
  const { state, isLive, configuration, secrets } = parsed;
  describeOwnership(call, state, parsed);
  const arbitration = isLive ? planArbitration(state, parsed.declared) : [];
  const applied = recordFile(state.revision, parsed.identity, parsed.declared, Date.now());
  return { state, isLive, before: state.revision.configuration, after: configuration, secrets, applied, arbitration };
}

/**
 * Throws if the configuration has any error. A change may keep existing errors, but no cluster has accepted a file's
 * configuration yet.
 */
function requireLoadable(configuration: Configuration, state: ClusterState): void {
  const errors = findIssues(configuration, state).filter(({ severity }) => severity === "error");
  if (errors.length > 0) throw invalidConfiguration(errors.map(formatIssue).join("\n"));
}

/** Returns the preview for a file or a shadow CIB, whose nodes can try nothing. */
function describeSimulation(
  { options }: Session,
  state: ClusterState,
  original: Configuration,
  configuration: Configuration,
): string[] {
  const before = withConfiguration(state, original);
  const after = withConfiguration(state, configuration);
  // Another cluster manager may have produced a file's status, so Quorate may act even without a change.
  if (listSetups(configuration).length === 0) {
    const actions = describeActions({ before, after, results: [] }, true);
    return actions.length > 0 ? actions : ["The cluster would take no action."];
  }
  const impact = predictImpact(before, stepsTo(before, configuration), [], Date.now());
  const { trials: withheld, deferred } = planTrials(before, after, Date.now());
  return [
    "Nothing was tried, because this is not a running cluster.",
    "",
    ...describePrediction({ impact, trials: { before, after, results: [], withheld, deferred } }, [], false, options),
  ];
}
