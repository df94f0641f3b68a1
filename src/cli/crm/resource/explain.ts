/**
 * `crm explain RSC [NODE]` and `crm why RSC`: the causes of a placement, each with the command that changes it.
 *
 * The command runs the scheduler on the local node's copy of the cluster state.
 */

import { nameInCommand, setupNamed } from "../../../core/cib/setups/resource-names.js";
import { shellLine } from "../../../core/model/shell.js";
import { explanationLines, missingVotesLines, scheduleCurrentState } from "../../operations/explanation.js";
import { requireNode, requireResourceOrHistory, requireResources } from "../../operations/object-names.js";
import type { Command, Invocation } from "../command.js";
import { type Answer, answerLines, FULL_DETAIL, fitToScreen } from "./why-detail.js";

export const EXPLAIN: Command = {
  supersededBy: "crm why",
  arguments: "<rsc> [node]",
  summary: "Explain why a resource runs where it does and not on the other nodes, or on NODE.",
  run: explainCommand,
};

export const WHY: Command = {
  arguments: "[rsc] [node]",
  summary: "Say whether each service, or RSC, works, what broke and what to do, or why it is not on NODE.",
  options: [{ flags: "--full", summary: "Show all details, instead of one screen for each service." }],
  run: whyCommand,
};

async function explainCommand({ args, session }: Invocation): Promise<void> {
  const state = await session.state();
  const resource = requireResourceOrHistory(state, args[0] ?? "", "service");
  const node = args[1] === undefined ? undefined : requireNode(state, args[1]);
  const { explainNode, explainPlacement } = await import("../../../core/resources/scheduler/explain/explain.js");
  const run = await scheduleCurrentState(state);
  session.print(explanationLines(node ? explainNode(run, resource, node) : explainPlacement(run, resource)));
  session.print(missingVotesLines(state));
}

async function whyCommand({ args, options, session }: Invocation): Promise<void> {
  const state = await session.state();
  const { explainAllServices, explainService } = await import("./why.js");
  const format = (answer: Answer, ...words: string[]) =>
    options.full === true
      ? answerLines(answer, FULL_DETAIL)
      : fitToScreen(answer, `crm why ${shellLine(words)} --full`);
  if (args[0] === undefined)
    return explainAllServices(session, state, (answer, id) =>
      format(answer, nameInCommand(state.revision.configuration, id, "all")),
    );
  const resource = requireResourceOrHistory(state, args[0], "service");
  const parts = setupNamed(state.revision.configuration, args[0]) ? requireResources(state, args[0], "outermost") : [];
  const answer = await explainService(session, state, resource, args[1] && requireNode(state, args[1]), parts);
  session.print(format(answer, ...args));
}
