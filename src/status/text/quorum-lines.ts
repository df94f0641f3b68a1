/** The output of corosync-quorumtool(8) and of `crm cluster quorum show`. */

import { nodesById } from "../../core/cib/membership/membership-config.js";
import { QUORUM_OPTION_NAMES, quorumValues } from "../../core/cib/options/quorum-options.js";
import { countedMembership, describeMissingVotes } from "../../core/client/missing-votes.js";
import { memberNames } from "../../core/cluster/membership/view.js";
import { votersOf } from "../../core/cluster/quorum/quorum.js";
import { sum } from "../../core/model/collections.js";
import { type NodeName, sortedKeys } from "../../core/model/names.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { nodeId, voteCounts } from "../cluster/membership.js";
import { formatDate } from "./date.js";
import { underlined } from "./lines.js";

/** Renders the output of `corosync-quorumtool -s`. `parsable` corresponds to `-p`. */
export function quorumToolLines(state: ClusterState, now: number, parsable = false): string[] {
  const { votes, expected, requiredVotes } = voteCounts(state);
  const members = memberNames(state.view);
  const { membership, self } = state;
  return [
    ...underlined("Quorum information"),
    fieldLine("Date", formatDate(now)),
    fieldLine("Quorum provider", "quorate"),
    fieldLine("Nodes", String(members.length)),
    fieldLine("Node ID", String(membership.nodes[self]?.id ?? "")),
    fieldLine("Ring ID", state.view ? `${nodeId(state.view.id.node, membership)}.${state.view.id.epoch}` : ""),
    fieldLine("Quorate", state.quorate ? "Yes" : "No"),
    "",
    ...underlined("Votequorum information"),
    fieldLine("Expected votes", String(expected)),
    fieldLine("Highest expected", String(expected)),
    fieldLine("Total votes", String(votes)),
    fieldLine("Quorum", `${requiredVotes}${state.quorate ? "" : " Activity blocked"}`),
    fieldLine("Flags", quorumFlags(state).join(" ")),
    "",
    ...memberLines(state, parsable),
  ];
}

/** Renders the output of `corosync-quorumtool -l`. `parsable` corresponds to `-p`, which adds the Qdevice column. */
export function memberLines(state: ClusterState, parsable = false): string[] {
  const { membership, self } = state;
  const members = nodesById(membership).filter((node) => memberNames(state.view).includes(node));
  const voters = votersOf(countedMembership(state));
  const votesOf = (node: NodeName) => (voters.includes(node) ? (membership.nodes[node]?.votes ?? 0) : 0);
  const witnessVotes = Math.max(0, voteCounts(state).votes - sum(members.map(votesOf)));
  const row = (id: string | number, votes: string | number, qdevice: string, name: string) => {
    const cells = parsable ? [id, votes, qdevice] : [id, votes];
    return [...cells.map((cell) => String(cell).padStart(10)), name].join(" ");
  };
  return [
    ...underlined("Membership information"),
    row("Nodeid", "Votes", "Qdevice", "Name"),
    ...members.map((node) =>
      row(nodeId(node, membership), votesOf(node), witnessFlags(state), node === self ? `${node} (local)` : node),
    ),
    ...(membership.quorum.witness ? [row(0, witnessVotes, "", "Qdevice")] : []),
  ];
}

/**
 * Returns the Qdevice flags of corosync-quorumtool(8): NR is not registered, A alive, V voting, NMW no "master wins".
 */
function witnessFlags({ witness }: ClusterState): string {
  if (!witness) return "NR";
  const isVoting = witness.grantedVotes > 0;
  return `${isVoting || witness.contact === "answers" ? "A" : "NA"},${isVoting ? "V" : "NV"},NMW`;
}

function fieldLine(name: string, value: string): string {
  return `${`${name}:`.padEnd(18)}${value}`.trimEnd();
}

function quorumFlags({ membership, quorate }: ClusterState): string[] {
  const { twoNode, waitForAll, lastManStanding, autoTieBreaker, witness } = membership.quorum;
  return [
    ...(twoNode ? ["2Node"] : []),
    ...(quorate ? ["Quorate"] : []),
    ...(waitForAll ? ["WaitForAll"] : []),
    ...(lastManStanding ? ["LastManStanding"] : []),
    ...(autoTieBreaker ? ["AutoTieBreaker"] : []),
    ...(witness ? ["Qdevice"] : []),
  ];
}

/** Renders `crm cluster quorum show`: the quorum state, every option, and the votes of each node. */
export function quorumLines(state: ClusterState): string[] {
  const { requiredVotes } = voteCounts(state);
  const { membership, revision } = state;
  const values = quorumValues(membership.quorum);
  const voters = votersOf(countedMembership(state));
  const uncounted = membership.quorum.lastManStanding
    ? "currently excluded by last_man_standing"
    : "counted once the node joins";
  return [
    `quorum: ${state.quorate ? "yes" : "NO"}, ${state.quorumNote}, ${requiredVotes} needed`,
    ...(state.quorate ? [] : describeMissingVotes(state)),
    ...(revision.previousMembership
      ? ["membership change in progress: quorum is required in both the old and the new configuration"]
      : []),
    "options:",
    ...QUORUM_OPTION_NAMES.flatMap((name) => {
      const value = name === "expected_votes" ? (values[name] ?? "(sum of node votes)") : values[name];
      return value === undefined ? [] : [`  ${name.padEnd(26)}${value}`];
    }),
    "votes:",
    ...sortedKeys(membership.nodes).map(
      (node) => `  ${node.padEnd(26)}${membership.nodes[node]?.votes}${voters.includes(node) ? "" : ` (${uncounted})`}`,
    ),
  ];
}
