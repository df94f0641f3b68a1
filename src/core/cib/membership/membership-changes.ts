/** Describes the differences between two membership configurations. */

import { type NodeName, sortedKeys, sortedNames } from "../../model/names.js";
import { quorumValues } from "../options/quorum-options.js";
import type { MembershipConfig, MembershipNode } from "./membership-config.js";

/** Returns phrases such as `votes of lb1: 1 -> 3` and `two_node: true -> false`. Ignores `adjustments`. */
export function describeMembershipChanges(before: MembershipConfig, after: MembershipConfig): readonly string[] {
  const names = sortedNames(new Set([...sortedKeys(before.nodes), ...sortedKeys(after.nodes)]));
  const oldValues = quorumValues(before.quorum);
  const newValues = quorumValues(after.quorum);
  const options = sortedNames(new Set([...Object.keys(oldValues), ...Object.keys(newValues)]));
  return [
    ...names.flatMap((name) => nodeDifferences(name, before.nodes[name], after.nodes[name])),
    ...options.flatMap((name) => describeChange(name, oldValues[name] ?? "default", newValues[name] ?? "default")),
  ];
}

function nodeDifferences(
  name: NodeName,
  before: MembershipNode | undefined,
  after: MembershipNode | undefined,
): readonly string[] {
  if (!before) return [`node ${name} added`];
  if (!after) return [`node ${name} removed`];
  return [
    ...describeChange(`id of ${name}`, String(before.id), String(after.id)),
    ...describeChange(`addresses of ${name}`, before.addresses.join(" "), after.addresses.join(" ")),
    ...describeChange(`votes of ${name}`, String(before.votes), String(after.votes)),
  ];
}

function describeChange(label: string, before: string, after: string): readonly string[] {
  return before === after ? [] : [`${label}: ${before} -> ${after}`];
}
