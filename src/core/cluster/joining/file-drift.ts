/** Compares quorate.yaml with the cluster, which takes precedence, and names the command that removes a difference. */

import type { DeclaredFile } from "../../cib/applied-file/declarations.js";
import { mergeFile } from "../../cib/applied-file/merge.js";
import {
  ageOfFile,
  exclusiveKeys,
  type FileAge,
  identifyFile,
  isRecorded,
  listRecords,
  NODE_FILE,
} from "../../cib/applied-file/record.js";
import type { Configuration } from "../../cib/configuration.js";
import { diffConfigurations } from "../../cib/editing/diff.js";
import { restoreIds } from "../../cib/editing/restore-ids.js";
import { describeMembershipChanges } from "../../cib/membership/membership-changes.js";
import { type MembershipConfig, nodesById } from "../../cib/membership/membership-config.js";
import { listRemovedParameters } from "../../cib/migrations/removed-parameters.js";
import { differingObjects } from "../../cib/objects.js";
import {
  isOperatingStateKey,
  keepOperatingState,
  operatingStateKeys,
  withoutOperatingState,
} from "../../cib/operating-state.js";
import { quorumValues } from "../../cib/options/quorum-options.js";
import { isEmptyVersion, NO_REVISION } from "../../cib/revisions/history.js";
import type { Revision } from "../../cib/revisions/revision.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Name, NodeName } from "../../model/names.js";
import { type PublicText, publicText } from "../../model/public-text.js";
import { getOwn, memoize } from "../../model/records.js";
import { shellLine, shellQuote } from "../../model/shell.js";
import { arbitrationEdits } from "../quorum/arbitration-edits.js";

/** The parts of quorate.yaml that describe the whole cluster. */
interface ClusterFile {
  readonly path: Name;
  readonly cluster: Name;
  readonly membership: MembershipConfig;
  /** Absent if the file leaves the resources to commands. */
  readonly content?: DeclaredFile | undefined;
  /** In milliseconds since 1970. */
  readonly modifiedAt: number;
}

export interface ComparedCluster {
  readonly name: Name;
  readonly membership: MembershipConfig;
  /** Oldest first. */
  readonly revisions: readonly Revision[];
}

/** Describes the first difference, as the rest of a sentence about the file. What only commands have set is no difference. */
export function describeFileDrift(
  file: ClusterFile,
  { name, membership, revisions }: ComparedCluster,
): PublicText | undefined {
  const revision = revisions.at(-1) ?? NO_REVISION;
  if (file.cluster !== name)
    return publicText`names the cluster ${file.cluster}, but this node's state belongs to ${name}; restore \`cluster: ${name}\`, and use \`crm cluster rename\``;
  const [change] = describeMembershipChanges(membership, file.membership) as readonly Name[];
  if (change !== undefined) {
    const remedy = isEmptyVersion(revision.version)
      ? publicText`run \`crm cluster restart\``
      : membershipRemedy(membership, file.membership);
    return publicText`differs from the cluster (${change}); ${remedy}`;
  }
  if (!file.content || isEmptyVersion(revision.version)) return undefined;
  const { arbitration } = file.content;
  if (arbitration && arbitrationEdits(membership, arbitration, "").length > 0)
    return publicText`differs from the cluster in etcd or tickets; update it, or run \`crm configure apply ${shellQuote(file.path)}\` there`;
  const compared = comparedParts(file.content, revision);
  if (deepEqual(compared, lastMatches.get(file.content))) return undefined;
  const [removed] = listRemovedParameters(file.content.configuration);
  if (removed) return publicText`sets ${removed.name}, which no longer exists; remove it from ${file.path}`;
  const { configuration: current, applied } = revision;
  const identity = identifyFile(applied, { name: NODE_FILE }, file.content);
  const merged = restoreIds(mergeFile(current, identity, file.content), current);
  const wanted = keepOperatingState(current, merged, exclusiveKeys(identity)).configuration;
  if (diffConfigurations(current, wanted).length === 0) {
    lastMatches.set(file.content, compared);
    return undefined;
  }
  const age = ageOfFile(identity.own, file.content, file.modifiedAt);
  const isUndone = (age === "newer" || age === "unknown") && wasUndone(file.content, revisions);
  const advice = adviceFor(isUndone ? "undone" : age, file.path);
  return publicText`differs from the cluster in ${nameDifferences(current, wanted)}, ${advice}`;
}

/**
 * The parts of the last revision that matched each file. The comparison runs in the daemon's main thread, where that of a
 * hundred services would hold up the moves of a standby for more than 100 ms.
 */
const lastMatches = new WeakMap<DeclaredFile, object>();

const stateKeysOf = memoize(({ configuration }: DeclaredFile) => operatingStateKeys(configuration));

/** Returns what the comparison depends on. A standby, a ban or a pin matters only if a file declares operating state. */
function comparedParts(file: DeclaredFile, { configuration, applied }: Revision): object {
  const wasDeclared = listRecords(applied).some(({ declared }) => declared.some(isOperatingStateKey));
  if (wasDeclared || stateKeysOf(file).length > 0) return { configuration, applied };
  const { nodes, constraints } = withoutOperatingState({ ...configuration, resources: [] });
  const configuredNodes = Object.entries(nodes).filter(([, node]) => !deepEqual(node, { attributes: [] }));
  return { configuration: { ...configuration, nodes: configuredNodes, constraints }, applied };
}

/** Returns whether a rollback has followed a revision in which this version of the file was the applied one. */
function wasUndone(file: DeclaredFile, revisions: readonly Revision[]): boolean {
  const undone = revisions.filter((_, index) => revisions[index + 1]?.restores);
  return isRecorded(
    file,
    undone.flatMap(({ applied }) => listRecords(applied)),
  );
}

function adviceFor(age: FileAge | "undone", path: Name): PublicText {
  switch (age) {
    case "undone":
      return publicText`because its change was undone; correct the file, or what made it fail, before you apply it again`;
    case "newer":
      return publicText`and is newer than the applied file; run \`crm configure apply ${shellQuote(path)}\` there`;
    case "older":
      return publicText`and is older than the applied file; replace it with that file`;
    case "same":
      return publicText`because a command changed the cluster after the file was applied; update the file`;
    case "unknown":
      return publicText`and may be out of date; \`crm configure apply ${shellQuote(path)} --dry-run\` there shows the differences`;
  }
}

/** Heartbeats carry the description, so it names only a few objects. */
const MAX_NAMED_OBJECTS = 3;
const MAX_NAME_LENGTH = 40;
const SECTIONS_WITH_PUBLIC_IDS = ["resources", "constraints", "nodes"];

function nameDifferences(current: Configuration, wanted: Configuration): Name {
  const all = differingObjects(current, wanted).map(([section = "", ...ids]) =>
    SECTIONS_WITH_PUBLIC_IDS.includes(section) ? (ids.at(-1) ?? section).slice(0, MAX_NAME_LENGTH) : section,
  );
  const names = [...new Set(all)];
  const shown = names.slice(0, MAX_NAMED_OBJECTS).join(", ") || "the order of its objects";
  return names.length > MAX_NAMED_OBJECTS ? `${shown} and ${names.length - MAX_NAMED_OBJECTS} more` : shown;
}

function membershipRemedy(current: MembershipConfig, wanted: MembershipConfig): PublicText {
  const names = [...new Set([...nodesById(current), ...nodesById(wanted)])].sort();
  const [command] = [
    ...names.flatMap((node) => nodeCommand(node, current, wanted) ?? []),
    quorumCommand(current, wanted),
  ];
  return command ? publicText`to apply it, run \`${command}\`` : publicText`a node's id cannot change, so restore it`;
}

function nodeCommand(node: NodeName, current: MembershipConfig, wanted: MembershipConfig): Name | undefined {
  const before = getOwn(current.nodes, node);
  const after = getOwn(wanted.nodes, node);
  if (!after) return `crm cluster remove ${shellQuote(node)}`;
  if (!before)
    return `crm cluster add ${shellQuote(node)} ${shellQuote(after.addresses.join(","))} ${shellQuote(after.id)}`;
  if (after.addresses.length < before.addresses.length)
    return `crm corosync link remove ${shellQuote(after.addresses.length)}`;
  const link = after.addresses.findIndex((address, index) => address !== before.addresses[index]);
  if (link === before.addresses.length) return "crm corosync link add NODE=ADDRESS...";
  const path = `nodelist.node.${nodesById(current).indexOf(node)}.ring${link}_addr`;
  if (link >= 0) return `crm corosync set ${shellQuote(path)} ${shellQuote(after.addresses[link] ?? "ADDRESS")}`;
  return after.votes === before.votes ? undefined : `crm node votes ${shellQuote(node)} ${shellQuote(after.votes)}`;
}

function quorumCommand(current: MembershipConfig, wanted: MembershipConfig): Name | undefined {
  const before = quorumValues(current.quorum);
  const after = quorumValues(wanted.quorum);
  const set = Object.entries(after).filter(([name, value]) => before[name] !== value);
  const assignments = set.map(([name, value]) => `${name}=${value}`);
  if (set.length > 0) return `crm cluster quorum set ${shellLine(assignments)}`;
  const unset = Object.keys(before).filter((name) => after[name] === undefined);
  return unset.length > 0 ? `crm cluster quorum unset ${shellLine(unset)}` : undefined;
}
