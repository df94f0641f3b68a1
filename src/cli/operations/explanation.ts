/** Explains the placement of resources by running the scheduler on the local copy of the cluster state. */

import { describeMissingVotes } from "../../core/client/missing-votes.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { fullText } from "../../core/resources/scheduler/explain/context.js";
import type { Paragraph } from "../../core/resources/scheduler/explain/explain.js";
import type { SchedulerRun } from "../../core/resources/scheduler/pipeline.js";
import { textElement } from "../../formats/xml/element.js";
import type { CommandOutput } from "../common/output.js";
import { requireNode, requireResourceOrHistory } from "./object-names.js";

/** Explains one resource, or all of them if `id` is omitted. With a node name, says why it is or is not there. */
export async function explainResources(state: ClusterState, id?: string, nodeName?: string): Promise<CommandOutput> {
  const { explainState, explainNode } = await import("../../core/resources/scheduler/explain/explain.js");
  const run = await scheduleCurrentState(state);
  const node = nodeName === undefined ? undefined : requireNode(state, nodeName);
  const resources =
    id === undefined ? run.settings.resources.map((each) => each.id) : [requireResourceOrHistory(state, id)];
  const explanations = resources.map((resource) => {
    const lines = explanationLines(node ? explainNode(run, resource, node) : explainState(run, resource));
    return { lines, xml: textElement("reason", lines.join("\n"), { resource }) };
  });
  return { lines: explanations.flatMap(({ lines }) => lines), xml: explanations.map(({ xml }) => xml) };
}

/** Returns the lines that follow an explanation on a node without quorum. */
export function missingVotesLines(state: ClusterState): readonly string[] {
  if (state.quorate) return [];
  return [
    `No quorum: ${state.quorumNote}.`,
    ...describeMissingVotes(state),
    "This is one partition's view: the missing nodes may run resources.",
  ];
}

/** Runs the scheduler on the current state. It is loaded on demand, so that other commands start faster. */
export async function scheduleCurrentState(state: ClusterState): Promise<SchedulerRun> {
  const [{ runScheduler }, { inputWithSecrets }] = await Promise.all([
    import("../../core/resources/scheduler/pipeline.js"),
    import("../../core/client/scheduler-input.js"),
  ]);
  return runScheduler(inputWithSecrets(state, Date.now()));
}

export function explanationLines(paragraphs: readonly Paragraph[]): string[] {
  return paragraphs.flatMap(({ heading, points }) => [
    heading,
    ...points.flatMap((point) => [
      `  * ${fullText(point)}`,
      ...(point.command === undefined
        ? []
        : [`      ${point.needsRepair ? "after the repair" : "to change that"}: ${point.command}`]),
    ]),
  ]);
}
