/** Explains the placement of resources by running the scheduler on the local copy of the cluster state. */

import type { ClusterState } from "../../core/protocol/client-api.js";
import type { Paragraph } from "../../core/scheduler/explain/explain.js";
import type { SchedulerRun } from "../../core/scheduler/pipeline.js";
import { textElement } from "../../formats/xml/element.js";
import type { Answer } from "../common/command-result.js";
import { knownHistory, knownNode } from "./object-names.js";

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
