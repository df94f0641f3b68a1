/** Adapts a backup to the cluster that it is restored into. Performs no I/O. */

import type { Backup } from "../../../client/backup-file.js";
import type { Configuration, Options, Values } from "../../../core/cib/configuration.js";
import { mapResources } from "../../../core/cib/editing/map-resources.js";
import { nodeReferences, withoutNode } from "../../../core/cib/editing/node-references.js";
import { renameNodes } from "../../../core/cib/editing/node-renaming.js";
import {
  isEtcdWitness,
  type MembershipConfig,
  nodesById,
  type TieBreaker,
} from "../../../core/cib/membership/membership-config.js";
import { mapSets } from "../../../core/cib/options/attribute-sets.js";
import { changeOptions } from "../../../core/cib/options/changes.js";
import { QUORUM_OPTION_NAMES, quorumValues } from "../../../core/cib/options/quorum-options.js";
import { mapParams } from "../../../core/cib/secrets/passwords.js";
import { applyMembershipEdits, type MembershipEdit } from "../../../core/cluster/quorum/membership-edits.js";
import type { NodeName } from "../../../core/model/names.js";
import { getOwn, mapValues } from "../../../core/model/records.js";
import { shellLine, shellQuote } from "../../../core/model/shell.js";
import { fenceDevices } from "../../../core/resources/fencing/device.js";
import { clusterName } from "../../../status/cluster/cluster-name.js";
import { usageError } from "../../common/command-error.js";

/** The new name of a node in the backup, or "" if the node is dropped. */
export type NodeMap = ReadonlyMap<NodeName, NodeName>;

export interface RestoreOptions {
  /** The replacements that the administrator specified. */
  readonly nodes: NodeMap;
  /** Whether the fence devices are known to control the machines of the target cluster. */
  readonly keepFencing: boolean;
  readonly stopped: boolean;
}

export interface RestorePlan {
  /** Has every node of the backup. */
  readonly nodes: NodeMap;
  readonly configuration: Configuration;
  readonly membershipEdits: readonly MembershipEdit[];
  /** Differences from the backup, and what the administrator must do about them. */
  readonly warnings: readonly string[];
}

/** Parses `OLD=NEW` and `OLD=`. Throws CommandError. */
export function parseNodeMap(args: readonly string[], saved: MembershipConfig): NodeMap {
  const map = new Map<NodeName, NodeName>();
  for (const argument of args) {
    const [, from, to = ""] = /^([^=]+)=(.*)$/.exec(argument) ?? [];
    if (from === undefined) throw usageError(`--node must be OLD=NEW, or OLD= to drop a node, not '${argument}'`);
    if (!Object.hasOwn(saved.nodes, from))
      throw usageError(`the backup has no node ${from}; its nodes are ${nodesById(saved).join(" ")}`);
    if (map.has(from) || (to !== "" && [...map.values()].includes(to)))
      throw usageError(`--node ${argument} repeats a node; specify each node once`);
    map.set(from, to);
  }
  if (nodesById(saved).every((node) => map.get(node) === "")) throw usageError("--node must not drop all nodes");
  return map;
}

/**
 * Finds a replacement for each saved node: the specified one, else the node with the same name, else the next unused
 * one in order of id. Nodes without a replacement in `target` are absent from the result.
 */
export function matchNodes(saved: MembershipConfig, target: MembershipConfig, specified: NodeMap): NodeMap {
  const unused = new Set(nodesById(target));
  const map = new Map([...specified].filter(([, to]) => to === "" || unused.delete(to)));
  const unspecified = nodesById(saved).filter((node) => !specified.has(node));
  for (const node of unspecified) if (unused.delete(node)) map.set(node, node);
  const spare = [...unused];
  for (const node of unspecified.filter((each) => !map.has(each))) {
    const replacement = spare.shift();
    if (replacement !== undefined) map.set(node, replacement);
  }
  return map;
}

/** Requires that `matchNodes` finds a replacement for every node. */
export function planRestore(backup: Backup, target: MembershipConfig, options: RestoreOptions): RestorePlan {
  const { membership: saved, configuration: original } = backup.revision;
  const nodes = matchNodes(saved, target, options.nodes);
  const dropped = nodesById(saved).filter((node) => nodes.get(node) === "");
  const kept = new Map([...nodes].filter(([, to]) => to !== ""));
  const renamed = renameNodes(dropped.reduce(withoutNode, original), kept);
  const devices = options.keepFencing ? [] : fenceDevices(renamed).map(({ id }) => id);
  const properties = { "cluster-name": clusterName(backup), ...(options.stopped && { "stop-all-resources": "true" }) };
  const configuration = withProperties(withStopped(renamed, devices), properties);
  const membership = planMembership(saved, target, kept);
  const warnings = [
    ...dropped.flatMap((node) => nodeReferences(original, node).map((object) => `dropped with ${node}: ${object}`)),
    ...nodesById(target)
      .filter((node) => ![...kept.values()].includes(node))
      .map((node) => `${node} is not in the backup; check that a fence device covers it, and review its constraints`),
    ...findStaleParams(configuration, saved, target),
    ...devices.map(
      (id) =>
        `the fence device ${id} is disabled, because it may control an old machine; ` +
        `correct its parameters, then run: crm resource start ${shellQuote(id)}`,
    ),
    ...membership.warnings,
    ...(options.stopped
      ? ["all resources stay stopped; when the old nodes are off, run: crm configure property stop-all-resources=false"]
      : []),
  ];
  return { nodes, configuration, membershipEdits: membership.edits, warnings };
}

/**
 * Returns the options with the values of `set`. They also replace the values under rules, so that no rule can select
 * others.
 */
function forceValues(options: Options, set: Values): Options {
  const replaced = mapSets(options, (values) => mapValues(values, (value, name) => getOwn(set, name) ?? value));
  return changeOptions(replaced, { set, remove: [] });
}

function withProperties(configuration: Configuration, values: Values): Configuration {
  return { ...configuration, properties: forceValues(configuration.properties, values) };
}

function withStopped(configuration: Configuration, ids: readonly string[]): Configuration {
  return mapResources(configuration, (resource) =>
    ids.includes(resource.id)
      ? { ...resource, meta: forceValues(resource.meta, { "target-role": "Stopped" }) }
      : resource,
  );
}

/** Reports the parameters that mention a name or address of the saved nodes which the target does not have. */
function findStaleParams(configuration: Configuration, saved: MembershipConfig, target: MembershipConfig): string[] {
  const identifiers = ({ nodes }: MembershipConfig) =>
    Object.entries(nodes).flatMap(([name, { addresses }]) => [name, ...addresses]);
  const stale = identifiers(saved).filter((each) => !identifiers(target).includes(each));
  const warnings: string[] = [];
  mapParams(configuration, (owner, name, value) => {
    const words = [...value.split(/[^\w.-]+/), ...value.split(/[^\w.:-]+/)];
    const found = stale.filter((each) => words.includes(each));
    if (found.length > 0) warnings.push(`the parameter ${name} of ${owner} still mentions ${found.join(", ")}`);
    return value;
  });
  return warnings;
}

/**
 * Returns the edits that restore the membership configuration, and warnings. Votes and quorum options are safe only for
 * the voters that they were chosen for, so they are restored only if the number of nodes is the same, and both clusters
 * or neither have a witness. The target keeps its own witness.
 */
function planMembership(
  saved: MembershipConfig,
  target: MembershipConfig,
  nodes: NodeMap,
): { readonly edits: readonly MembershipEdit[]; readonly warnings: readonly string[] } {
  const { autoTieBreaker, witness } = saved.quorum;
  const rename = (rule: TieBreaker): TieBreaker => {
    const names = rule.kind === "nodes" ? rule.nodes.flatMap((node) => nodes.get(node) ?? []) : undefined;
    return names ? (names.length > 0 ? { kind: "nodes", nodes: names } : { kind: "lowest" }) : rule;
  };
  const { address, port } = target.quorum.witness ?? witness ?? { address: "", port: 0 };
  const set = quorumValues({
    ...saved.quorum,
    ...(autoTieBreaker && { autoTieBreaker: rename(autoTieBreaker) }),
    ...(witness && { witness: { ...witness, address, port, tieBreaker: rename(witness.tieBreaker) } }),
  });
  const skip = (warning: string) => ({ edits: [], warnings: [warning] });
  if (witness && !target.quorum.witness) {
    const [need, ...device] = isEtcdWitness(witness)
      ? ["etcd", "--etcd"]
      : ["the key of this cluster", "--qnetd-hostname", address, "--qdevice-port", port];
    return skip(
      `the witness needs ${need}, and leased addresses may not start or fail over without it; to add it, run: ` +
        `crm cluster init qdevice ${shellLine(device)} --qdevice-algo ${shellQuote(witness.algorithm)} --qdevice-tie-breaker ${shellQuote(set.witness_tie_breaker ?? "lowest")}`,
    );
  }
  const edits: MembershipEdit[] = [
    ...[...nodes].map(([from, node]) => ({ kind: "node-votes", node, votes: saved.nodes[from]?.votes ?? 1 }) as const),
    { kind: "quorum", set, remove: QUORUM_OPTION_NAMES.filter((name) => !(name in set)) },
  ];
  const hasSameVoters =
    [saved, target].every((each) => nodesById(each).length === nodes.size) && !witness === !target.quorum.witness;
  if (hasSameVoters && applyMembershipEdits(target, edits).kind === "edited") return { edits, warnings: [] };
  return skip("votes and quorum options are not restored, because the voters differ; review: crm cluster quorum");
}
