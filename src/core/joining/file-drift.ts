/** Compares quorate.yaml with the cluster, which takes precedence, and names the command that removes a difference. */

import type { Configuration } from "../cib/configuration.js";
import { diffConfigurations } from "../cib/editing/diff.js";
import { restoreIds } from "../cib/editing/restore-ids.js";
import { isEmptyVersion, NO_REVISION } from "../cib/history.js";
import { describeMembershipChanges } from "../cib/membership-changes.js";
import { type MembershipConfig, nodesById } from "../cib/membership-config.js";
import { keepOperatingState } from "../cib/operating-state.js";
import { quorumValues } from "../cib/options/quorum-options.js";
import type { Revision } from "../cib/revision.js";
import type { Name, NodeName } from "../model/names.js";
import { type PublicText, publicText } from "../model/public-text.js";
import { getOwn } from "../model/records.js";

/** The parts of quorate.yaml that describe the whole cluster. */
interface ClusterFile {
  readonly path: Name;
  readonly cluster: Name;
  readonly membership: MembershipConfig;
  /** Absent if the file leaves the resources to commands. */
  readonly configuration?: Configuration | undefined;
}

export interface ComparedCluster {
  readonly name: Name;
  readonly membership: MembershipConfig;
  /** Oldest first. */
  readonly revisions: readonly Revision[];
}

/** Describes the first difference, as the rest of a sentence about the file. Operating state is no difference. */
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
  if (!file.configuration || isEmptyVersion(revision.version)) return undefined;
  const current = revision.configuration;
  const wanted = keepOperatingState(current, restoreIds(file.configuration, current), revisions).configuration;
  if (diffConfigurations(current, wanted).length === 0) return undefined;
  return publicText`differs from the cluster's configuration; update the file, or apply it with \`crm configure apply ${file.path}\` on that node`;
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
  const [before, after] = [getOwn(current.nodes, node), getOwn(wanted.nodes, node)];
  if (!after) return `crm cluster remove ${node}`;
  if (!before) return `crm cluster add ${node} ${after.addresses.join(",")} ${after.id}`;
  if (after.addresses.length < before.addresses.length) return `crm corosync link remove ${after.addresses.length}`;
  const link = after.addresses.findIndex((address, index) => address !== before.addresses[index]);
  if (link === before.addresses.length) return "crm corosync link add NODE=ADDRESS...";
  const path = `nodelist.node.${nodesById(current).indexOf(node)}.ring${link}_addr`;
  if (link >= 0) return `crm corosync set ${path} ${after.addresses[link]}`;
  return after.votes === before.votes ? undefined : `crm node votes ${node} ${after.votes}`;
}

function quorumCommand(current: MembershipConfig, wanted: MembershipConfig): Name | undefined {
  const [before, after] = [quorumValues(current.quorum), quorumValues(wanted.quorum)];
  const set = Object.entries(after).filter(([name, value]) => before[name] !== value);
  const assignments = set.map(([name, value]) => `${name}=${value.replaceAll(" ", "\\ ")}`);
  if (set.length > 0) return `crm cluster quorum set ${assignments.join(" ")}`;
  const unset = Object.keys(before).filter((name) => after[name] === undefined);
  return unset.length > 0 ? `crm cluster quorum unset ${unset.join(" ")}` : undefined;
}
