/**
 * `crm configure simulate`, `plan` and `apply`: preview the effect of a change by running the scheduler on the current
 * status, and apply it.
 */

import { schedulerInput } from "../../../client/scheduler-input.js";
import type { Configuration } from "../../../core/cib/configuration.js";
import { formatVersion } from "../../../core/cib/revision.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { outageLines } from "../../../core/scheduler/explain/outages.js";
import { transitionSummary } from "../../../core/scheduler/explain/summary.js";
import type { ScheduleInput } from "../../../core/scheduler/input.js";
import { runScheduler } from "../../../core/scheduler/pipeline.js";
import { CommandError, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { readText } from "../../operations/configuration-text.js";
import type { Session } from "../../operations/session.js";
import { readSimulateOptions } from "../../operations/simulation/options.js";
import { simulation } from "../../operations/simulation/simulation.js";
import { readSource } from "../../operations/simulation/source.js";
import type { Call } from "../command.js";
import { changeLines } from "./change-lines.js";
import { takeOver } from "./load.js";
import { readConfiguration } from "./reader.js";

const SHOWN: Readonly<Record<string, readonly string[]>> = {
  nograph: [],
  scores: ["--show-scores"],
  utilization: ["--show-utilization"],
  actions: ["--simulate"],
};

/** `[nograph] [v...] [scores] [actions] [utilization]` */
export async function simulate({ words, session }: Call): Promise<number> {
  const flags = words.flatMap((word) => {
    const shown = /^v+$/.test(word) ? [] : SHOWN[word];
    if (shown) return shown;
    throw usageError(`unknown argument '${word}': use ${Object.keys(SHOWN).join(", ")}`);
  });
  session.print(await simulated(session, ["--run", "--why", ...flags]));
  return ExitCode.ok;
}

/** Runs crm_simulate with `flags` on the pending configuration and the events injected with `crm cibstatus`. */
export async function simulated(
  { draft, statusFile, whatIf }: Session,
  flags: readonly string[],
): Promise<readonly string[]> {
  const options = readSimulateOptions([...whatIf, ...flags]);
  const live = schedulerInput(await draft.state(), Date.now());
  const input =
    statusFile === undefined ? live : { ...(await statusIn(statusFile)), configuration: live.configuration };
  return (await simulation(options, { input, document: undefined })).lines;
}

/** Reads the scheduler input from a CIB file. Throws CommandError if the file is not a CIB. */
export async function statusIn(path: string): Promise<ScheduleInput> {
  return (await readSource({ kind: "file", path }, false)).input;
}

/** Previews replacing the configuration with a file or, without a file, committing the pending changes. */
export async function plan(call: Call): Promise<number> {
  const { words, session } = call;
  const [file] = words;
  const state = await session.draft.state();
  const before = file === undefined ? await session.draft.before() : state.revision.configuration;
  const after = file === undefined ? state.revision.configuration : await planned(call, file, state);
  const changes = changeLines(before, after);
  const version = formatVersion(state.revision.version);
  if (changes.length === 0) {
    session.print([`The configuration (${version}) is already up to date; nothing would change.`]);
    return ExitCode.ok;
  }
  const then = { ...state, revision: { ...state.revision, configuration: after } };
  session.print([`Changes to the configuration (${version}):`, ...changes.map((line) => `  ${line}`), ""]);
  session.print(consequences(then));
  if (file !== undefined && file !== "-")
    session.print(["", `To apply these changes, run: crm configure apply ${file} --base ${version}`]);
  return ExitCode.ok;
}

async function planned({ session }: Call, file: string, state: ClusterState): Promise<Configuration> {
  const reading = { file, method: "replace", askAgents: !session.options.force } as const;
  const { configuration, warnings } = await readConfiguration(await readText(file), state, reading);
  for (const warning of warnings) session.warn(warning);
  return configuration;
}

function consequences(state: ClusterState): readonly string[] {
  const run = runScheduler(schedulerInput(state, Date.now()));
  const summary = transitionSummary(run, { why: true });
  if (summary.length === 0) return ["The cluster would take no action."];
  const downtime = outageLines(run);
  const impact = downtime.length > 0 ? downtime : ["", "No service would be interrupted."];
  return ["Planned actions:", ...summary, ...impact];
}

/** Like `load replace`. With `--base`, fails if the configuration is no longer at that version. */
export async function apply(call: Call): Promise<number> {
  const { words, session, options } = call;
  const [file = ""] = words;
  const state = await session.draft.state();
  const version = formatVersion(state.revision.version);
  if (options.base !== undefined && options.base !== version) {
    const why = `the configuration changed from version ${options.base} to ${version}`;
    throw new CommandError(ExitCode.older, `${why}; to preview the change again, run: crm configure plan ${file}`);
  }
  return takeOver(call, { file, method: "replace", askAgents: !session.options.force });
}
