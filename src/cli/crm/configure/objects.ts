/**
 * `primitive`, `group`, `location` and the like: parse one statement in crm syntax and merge it into the pending
 * changes.
 *
 * An existing id is rejected without --force, because a typo would otherwise replace a whole definition.
 */
import { isDeepStrictEqual } from "node:util";
import { EMPTY_CONFIGURATION } from "../../../core/cib/configuration.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { problemText } from "../../../formats/common/problem.js";
import { alreadyExists, notSupported } from "../../common/command-error.js";
import { findIssues } from "../../operations/configuration-issues.js";
import { objectIds } from "../../operations/object-names.js";
import { stageChange } from "../../operations/staging.js";
import type { Command, Invocation } from "../command.js";
import { joinAsCrmSyntax } from "../command-line/join-arguments.js";
import { mergeConfiguration } from "./merge.js";
import { readConfiguration } from "./reader.js";

/** Defines the command for the statement that starts with `keyword`. `syntax` is shown in the help text. */
export function definitionCommand(keyword: string, syntax: string, summary: string): Command {
  return {
    arguments: "<id> [definition...]",
    summary: `${summary}. Syntax: ${syntax}`,
    run: (call) => define(keyword, call),
  };
}

export async function define(keyword: string, call: Invocation): Promise<number> {
  const state = await call.session.pendingChanges.state();
  const before = state.revision.configuration;
  const { configuration, warnings } = await mergeStatement(keyword, call, state);
  const { definedIds } = await import("../../../formats/crm/parser.js");
  const id = definedIds(statementText(keyword, call)).find((each) => objectIds(before).includes(each));
  const wouldOverwrite = id !== undefined && !isDeepStrictEqual(configuration, before);
  if (wouldOverwrite && !call.session.options.force) {
    const advice = `change it with \`crm configure edit ${shellQuote(id)}\` or \`crm configure set\`, or add --force to replace it`;
    throw alreadyExists(`${id} already exists; ${advice}`);
  }
  return stageChange(call, state, configuration, warnings);
}

const REMOTE_NODE_ADVICE =
  "add the machine with `crm cluster join TOKEN`; to exclude it from quorum, run `crm node votes NODE 0`";

/** Runs `node [ID:] NAME...`, which merges the given attributes with the node's existing ones. */
export async function defineNode(call: Invocation): Promise<number> {
  const remote = call.args.find((word) => /^[\w.-]+:remote$/.test(word));
  if (remote !== undefined) throw notSupported(`a remote node (${remote})`, REMOTE_NODE_ADVICE);
  const state = await call.session.pendingChanges.state();
  const before = state.revision.configuration;
  const { configuration, warnings } = await mergeStatement("node", call, state);
  const nodes = Object.entries(configuration.nodes).filter(([name, node]) => node !== before.nodes[name]);
  const update = { ...EMPTY_CONFIGURATION, nodes: Object.fromEntries(nodes) };
  return stageChange(call, state, mergeConfiguration(before, update), warnings);
}

/** Merges a statement that has no id or that extends an existing object. */
export async function addStatement(keyword: string, call: Invocation): Promise<number> {
  const state = await call.session.pendingChanges.state();
  const { configuration, warnings } = await mergeStatement(keyword, call, state);
  return stageChange(call, state, configuration, warnings);
}

/** Returns the configuration with the statement merged in, and any new warnings. */
async function mergeStatement(keyword: string, call: Invocation, state: ClusterState) {
  const existingIssues = findIssues(state.revision.configuration, state).map(problemText);
  const { configuration, warnings } = await readConfiguration(statementText(keyword, call), state, {
    method: "update",
    checkAgents: !call.session.options.force,
    kind: "crm text",
  });
  return { configuration, warnings: warnings.filter((warning) => !existingIssues.includes(warning)) };
}

function statementText(keyword: string, { args, written }: Invocation): string {
  return `${keyword} ${written?.join(" ") ?? joinAsCrmSyntax(args)}`;
}
