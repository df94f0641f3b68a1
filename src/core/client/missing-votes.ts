/** Says which votes a partition without quorum lacks, and what to do. Every screen and refusal uses this text. */

import { isEtcdWitness, type MembershipConfig } from "../cib/membership/membership-config.js";
import { isEmptyVersion } from "../cib/revisions/history.js";
import type { Revision } from "../cib/revisions/revision.js";
import type { QuorumStatus } from "../cib/status.js";
import { memberNames, type View } from "../cluster/membership/view.js";
import {
  type Boots,
  hasForceEnded,
  maxWitnessVotes,
  sumVotes,
  votersOf,
  votingConfig,
} from "../cluster/quorum/quorum.js";
import { type NodeName, sortedNames } from "../model/names.js";
import { joinPublic, type PublicText, publicText } from "../model/public-text.js";
import { sameViewId } from "../model/view-id.js";
import { isAvailabilityMode } from "../resources/fencing/availability-mode.js";

interface Mismatches {
  readonly self: NodeName;
  readonly mismatches?: readonly { readonly node: NodeName; readonly setting: string }[] | undefined;
}

/** The other settings are known from earlier heartbeats, and do not show that a node is still running. */
const SEPARATING_SETTINGS = ["key", "cluster", "protocol", "address", "node-list", "firewall"];

/** Returns whether a mismatch on either side explains why `node` is absent. Its message then has the remedy. */
export function isKeptApart({ self, mismatches = [] }: Mismatches, node: NodeName): boolean {
  return mismatches.some((each) => [node, self].includes(each.node) && SEPARATING_SETTINGS.includes(each.setting));
}

function isBehindFirewall({ mismatches = [] }: Mismatches, node: NodeName): boolean {
  return mismatches.some((each) => each.node === node && each.setting === "firewall");
}

/** A node's knowledge of its partition. `ClusterState` has this shape. */
interface Partition extends Mismatches {
  readonly membership: MembershipConfig;
  readonly revision: Pick<Revision, "version" | "configuration">;
  readonly view?: View | undefined;
  readonly status: { readonly quorum?: QuorumStatus | undefined };
}

/** Returns the configuration under which the partition's votes are counted. */
export function countedMembership(partition: Partition): MembershipConfig {
  return votingConfig(partition.membership, bootsOf(partition));
}

/** Returns whether quorum was forced, but for other boots than those of the partition. */
function hasOutlivedForce(partition: Partition): boolean {
  return hasForceEnded(partition.membership, bootsOf(partition));
}

function bootsOf({ view, status }: Partition): Boots {
  return { members: memberNames(view), laterBoots: status.quorum?.laterBoots };
}

const ENDED_FORCE = publicText`Quorum was forced before these nodes booted or joined, so all votes count again.`;
const REMOVAL_ADVICE = publicText`Then remove the nodes that will not return with \`crm cluster remove\`, so that quorum outlasts a reboot.`;

const FORCE_ADVICE = [
  publicText`If every missing node is powered off, run \`crm cluster quorum force\`.`,
  publicText`That starts the services here. If a missing node is still up, they run twice.`,
];

/**
 * Returns lines of complete sentences: first the cause, then each step. They follow the count of the votes, and are empty
 * until the DC has made that count for the view.
 */
export function describeMissingVotes(partition: Partition): PublicText[] {
  const { self, view, revision } = partition;
  const { quorum } = partition.status;
  const membership = countedMembership(partition);
  if (!view || !quorum || !sameViewId(quorum.view, view.id)) return [];
  const members = memberNames(view);
  const absent = sortedNames(votersOf(membership)).filter((node) => !members.includes(node));
  const apart = absent.filter((node) => isKeptApart(partition, node));
  const blocked = apart.filter((node) => isBehindFirewall(partition, node));
  if (blocked.length > 0)
    return [
      publicText`Votes are missing from ${joinPublic(absent, ", ")}.`,
      publicText`A firewall may be blocking heartbeats between ${self} and ${joinPublic(blocked, ", ")}.`,
    ];
  if (apart.length > 0 || isKeptApart(partition, self))
    return [
      publicText`${self} and ${apart.length > 0 ? joinPublic(apart, ", ") : "its cluster"} do not accept each other.`,
      publicText`Run \`crm cluster health\` to see why.`,
    ];
  const lacksWitness = maxWitnessVotes(membership) > 0 && quorum.votes <= sumVotes(members, membership);
  const witness = isEtcdWitness(membership.quorum.witness) ? publicText`etcd` : publicText`the witness`;
  const missing = [...absent.map((node) => publicText`${node}`), ...(lacksWitness ? [witness] : [])];
  if (missing.length === 0)
    return [publicText`All nodes are online.`, publicText`Check expected_votes with \`crm cluster quorum\`.`];
  const isWaitingForAll = membership.quorum.waitForAll && quorum.votes >= quorum.requiredVotes;
  const hasConfiguration = !isEmptyVersion(revision.version);
  const servesAlone =
    hasConfiguration && isWaitingForAll && isAvailabilityMode(revision.configuration, partition.membership);
  const mayForce = absent.length > 0 && hasConfiguration && !servesAlone;
  const hasEnded = hasOutlivedForce(partition);
  return [
    publicText`Votes are missing from ${joinPublic(missing, ", ")}.`,
    ...(hasEnded ? [ENDED_FORCE] : []),
    ...(absent.length > 0
      ? [publicText`Check the power and the network, and run \`crm cluster start\` on ${joinPublic(absent, " and ")}.`]
      : []),
    ...(lacksWitness ? [publicText`Run \`crm corosync status qdevice\` to see why ${witness} does not vote.`] : []),
    ...(servesAlone ? [publicText`In availability mode, addresses and most changes need no quorum.`] : []),
    ...(mayForce ? FORCE_ADVICE : []),
    ...(mayForce && hasEnded ? [REMOVAL_ADVICE] : []),
    ...(isWaitingForAll && !mayForce
      ? [publicText`If every missing node is powered off, run \`crm cluster quorum cancel-wait\`.`]
      : []),
  ];
}
