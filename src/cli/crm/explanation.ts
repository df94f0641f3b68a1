/**
 * `crm explain RSC [NODE]` and `crm why RSC`: the causes of a placement, each with the command that changes it.
 *
 * The command runs the scheduler on the local node's copy of the cluster state. It does not contact the DC.
 */
import type { ClusterState } from "../../core/protocol/client-api.js";
import type { Paragraph } from "../../core/scheduler/explain/explain.js";
import type { SchedulerRun } from "../../core/scheduler/pipeline.js";
import { textElement } from "../../formats/cib-xml/xml-element.js";
import type { Answer } from "../common/command-result.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Call, Command } from "./command.js";
import { knownHistory, knownNode } from "./object-names.js";

export const EXPLAIN: Command = {
  arguments: "<rsc> [node]",
  summary: "why a resource is where it is, and not on the other nodes, or on that one",
  run: explain,
};

export const WHY: Command = {
  arguments: "<rsc>",
  summary: "in short: why a resource is where it is, or is not running, and what happens next",
  run: why,
};

async function explain({ words, session }: Call): Promise<number> {
  const state = await session.state();
  const resource = knownHistory(state, words[0] ?? "");
  const node = words[1] === undefined ? undefined : knownNode(state, words[1]);
  const { explainNode, explainPlacement } = await import("../../core/scheduler/explain/explain.js");
  const run = await currentRun(state);
  session.print(explanationLines(node ? explainNode(run, resource, node) : explainPlacement(run, resource)));
  return ExitCode.ok;
}

async function why({ words, session }: Call): Promise<number> {
  session.print((await whyAnswer(await session.state(), words[0] ?? "")).lines);
  return ExitCode.ok;
}

/** Explains one resource, or all of them if `id` is omitted. With a node name, says why it is or is not there. */
export async function whyAnswer(state: ClusterState, id?: string, name?: string): Promise<Answer> {
  const { explainState, explainNode } = await import("../../core/scheduler/explain/explain.js");
  const run = await currentRun(state);
  const node = name === undefined ? undefined : knownNode(state, name);
  const resources = id === undefined ? run.settings.resources.map((each) => each.id) : [knownHistory(state, id)];
  const answers = resources.map((resource) => {
    const lines = explanationLines(node ? explainNode(run, resource, node) : explainState(run, resource));
    return { lines, xml: textElement("reason", lines.join("\n"), { resource }) };
  });
  return { lines: answers.flatMap(({ lines }) => lines), xml: answers.map(({ xml }) => xml) };
}

/** Runs the scheduler on the current state. It is loaded on demand, so that other commands start faster. */
export async function currentRun(state: ClusterState): Promise<SchedulerRun> {
  const [{ runScheduler }, { schedulerInput }] = await Promise.all([
    import("../../core/scheduler/pipeline.js"),
    import("../../client/scheduler-input.js"),
  ]);
  return runScheduler(schedulerInput(state, Date.now()));
}

export function explanationLines(paragraphs: readonly Paragraph[]): string[] {
  return paragraphs.flatMap(({ heading, points }) => [
    heading,
    ...points.flatMap(({ text, command }) => [
      `  * ${text}`,
      ...(command === undefined ? [] : [`      to change that: ${command}`]),
    ]),
  ]);
}
