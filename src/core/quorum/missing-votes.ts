/** Says which votes a partition without quorum lacks, and what to do. Every screen and refusal uses this text. */
import { isEtcdWitness, type MembershipConfig } from "../cib/membership-config.js";
import type { QuorumStatus } from "../cib/status.js";
import { memberNames, type View } from "../membership/view.js";
import { sortedNames } from "../model/names.js";
import { joinPublic, type PublicText, publicText } from "../model/public-text.js";
import { sameViewId } from "../model/view-id.js";
import { maxWitnessVotes, sumVotes, votersOf } from "./quorum.js";

/** A node's knowledge of its partition. `ClusterState` has this shape. */
interface Partition {
  readonly membership: MembershipConfig;
  readonly view?: View | undefined;
  readonly status: { readonly quorum?: QuorumStatus | undefined };
  readonly quorumNote: PublicText;
}

/** As in `1 of 3 votes; missing: lb2, lb3; check ...`. Only `quorumNote` until the DC has counted the view's votes. */
export function describeMissingVotes({ membership, view, status: { quorum }, quorumNote }: Partition): PublicText {
  if (!view || !quorum || !sameViewId(quorum.view, view.id)) return quorumNote;
  const members = memberNames(view);
  const absent = sortedNames(votersOf(membership)).filter((node) => !members.includes(node));
  const lacksWitness = maxWitnessVotes(membership) > 0 && quorum.votes <= sumVotes(members, membership);
  const witness = isEtcdWitness(membership.quorum.witness) ? publicText`etcd` : publicText`the witness`;
  const missing = [...absent.map((node) => publicText`${node}`), ...(lacksWitness ? [witness] : [])];
  if (missing.length === 0)
    return publicText`${quorumNote}; all nodes are online, so check expected_votes with \`crm cluster quorum\``;
  const isWaitingForAll = membership.quorum.waitForAll && quorum.votes >= quorum.requiredVotes;
  const steps = [
    ...(absent.length > 0
      ? [publicText`check the power and the network, and run \`crm cluster start\` on ${joinPublic(absent, " and ")}`]
      : []),
    ...(lacksWitness ? [publicText`\`crm corosync status qdevice\` says why ${witness} does not vote`] : []),
    ...(isWaitingForAll
      ? [publicText`if every missing node is powered off, run \`crm cluster quorum cancel-wait\``]
      : []),
  ];
  return publicText`${quorumNote}; missing: ${joinPublic(missing, ", ")}; ${joinPublic(steps, "; ")}`;
}
