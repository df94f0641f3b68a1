/**
 * `primitive`, `group`, `location` and the like: parse one statement in crm syntax and merge it into the pending
 * changes.
 *
 * An existing id is rejected without --force, because a typo would otherwise replace a whole definition.
 */
import { isDeepStrictEqual } from "node:util";
import { type Configuration, EMPTY_CONFIGURATION } from "../../../core/cib/configuration.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { problemText } from "../../../formats/common/problem.js";
import { CommandError, notSupported } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { issuesIn } from "../../operations/configuration-issues.js";
import { objectIds } from "../../operations/object-names.js";
import type { Call, Command } from "../command.js";
import { crmLine } from "../command-line/join-arguments.js";
import { mergeConfiguration } from "./merge.js";
import { readConfiguration } from "./reader.js";
import { takeChecked } from "./staging.js";

/** Defines the command for the statement that starts with `keyword`. `expected` is its syntax, for the help text. */
export function defining(keyword: string, expected: string, summary: string): Command {
  return {
    arguments: "<id> [words...]",
    summary: `${summary}. Syntax: ${expected}`,
    run: (call) => define(keyword, call),
  };
}

async function define(keyword: string, call: Call): Promise<number> {
  const state = await call.session.draft.state();
  const before = state.revision.configuration;
  const { configuration, warnings } = await readLine([keyword, ...call.words], call, state);
  const id = (call.words[0] ?? "").replace(/:$/, "");
  const isTaken = objectIds(before).includes(id) && !isDeepStrictEqual(configuration, before);
  if (isTaken && !call.session.options.force) {
    const advice = `change it with \`crm configure edit ${id}\` or \`crm configure set\`, or add --force to replace it`;
    throw new CommandError(ExitCode.alreadySo, `${id} already exists; ${advice}`);
  }
  return takeChecked(call, state, configuration, warnings);
}

const NO_REMOTE =
  "add the machine with `crm cluster join TOKEN`; to exclude it from quorum, run `crm node votes NODE 0`";

/** `node [ID:] NAME...`: merges the given attributes with the node's existing ones. */
export async function defineNode(call: Call): Promise<number> {
  const remote = call.words.find((word) => /^[\w.-]+:remote$/.test(word));
  if (remote !== undefined) throw notSupported(`a remote node (${remote})`, NO_REMOTE);
  const state = await call.session.draft.state();
  const before = state.revision.configuration;
  const { configuration, warnings } = await readLine(["node", ...call.words], call, state);
  const nodes = Object.entries(configuration.nodes).filter(([name, node]) => node !== before.nodes[name]);
  const update = { ...EMPTY_CONFIGURATION, nodes: Object.fromEntries(nodes) };
  return takeChecked(call, state, mergeConfiguration(before, update), warnings);
}

/** Merges a statement that has no id or that extends an existing object. */
export async function addStatement(keyword: string, call: Call): Promise<number> {
  const state = await call.session.draft.state();
  const { configuration, warnings } = await readLine([keyword, ...call.words], call, state);
  return takeChecked(call, state, configuration, warnings);
}

/** Returns the configuration with the statement merged in, and any new warnings. */
async function readLine(words: readonly string[], { session }: Call, state: ClusterState): Promise<ReadLine> {
  const known = issuesIn(state.revision.configuration, state).map(problemText);
  const { configuration, warnings } = await readConfiguration(crmLine(words), state, {
    method: "update",
    askAgents: !session.options.force,
    form: "crm",
  });
  return { configuration, warnings: warnings.filter((warning) => !known.includes(warning)) };
}

interface ReadLine {
  readonly configuration: Configuration;
  readonly warnings: readonly string[];
}
