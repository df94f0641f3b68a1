/**
 * Parses command arguments into changes of the membership configuration: nodes, addresses, votes and quorum options.
 */

import type { Values } from "../../../core/cib/configuration.js";
import { linkCount, type MembershipConfig } from "../../../core/cib/membership/membership-config.js";
import { QUORUM_OPTION_NAMES, QUORUM_OPTIONS, UNSUPPORTED_OPTIONS } from "../../../core/cib/options/quorum-options.js";
import type { MembershipEdit } from "../../../core/cluster/quorum/membership-edits.js";
import { suggestName } from "../../../core/model/nearest-name.js";
import { notSupported, usageError } from "../../common/command-error.js";
import type { CommandContext } from "../../operations/session.js";

/** Requests the change, and prints the cluster's reply, or else `summary`. */
export async function changeMembership(
  { session, line }: CommandContext,
  edits: MembershipEdit | readonly MembershipEdit[],
  summary = "",
): Promise<void> {
  const { force } = session.options;
  const message =
    (await session.request({ kind: "change-membership", edits: [edits].flat(), force, comment: line })) || summary;
  if (message) session.info(message);
}

/** Returns the edit that adds a node, given as `NAME ADDRESS[,ADDRESS] [ID] [VOTES]`. */
export function addNodeEdit(args: readonly string[]): MembershipEdit {
  const [node = "", addresses = "", id, votes] = args;
  return {
    kind: "add-node",
    node,
    addresses: addresses.split(","),
    ...(id === undefined ? {} : { id: parseWholeNumber("the node ID", id) }),
    ...(votes === undefined ? {} : { votes: parseWholeNumber("the number of votes", votes) }),
  };
}

/**
 * Returns the edits for `add NODE=ADDRESS...` or `remove LINK`. All nodes change together, because they must have the
 * same links.
 */
export function linkEdits(membership: MembershipConfig, [verb, ...args]: readonly string[]): readonly MembershipEdit[] {
  const nodes = Object.entries(membership.nodes);
  if (verb === "remove") {
    const last = linkCount(membership) - 1;
    if (last === 0) throw usageError("the only link cannot be removed");
    if (args.join(" ") !== String(last)) throw usageError(`only the last link can be removed: remove ${last}`);
    return nodes.map(([node, { addresses }]) => ({ kind: "node-addresses", node, addresses: addresses.slice(0, -1) }));
  }
  if (verb !== "add") throw usageError(`unknown argument '${verb}', known: add, remove`);
  return nodes.map(([node, { addresses }]) => {
    const address = args.find((each) => each.startsWith(`${node}=`))?.slice(node.length + 1);
    if (address && args.length === nodes.length)
      return { kind: "node-addresses", node, addresses: [...addresses, address] };
    throw usageError(`specify one address for each node: add ${nodes.map(([name]) => `${name}=ADDRESS`).join(" ")}`);
  });
}

/** Parses a non-negative integer. `label` names the value in the usage error. */
export function parseWholeNumber(label: string, text: string): number {
  if (/^\d{1,10}$/.test(text)) return Number(text);
  throw usageError(`${label} must be a whole number, not '${text}'`);
}

/** Parses `NAME VALUE [NAME VALUE...]` or `NAME=VALUE...`. A value with spaces must be a single argument. */
export function parseQuorumSettings(args: readonly string[]): Values {
  if (args.length === 0) throw usageError("specify the options to set: set NAME VALUE");
  const values: Record<string, string> = {};
  let remaining = args;
  while (remaining.length > 0) {
    const [argument = "", ...following] = remaining;
    const equalsIndex = argument.indexOf("=");
    const name = checkQuorumOption(equalsIndex < 0 ? argument : argument.slice(0, equalsIndex));
    const value = equalsIndex < 0 ? following[0] : argument.slice(equalsIndex + 1);
    if (value === undefined) throw usageError(`the value of ${name} is missing: set NAME VALUE`);
    values[name] = value;
    remaining = equalsIndex < 0 ? following.slice(1) : following;
  }
  return values;
}

/** Returns `name`. Throws CommandError if it is an unknown or unsupported quorum option. */
export function checkQuorumOption(name: string): string {
  if (Object.hasOwn(QUORUM_OPTIONS, name)) return name;
  if (Object.hasOwn(UNSUPPORTED_OPTIONS, name)) throw notSupported(name, UNSUPPORTED_OPTIONS[name]);
  const hint = suggestName(name, QUORUM_OPTION_NAMES, `, known: ${QUORUM_OPTION_NAMES.join(", ")}`);
  throw usageError(`unknown quorum option '${name}'${hint}`);
}
