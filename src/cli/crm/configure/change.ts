/**
 * What every command does that changes the draft: nothing when nothing changes, a refusal with all mistakes when it would make no sense,
 * and a word of each warning that did not hold before.
 */

import { isDeepStrictEqual } from "node:util";
import type { Configuration } from "../../../core/cib/configuration.js";
import { type Issue } from "../../../core/cib/validation.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { problemText } from "../../../formats/common/problem.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { issuesIn } from "../../operations/configuration-issues.js";
import type { Call } from "../command.js";
import { agentIssues, changedResources } from "../configuration-reader.js";

/** `before`: the draft that the change was worked out from. `whole`: nothing shall be in force beside `after`. */
export async function changeDraft(
  call: Call,
  before: ClusterState,
  after: Configuration,
  whole = false,
): Promise<number> {
  const issues = await newIssues(before, after, !call.session.options.force);
  const errors = issues.filter(({ severity }) => severity === "error");
  if (errors.length > 0) throw new CommandError(ExitCode.invalidConfiguration, errors.map(problemText).join("\n"));
  return takeChecked(call, before, after, issues.map(problemText), whole);
}

/** What is wrong already is no reason to refuse a change of something else. */
async function newIssues(before: ClusterState, after: Configuration, askAgents: boolean): Promise<readonly Issue[]> {
  const { configuration } = before.revision;
  const asked = askAgents ? await agentIssues(changedResources(after, configuration), after) : [];
  const old = asked.length > 0 ? await agentIssues(configuration) : [];
  const known = new Set([...issuesIn(configuration, before), ...old].map(problemText));
  return [...issuesIn(after, before), ...asked].filter((issue) => !known.has(problemText(issue)));
}

/** Of what was checked already. */
export async function takeChecked(
  { session, line }: Call,
  before: ClusterState,
  after: Configuration,
  warnings: readonly string[],
  whole = false,
): Promise<number> {
  for (const warning of warnings) session.warn(warning);
  if (isDeepStrictEqual(after, before.revision.configuration)) {
    session.draft.keep(before);
    session.info("the configuration is like that already: nothing was changed");
  } else session.draft.change(before, after, line, whole);
  return ExitCode.ok;
}
