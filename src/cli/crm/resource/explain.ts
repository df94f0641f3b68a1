/**
 * `crm explain RSC [NODE]` and `crm why RSC`: the causes of a placement, each with the command that changes it.
 *
 * The command runs the scheduler on the local node's copy of the cluster state. It does not contact the DC.
 */

import { explanationLines, missingVotesLines, scheduleCurrentState } from "../../operations/explanation.js";
import { requireNode, requireResourceOrHistory } from "../../operations/object-names.js";
import type { Command, Invocation } from "../command.js";

export const EXPLAIN: Command = {
  arguments: "<rsc> [node]",
  summary: "Explain why a resource runs where it does and not on the other nodes, or on NODE.",
  run: explainCommand,
};

export const WHY: Command = {
  arguments: "<rsc>",
  summary: "Summarize why a resource is running or stopped, what will happen next, and what protects it.",
  run: whyCommand,
};

async function explainCommand({ args, session }: Invocation): Promise<void> {
  const state = await session.state();
  const resource = requireResourceOrHistory(state, args[0] ?? "");
  const node = args[1] === undefined ? undefined : requireNode(state, args[1]);
  const { explainNode, explainPlacement } = await import("../../../core/scheduler/explain/explain.js");
  const run = await scheduleCurrentState(state);
  session.print(explanationLines(node ? explainNode(run, resource, node) : explainPlacement(run, resource)));
  session.print(missingVotesLines(state));
}

async function whyCommand({ args, session }: Invocation): Promise<void> {
  const state = await session.state();
  const resource = requireResourceOrHistory(state, args[0] ?? "");
  const { explainChecks, explainProtection, explainState } = await import("../../../core/scheduler/explain/explain.js");
  const run = await scheduleCurrentState(state);
  const paragraphs = explainState(run, resource);
  const said = new Set(paragraphs.flatMap(({ points }) => points.map(({ text }) => text)));
  const checks = explainChecks(run, resource).map(({ heading, points }) => ({
    heading,
    points: points.filter(({ text }) => !said.has(text)),
  }));
  session.print(explanationLines([...paragraphs, ...checks, ...explainProtection(run, resource)]));
  session.print(missingVotesLines(state));
}
