/**
 * `transition N scores`, `showdot N`, `graph N` and `show N status`: rerun the scheduler on the saved input of a
 * transition. Only the node that was DC at the time has that input.
 */
import { readSavedSchedulerInput } from "../../../client/saved-scheduler-input.js";
import type { ScheduleInput } from "../../../core/resources/scheduler/input.js";
import { CommandError, noSuchObject } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { Invocation } from "../command.js";
import { findTransition, readJournal } from "./journal.js";

export async function showScores(reference: string, call: Invocation): Promise<void> {
  const { scoreLines } = await import("../../../core/resources/scheduler/explain/scores.js");
  const { runScheduler } = await import("../../../core/resources/scheduler/pipeline.js");
  const lines = scoreLines(runScheduler(await loadSchedulerInput(reference, call)));
  call.session.print(["Assignment Scores:", ...lines.map((text) => `  * ${text}`)]);
}

export async function showGraph(reference: string, call: Invocation): Promise<void> {
  const { printDot } = await import("../../operations/simulation/graph-formats.js");
  const { runScheduler } = await import("../../../core/resources/scheduler/pipeline.js");
  const { graph } = runScheduler(await loadSchedulerInput(reference, call));
  call.session.print(printDot(graph).trimEnd().split("\n"));
}

export async function showStatus(reference: string, call: Invocation): Promise<void> {
  const { simulateCluster } = await import("../../operations/simulation/simulation.js");
  const { readSimulateOptions } = await import("../../operations/simulation/options.js");
  const input = await loadSchedulerInput(reference, call);
  const { lines } = await simulateCluster(readSimulateOptions([]), { input, document: undefined });
  call.session.print(lines);
}

async function loadSchedulerInput(reference: string, { session }: Invocation): Promise<ScheduleInput> {
  if (session.report !== undefined)
    throw noSuchObject("reports do not include scheduler inputs; run this command on the live cluster");
  const { node, event } = findTransition(reference, await readJournal(session));
  const missing = (remedy: string) =>
    noSuchObject(`the scheduler input of transition ${reference} is not on this node; ${remedy}`);
  if (node !== (await session.liveState()).self) throw missing(`run this command on ${node}, which was the DC`);
  const denied = (reason: string) =>
    new CommandError(ExitCode.notPermitted, `only root can read saved scheduler inputs: ${reason}`);
  if (event.savedInput === undefined) throw denied("your access is limited");
  const input = await readSavedSchedulerInput(event.savedInput).catch((error: NodeJS.ErrnoException) => {
    throw error.code === undefined ? new CommandError(ExitCode.data, error.message) : denied(error.message);
  });
  if (!input) throw missing("an input is saved a second after its transition starts, and only the last 100 are kept");
  return input;
}
