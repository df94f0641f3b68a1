/** The output of corosync-quorumtool(8) and of `crm cluster quorum show`. */

import { type MembershipNode, nodesById } from "../../core/cib/membership-config.js";
import { QUORUM_OPTION_NAMES, quorumValues } from "../../core/cib/options/quorum-options.js";
import { memberNames } from "../../core/membership/view.js";
import { type NodeName, sortedKeys } from "../../core/model/names.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { votersOf } from "../../core/quorum/quorum.js";
import { voteCounts } from "../membership.js";
import { formatDate } from "./date.js";
import { underlined } from "./lines.js";

/** Renders the output of `corosync-quorumtool -s`. `parsable` corresponds to `-p`. */
export function quorumToolLines(state: ClusterState, now: number, parsable = false): string[] {
  const { votes, expected, need } = voteCounts(state);
  const members = memberNames(state.view);
  const { layout, self } = state;
  return [
    ...underlined("Quorum information"),
    field("Date", formatDate(now)),
    field("Quorum provider", "quorate"),
    field("Nodes", String(members.length)),
    field("Node ID", String(layout.nodes[self]?.id ?? "")),
    field("Ring ID", state.view ? `${layout.nodes[state.view.id.node]?.id ?? 0}.${state.view.id.epoch}` : ""),
    field("Quorate", state.quorate ? "Yes" : "No"),
    "",
    ...underlined("Votequorum information"),
    field("Expected votes", String(expected)),
    field("Highest expected", String(expected)),
    field("Total votes", String(votes)),
    field("Quorum", `${need}${state.quorate ? "" : " Activity blocked"}`),
    field("Flags", quorumFlags(state).join(" ")),
    "",
    ...memberLines(state, parsable),
  ];
}

/** Renders the output of `corosync-quorumtool -l`. `parsable` corresponds to `-p`, which adds the Qdevice column. */
export function memberLines(state: ClusterState, parsable = false): string[] {
  const members = memberNames(state.view);
  const witness = (text: string) => (parsable ? ` ${text.padStart(10)}` : "");
  return [
    ...underlined("Membership information"),
    `    Nodeid      Votes${witness("Qdevice")} Name`,
    ...nodesById(state.layout)
      .filter((node) => members.includes(node))
      .map((node) => memberLine(state, node, witness(witnessFlags(state)))),
    ...witnessLine(state, voteCounts(state).votes, witness("")),
  ];
}

/** The Qdevice flags of corosync-quorumtool(8): NR is not registered, A alive, V voting, NMW no "master wins". */
function witnessFlags({ witness }: ClusterState): string {
  if (!witness) return "NR";
  const votes = witness.lent > 0;
  return `${votes || witness.contact === "answers" ? "A" : "NA"},${votes ? "V" : "NV"},NMW`;
}

/** The witness's votes are the total minus the votes of the members. */
function witnessLine({ layout, view }: ClusterState, votes: number, column: string): string[] {
  if (!layout.quorum.witness) return [];
  const voters = votersOf(layout);
  const votingMembers = memberNames(view).filter((node) => voters.includes(node));
  const witnessVotes = votes - votingMembers.reduce((sum, node) => sum + (layout.nodes[node]?.votes ?? 0), 0);
  return [`${"0".padStart(10)} ${String(Math.max(0, witnessVotes)).padStart(10)}${column} Qdevice`];
}

function field(name: string, value: string): string {
  return `${`${name}:`.padEnd(18)}${value}`.trimEnd();
}

function memberLine({ layout, self }: ClusterState, node: NodeName, witness: string): string {
  const { id, votes } = layout.nodes[node] as MembershipNode;
  const counted = votersOf(layout).includes(node) ? votes : 0;
  return `${String(id).padStart(10)} ${String(counted).padStart(10)}${witness} ${node}${node === self ? " (local)" : ""}`;
}

function quorumFlags({ layout, quorate }: ClusterState): string[] {
  const { twoNode, waitForAll, lastManStanding, autoTieBreaker, witness } = layout.quorum;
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
  const { need } = voteCounts(state);
  const { layout, revision } = state;
  const values = quorumValues(layout.quorum);
  const voters = votersOf(layout);
  return [
    `quorum: ${state.quorate ? "yes" : "NO"}, ${state.quorumNote}, ${need} needed`,
    ...(revision.layoutBefore
      ? ["membership change in progress: quorum is required in both the old and the new configuration"]
      : []),
    "options:",
    ...QUORUM_OPTION_NAMES.flatMap((name) => {
      const value = name === "expected_votes" ? (values[name] ?? "(sum of node votes)") : values[name];
      return value === undefined ? [] : [`  ${name.padEnd(26)}${value}`];
    }),
    "votes:",
    ...sortedKeys(layout.nodes).map((node) => {
      const note = voters.includes(node)
        ? ""
        : ` ${layout.quorum.lastManStanding ? "currently excluded by last_man_standing" : "counted once the node joins"}`;
      return `  ${node.padEnd(26)}${layout.nodes[node]?.votes}${note && ` (${note.trim()})`}`;
    }),
  ];
}
