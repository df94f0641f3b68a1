/**
 * Presents the membership configuration as corosync.conf(5) keys, such as `quorum.two_node` and
 * `nodelist.node.0.quorum_votes`, and translates changes to those keys.
 *
 * Corosync's other settings, such as logging, are not included.
 */

import { type MembershipConfig, nodesById } from "../../core/cib/membership/membership-config.js";
import { QUORUM_OPTIONS, quorumValues } from "../../core/cib/options/quorum-options.js";
import type { MembershipEdit } from "../../core/cluster/quorum/membership-edits.js";
import { maxWitnessVotes } from "../../core/cluster/quorum/quorum.js";
import type { NodeName } from "../../core/model/names.js";

/** Maps corosync's quorum device keys to witness options. */
const WITNESS_OPTIONS: Readonly<Record<string, string>> = {
  "quorum.device.net.host": "witness",
  "quorum.device.net.port": "witness_port",
  "quorum.device.net.algorithm": "witness_algorithm",
  "quorum.device.net.tie_breaker": "witness_tie_breaker",
};

/** Returns all keys with their values, in corosync.conf order. */
export function corosyncValues(
  cluster: string,
  membership: MembershipConfig,
  tokenMs?: number,
): ReadonlyMap<string, string> {
  const values = new Map([["totem.cluster_name", cluster]]);
  if (tokenMs !== undefined) values.set("totem.token", String(tokenMs));
  for (const [index, node] of nodesById(membership).entries()) {
    const nodePath = `nodelist.node.${index}`;
    const nodeConfig = membership.nodes[node];
    for (const [link, address] of (nodeConfig?.addresses ?? []).entries())
      values.set(`${nodePath}.ring${link}_addr`, address);
    values.set(`${nodePath}.name`, node);
    values.set(`${nodePath}.nodeid`, String(nodeConfig?.id ?? 0));
    values.set(`${nodePath}.quorum_votes`, String(nodeConfig?.votes ?? 0));
  }
  values.set("quorum.provider", "corosync_votequorum");
  for (const [path, value] of quorumEntries(membership)) values.set(path, value);
  return values;
}

function quorumEntries(membership: MembershipConfig): readonly (readonly [string, string])[] {
  const values = Object.entries(quorumValues(membership.quorum));
  const deviceEntries = Object.entries(WITNESS_OPTIONS).flatMap(([path, option]) => {
    const value = values.find(([name]) => name === option)?.[1];
    return value === undefined ? [] : [[path, value] as const];
  });
  const modelEntries = [
    ["quorum.device.model", "net"],
    ["quorum.device.votes", String(maxWitnessVotes(membership))],
  ] as const;
  const optionEntries = values.flatMap(([name, value]) =>
    name.startsWith("witness") ? [] : [[`quorum.${name}`, toCorosyncValue(name, value, membership)] as const],
  );
  return [...optionEntries, ...(deviceEntries.length > 0 ? [...modelEntries, ...deviceEntries] : [])];
}

/**
 * Returns the value of a quorum option as corosync.conf has it. Corosync writes booleans as 1 and 0, durations in
 * milliseconds, and nodes as ids.
 */
function toCorosyncValue(name: string, value: string, membership: MembershipConfig): string {
  if (name === "last_man_standing_window") return String(membership.quorum.lastManStandingWindowMs);
  if (name === "auto_tie_breaker_node") {
    return value
      .split(" ")
      .map((nodeName) => String(membership.nodes[nodeName]?.id ?? nodeName))
      .join(" ");
  }
  return value === "true" ? "1" : value === "false" ? "0" : value;
}

/** Prints the keys in corosync.conf syntax, one line per array element. */
export function printCorosyncConf(cluster: string, membership: MembershipConfig, tokenMs?: number): readonly string[] {
  return printSections([...corosyncValues(cluster, membership, tokenMs)]);
}

/**
 * Returns the lines of corosync.conf for these entries, in nested sections. The first component of a path names its
 * section. An index belongs to it: `node.0` is a section named `node`.
 */
function printSections(entries: readonly (readonly [path: string, value: string])[]): string[] {
  const byPrefix = Map.groupBy(entries, ([path]) => /^[^.]+(\.\d+)?\./.exec(path)?.[0] ?? "");
  return [...byPrefix].flatMap(([prefix, members]) => {
    if (prefix === "") return members.map(([key, value]) => `${key}: ${value}`);
    const body = printSections(members.map(([path, value]) => [path.slice(prefix.length), value]));
    return [`${prefix.split(".")[0]} {`, ...body.map((line) => `    ${line}`), "}"];
  });
}

export type CorosyncChange =
  | { readonly kind: "edit"; readonly edit: MembershipEdit }
  | { readonly kind: "timing"; readonly setting: string }
  | { readonly kind: "refused"; readonly reason: string };

/** Translates `crm corosync set PATH VALUE` to a change, or returns the reason why it cannot be set. */
export function parseCorosyncChange(membership: MembershipConfig, path: string, value: string): CorosyncChange {
  if (path === "totem.token")
    return /^\d+$/.test(value)
      ? { kind: "timing", setting: `${value}ms` }
      : { kind: "refused", reason: `${path} must be a whole number of milliseconds` };
  const nodeMatch = /^nodelist\.node\.(\d+)\.(.+)$/.exec(path);
  if (nodeMatch)
    return parseNodeChange(membership, path, nodesById(membership)[Number(nodeMatch[1])], nodeMatch[2] ?? "", value);
  const option = WITNESS_OPTIONS[path] ?? /^quorum\.([a-z_]+)$/.exec(path)?.[1];
  if (option === undefined || !Object.hasOwn(QUORUM_OPTIONS, option)) {
    return {
      kind: "refused",
      reason: `${path} cannot be set: only totem.token, quorum.* and nodelist.node.N.* are supported`,
    };
  }
  return { kind: "edit", edit: { kind: "quorum", set: { [option]: value }, remove: [] } };
}

function parseNodeChange(
  membership: MembershipConfig,
  path: string,
  node: NodeName | undefined,
  key: string,
  value: string,
): CorosyncChange {
  if (node === undefined) return { kind: "refused", reason: `${path}: there is no such node` };
  const link = /^ring(\d+)_addr$/.exec(key)?.[1];
  if (link !== undefined) {
    const addresses = [...(membership.nodes[node]?.addresses ?? [])];
    if (Number(link) > addresses.length)
      return { kind: "refused", reason: `${path}: set ring${addresses.length}_addr first` };
    addresses[Number(link)] = value;
    return { kind: "edit", edit: { kind: "node-addresses", node, addresses } };
  }
  if (key === "quorum_votes" && /^\d{1,6}$/.test(value))
    return { kind: "edit", edit: { kind: "node-votes", node, votes: Number(value) } };
  const reason = key === "quorum_votes" ? `${path} must be a whole number` : `${path} cannot be changed`;
  return { kind: "refused", reason };
}
